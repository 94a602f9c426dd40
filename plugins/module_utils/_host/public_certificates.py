# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The public certificates of an edge host: one for each name, ordered by certbot, and stored where nginx includes them.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import ipaddress
import os
import re
import secrets
import shutil
import ssl
import tempfile
import typing as t

from .._base import certificate_series
from .._base.https import Answer
from .._base.inert import hide_secrets
from .._base.public_names import outcome, resolve, resolve_ipv6, visit
from .._base.tree import Owner, TreeFile, read_file, write_file
from . import renewal_info
from .certificate_users import RenewalError, read_json, run, write_json

HOUR = 3600
DAY = 24 * HOUR
CHALLENGES = ".well-known/acme-challenge"
# Let's Encrypt allows five failed validations for a name in an hour.
FAILURES_IN_AN_HOUR = 3
SHORT_LIVED = 10 * DAY
# No advice is asked for a younger certificate, so that a server's fault cannot cause an order at each check.
YOUNG = 6 * HOUR


@dataclasses.dataclass(frozen=True)
class Settings:
    """``names`` are ordered, ``servers`` are the names that nginx has a server for, and ``addresses`` are known to lead to the edge."""

    tier: str
    directory: str
    names: list[str]
    servers: list[str]
    addresses: list[str]
    renew_days: float
    terms_agreed: bool = False
    email: str = ""
    validate_certs: bool = True
    trusted: str = ""
    dns_provider: str = ""
    dns_script: str = ""
    dns_seconds: int = 60
    dns_credentials: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict, repr=False)


@dataclasses.dataclass
class Order:
    """What the host remembers of a name: its certificate with the key, who issued it and for how long, and the failures since."""

    pem: str = dataclasses.field(default="", repr=False)
    directory: str = ""
    begins: float = 0
    expires: float = 0
    failures: list[float] = dataclasses.field(default_factory=list)
    error: str = ""


def covers(name: str, server: str) -> bool:
    return name == server or (name.startswith("*.") and server.partition(".")[2] == name[2:])


def needed(names: t.Sequence[str]) -> list[str]:
    """A name that a wildcard covers needs no certificate of its own."""
    return [name for name in names if not any(other != name and covers(other, name) for other in names)]


def is_due(order: Order, settings: Settings, now: float, advised: float | None = None) -> bool:
    """Whether a certificate has to be ordered: at the time that its issuer has ``advised``, or else in its last third.

    One for less than ten days is renewed at half its lifetime. ``renew_days`` counts if it is at most that half.
    """
    if not order.pem or order.directory != settings.directory:
        return True
    lifetime, margin = order.expires - order.begins, settings.renew_days * DAY
    if not 0 < margin <= lifetime / 2:
        margin = lifetime / (2 if lifetime < SHORT_LIVED else 3)
    return order.expires - now < margin or (advised is not None and advised <= now)


def may_try(failures: t.Sequence[float], now: float, asked: bool) -> bool:
    """The timer waits 15 minutes after a failure, and twice as long after each further one, up to 8 hours. A playbook has ``asked`` for no such wait."""
    if sum(1 for moment in failures if 0 <= now - moment < HOUR) >= FAILURES_IN_AN_HOUR:
        return False
    return asked or not failures or abs(now - failures[-1]) >= HOUR / 4 * 2 ** min(len(failures) - 1, 5)


def described(pem: str, *options: str) -> str:
    """Returns what `openssl x509` prints of a certificate."""
    with tempfile.NamedTemporaryFile("w", dir=certificate_series.STATE, encoding="ascii") as stream:
        stream.write(pem)
        stream.flush()
        return run(["openssl", "x509", "-noout", *options, "-in", stream.name])


def validity(pem: str) -> tuple[float, float]:
    dates = dict(line.split("=") for line in described(pem, "-dates").splitlines())
    return ssl.cert_time_to_seconds(dates["notBefore"]), ssl.cert_time_to_seconds(dates["notAfter"])


def order_path(name: str) -> str:
    return os.path.join(certificate_series.STATE, "public", f"{name.replace('*', '_')}.json")


def load_order(name: str) -> Order:
    return Order(**read_json(order_path(name)))


def save_order(name: str, order: Order) -> None:
    write_json(order_path(name), dataclasses.asdict(order))


def advice_path(name: str) -> str:
    return f"{order_path(name)}.ari"


def load_advice(name: str, order: Order) -> renewal_info.Advice:
    """Returns what the issuer has said of the order's certificate. That of an earlier one does not count."""
    advice = renewal_info.Advice(**read_json(advice_path(name)))
    return advice if advice.expires == order.expires else renewal_info.Advice(order.expires)


class PublicCertificates:
    def __init__(self, root: str, settings: Settings) -> None:
        self.settings = settings
        self.base = os.path.join(root, settings.tier)
        self.webroot = os.path.join(self.base, "live", "acme")

    def adopt(self, names: t.Iterable[str], pem: str, directory: str) -> None:
        """Use a certificate that the controller has ordered, until it is due."""
        for name in names:
            if not load_order(name).pem:
                save_order(name, Order(pem, directory, *validity(pem)))

    def issuers(self) -> dict[str, str]:
        """By name, the ACME server that has issued its certificate. Empty for a name that has none."""
        return {name: load_order(name).directory for name in self.settings.names}

    def is_due(self, name: str, order: Order, now: float) -> bool:
        return is_due(order, self.settings, now, load_advice(name, order).renew_at)

    def ask_issuer(self, name: str, order: Order, now: float) -> None:
        """Stores when the ACME server wants a certificate renewed, if it is time to ask again."""
        settings, known = self.settings, load_advice(name, order)
        # A clock that was ahead must not put the next request off.
        if is_due(order, settings, now) or now < order.begins + YOUNG or 0 < known.ask_at - now <= renewal_info.LATEST:
            return
        with contextlib.suppress(RenewalError, ValueError, ssl.SSLError):
            context = ssl.create_default_context(cadata=settings.trusted or None)
            if not settings.validate_certs:
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            certificate = renewal_info.identifier(described(order.pem, "-serial", "-ext", "authorityKeyIdentifier"))
            advice = renewal_info.asked(known, settings.directory, certificate, context, now)
            write_json(advice_path(name), dataclasses.asdict(advice))

    def order_due(self, now: float, asked: bool) -> tuple[list[str], dict[str, str]]:
        """Returns the names that got a certificate, and why others were not ordered. A failure is stored with its name, and holds up no other."""
        obtained, skipped = [], {}
        for name in needed(self.settings.names):
            order = load_order(name)
            self.ask_issuer(name, order, now)
            if not self.is_due(name, order, now) or not may_try(order.failures, now, asked):
                continue
            obstacle = self.obstacle(name)
            if obstacle:
                skipped[name] = obstacle
                continue
            # Counted first, so that a process that is killed again and again does not exceed the limits either.
            order.failures, order.error = [*order.failures[-9:], now], "the order was interrupted"
            save_order(name, order)
            try:
                pem = self.obtain(name)
                order = Order(pem, self.settings.directory, *validity(pem))
                obtained.append(name)
            except RenewalError as error:
                order.error = essence(hide_secrets(str(error), map(str, self.settings.dns_credentials.values())))
            save_order(name, order)
        return obtained, skipped

    def by_dns(self, name: str) -> bool:
        return name.startswith("*.")

    def obstacle(self, name: str) -> str:
        """Why an order would fail. A host behind NAT may not reach its public address, so known addresses are not tried."""
        if not self.settings.terms_agreed:
            return "tls_acme_terms_agreed is false"
        if self.by_dns(name):
            return "" if self.settings.dns_provider else "a wildcard needs tls_acme_dns_provider"
        found = resolve(name)
        if not found:
            return "it has no A record in DNS"
        known = set().union(*map(resolve, self.settings.addresses))
        # /etc/hosts often maps the host's own name to the loopback, which says nothing about DNS.
        others = sorted(address for address in found - known if not ipaddress.ip_address(address).is_loopback)
        for address in others:
            if wrong := self.wrong_answer(name, address):
                return (
                    f"its DNS points to {address}, which does not lead to the edge ({outcome(wrong)}). "
                    "A proxy must be in edge_trusted_proxies, and accept the edge's present certificate"
                )
        # Let's Encrypt tries IPv6 first, and IPv4 only if it gets no connection.
        for address in sorted(resolve_ipv6(name)):
            wrong = self.wrong_answer(name, address)
            if wrong and wrong.status:
                return f"its AAAA record points to {address}, which does not lead to the edge ({outcome(wrong)})"
        return ""

    def wrong_answer(self, name: str, address: str) -> Answer | None:
        """Ask for a challenge as an ACME server would. None if the edge has answered."""
        token = secrets.token_hex(16)
        path = os.path.join(self.webroot, CHALLENGES, token)
        write_file(path, TreeFile(token, token.encode()), None)
        try:
            answer = visit(f"http://{name}/{CHALLENGES}/{token}", address, self.settings.servers)
            return None if answer.body == token.encode() else answer
        finally:
            os.unlink(path)

    def obtain(self, name: str) -> str:
        """Chain and key. Given a request, certbot keeps nothing but the account, so an interrupted order leaves no broken state."""
        settings = self.settings
        home = os.path.join(certificate_series.STATE, "certbot", hashlib.sha256(settings.directory.encode()).hexdigest()[:16])
        os.makedirs(home, 0o700, exist_ok=True)
        work = os.path.join(home, "order")
        shutil.rmtree(work, ignore_errors=True)
        os.mkdir(work, 0o700)
        try:
            key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem"]
            run(["openssl", "req", "-new", *key, "-subj", "/", "-addext", f"subjectAltName=DNS:{name}", "-out", "request.pem"], cwd=work)
            environment = {"PATH": os.environ.get("PATH", os.defpath)}
            command = ["certbot", "certonly", "--non-interactive", "--agree-tos", "--server", settings.directory, "--csr", "request.pem"]
            command += ["--config-dir", home, "--work-dir", work, "--logs-dir", os.path.join(home, "logs"), "--max-log-backups", "10"]
            command += ["--cert-path", f"{work}/leaf.pem", "--chain-path", f"{work}/issuers.pem", "--fullchain-path", f"{work}/chain.pem"]
            command += [f"--email={settings.email}", "--no-eff-email"] if settings.email else ["--register-unsafely-without-email"]
            if not settings.validate_certs:
                command.append("--no-verify-ssl")
            if settings.trusted:
                environment["REQUESTS_CA_BUNDLE"] = private_file(work, "trusted.pem", settings.trusted)
            command += self.dns_options(work, environment) if self.by_dns(name) else ["--webroot", "--webroot-path", self.webroot]
            run(command, cwd=work, environment=environment, seconds=180 + settings.dns_seconds)
            return b"".join(read_file(os.path.join(work, part)) or b"" for part in ("chain.pem", "key.pem")).decode("ascii")
        finally:
            shutil.rmtree(work, ignore_errors=True)

    def dns_options(self, work: str, environment: dict[str, str]) -> list[str]:
        """Credentials go into a file or into ``environment``, as the provider takes them."""
        provider, credentials = self.settings.dns_provider, self.settings.dns_credentials
        if provider in ("script", "route53"):
            environment.update({key: str(value) for key, value in credentials.items()})
        if provider == "route53":
            return ["--authenticator", "dns-route53"]
        if provider == "script":
            script = private_file(work, "dns-script", self.settings.dns_script)
            os.chmod(script, 0o700)
            add = f"{script} add && sleep {self.settings.dns_seconds}"
            return ["--manual", "--preferred-challenges", "dns", "--manual-auth-hook", add, "--manual-cleanup-hook", f"{script} remove"]
        path = os.path.join(work, "credentials")
        if provider == "google":
            write_json(path, credentials)
        else:
            private_file(work, "credentials", "".join(f"{key} = '''{value}'''\n" for key, value in credentials.items()))
        plugin = f"dns-{provider}"
        return ["--authenticator", plugin, f"--{plugin}-credentials", path, f"--{plugin}-propagation-seconds", str(self.settings.dns_seconds)]

    def wanted_files(self) -> dict[str, bytes]:
        """By server, the certificate that covers it and expires last."""
        orders = {name: load_order(name) for name in self.settings.names}
        wanted = {}
        for server in self.settings.servers:
            fitting = [order for name, order in orders.items() if order.pem and covers(name, server)]
            if fitting:
                best = max(fitting, key=lambda order: (order.directory == self.settings.directory, order.expires))
                wanted[server.replace("*", "_")] = best.pem.encode()
        return wanted

    def install(self, before_change: t.Callable[[], None]) -> None:
        """Certificate and key share one file, so nginx never finds one without the other."""
        folder, wanted = os.path.join(self.base, "live", "public"), self.wanted_files()
        for server in set(os.listdir(folder) if os.path.isdir(folder) else []) - set(wanted):
            before_change()
            with contextlib.suppress(FileNotFoundError):
                os.unlink(os.path.join(folder, server, "tls.conf"))
            shutil.rmtree(os.path.join(folder, server))
        if not wanted or not os.path.exists(os.path.join(self.base, "live", "tls", "private", "tls.key")):
            return
        status = os.stat(os.path.join(self.base, "live", "tls", "private", "tls.key"))
        for server, pem in wanted.items():
            inside = f"/live/public/{server}/tls.pem"
            settings = f"ssl_certificate {inside};\nssl_certificate_key {inside};\n".encode()
            for item in (TreeFile("tls.pem", pem, "0400"), TreeFile("tls.conf", settings)):
                path = os.path.join(folder, server, item.path)
                if read_file(path) != item.content:
                    before_change()
                    write_file(path, item, Owner(status.st_uid, status.st_gid))


def essence(failure: str) -> str:
    """What the ACME server has said, if certbot's output has that between its advice."""
    detail = re.search(r"Detail: (.*?) Hint: ", failure)
    return f"certbot failed: {detail[1]}" if detail else failure


def private_file(folder: str, name: str, text: str) -> str:
    path = os.path.join(folder, name)
    write_file(path, TreeFile(name, text.encode(), "0600"), None)
    return path
