# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads manifests from a registry, and pushes images, as the OCI distribution specification has it."""

from __future__ import annotations

import contextlib
import dataclasses
import email.message
import functools
import http.client
import json
import math
import pathlib
import re
import ssl
import time
import typing as t
import urllib.error
import urllib.parse
import urllib.request

from .._base import addresses, web
from .._base.parallel import together
from .._base.web import FAILURES, LARGEST, basic
from .errors import ImageError
from .layouts import Stored, blocks_of, digest_of

MANIFEST_TYPES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
# The user of a login whose password is a refresh token.
TOKEN_USER = "<token>"
# Seconds before each further attempt.
PAUSES = (1, 2)
MOST_PAGES = 300
Login = t.Optional[t.Tuple[str, str]]
Result = t.TypeVar("Result")


class Refusal(ImageError):
    """``status`` is 0 if the registry has not answered."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status


class Answer(t.NamedTuple):
    status: int
    headers: email.message.Message
    body: bytes


def retried(work: t.Callable[[], Result]) -> Result:
    for pause in PAUSES:
        try:
            return work()
        except Refusal as refusal:
            if 0 < refusal.status < 500:
                raise
        time.sleep(pause)
    return work()


@dataclasses.dataclass
class Repository:
    """``registry`` is its name in messages, and ``origin`` its URL. A ``direct`` one is asked past any proxy.

    ``find_login`` is called when the registry wants one. The methods raise ImageError.
    """

    registry: str
    origin: str
    name: str
    trust: ssl.SSLContext
    find_login: t.Callable[[], Login]
    direct: bool = False
    timeout: float = 30
    # By time.monotonic(), for uploads.
    deadline: float = math.inf
    authorization: dict[str, str] = dataclasses.field(default_factory=dict, repr=False)

    @functools.cached_property
    def login(self) -> Login:
        return self.find_login()

    def blocks(self, file: pathlib.Path) -> t.Iterator[bytes]:
        with file.open("rb") as stream:
            for block in blocks_of(stream):
                if time.monotonic() > self.deadline:
                    raise ImageError("the upload has taken too long")
                yield block

    def exchange(self, method: str, url: str, headers: t.Mapping[str, str], body: t.Any = None) -> Answer:
        """``body`` is bytes or a path. A redirect, which may lead to another host, gets none of the ``headers``."""
        if isinstance(body, pathlib.Path):
            headers, body = {**headers, "Content-Length": str(body.stat().st_size)}, self.blocks(body)
        common = {"Accept": ", ".join([*MANIFEST_TYPES, "application/json"]), "User-Agent": "novacorrente"}
        proxies = urllib.request.ProxyHandler({} if self.direct else None)
        opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=self.trust), proxies)
        try:
            request = urllib.request.Request(url, body, common, method=method)
            for name, value in headers.items():
                request.add_unredirected_header(name, value)
            try:
                response = opener.open(request, timeout=self.timeout)
            except urllib.error.HTTPError as error:
                response = error
            with response:
                return Answer(response.code, response.headers, b"" if method == "HEAD" else response.read(LARGEST))
        except FAILURES as error:
            cause = getattr(error, "reason", None) or error
            raise Refusal(f"the registry {self.registry} does not answer ({cause})") from None

    def opened(self, method: str, path: str) -> t.ContextManager[http.client.HTTPResponse]:
        """Asks once over TLS, without a proxy or a redirect, and leaves the answer unread. Raises one of FAILURES."""
        host, port = addresses.split(self.origin.partition("//")[2], 443)
        headers = {"Accept": ", ".join(MANIFEST_TYPES), **self.authorization}
        return web.request(host, port, f"/v2/{self.name}/{path}", self.trust, headers, None, self.timeout, method)

    def token(self, fields: t.Mapping[str, str], login: Login) -> str:
        """Empty if the service refuses the login."""
        realm = fields["realm"]
        asked = [(key, fields[key]) for key in ("service", "scope") if key in fields]
        if login and login[0] == TOKEN_USER:
            asked += [("grant_type", "refresh_token"), ("refresh_token", login[1]), ("client_id", "novacorrente")]
            answer = self.exchange("POST", realm, {}, urllib.parse.urlencode(asked).encode())
        else:
            url = f"{realm}{'&' if '?' in realm else '?'}{urllib.parse.urlencode(asked)}"
            answer = self.exchange("GET", url, basic(*login) if login else {})
        if answer.status >= 429:
            raise self.refusal(answer)
        with contextlib.suppress(ValueError, AttributeError):
            given = json.loads(answer.body) if answer.status == 200 else {}
            return str(given.get("token") or given.get("access_token") or "")
        return ""

    def answer_to(self, challenges: t.Iterable[str]) -> dict[str, str]:
        """The header that the registry asks for. Empty if there is none."""
        for challenge in challenges:
            scheme, fields = challenge.partition(" ")[0].lower(), dict(re.findall(r'(\w+)="([^"]*)"', challenge))
            if scheme == "basic" and self.login:
                return basic(*self.login)
            # No login goes over plain HTTP, unless the registry itself is asked that way.
            if scheme == "bearer" and fields.get("realm", "").partition(":")[0] in ("https", self.origin.split(":")[0]):
                # An expired login must not hide a public image.
                for login in dict.fromkeys([self.login, None]):
                    if token := self.token(fields, login):
                        return {"Authorization": f"Bearer {token}"}
        return {}

    def refusal(self, answer: Answer) -> Refusal:
        said = f"answers HTTP {answer.status}"
        if answer.status == 404:
            said = "does not have it"
        elif answer.status in (401, 403):
            said = f"refuses the user {self.login[0] if self.login else '(anonymous)'} (HTTP {answer.status})"
        with contextlib.suppress(ValueError, LookupError, TypeError):
            said += f": {json.loads(answer.body)['errors'][0]['message'][:300]!r}"
        return Refusal(f"the registry {self.registry} {said}", answer.status)

    def ask(self, method: str, path: str, body: t.Any = None, kind: str = "") -> Answer:
        url = urllib.parse.urljoin(f"{self.origin}/v2/{self.name}/", path)
        headers = {"Content-Type": kind} if kind else {}
        # An upload may go to a storage service.
        is_own = url.replace(":443/", "/", 1).startswith(f"{self.origin}/".replace(":443/", "/"))
        answer = self.exchange(method, url, {**headers, **(self.authorization if is_own else {})}, body)
        if answer.status == 401 and is_own:
            self.authorization = self.answer_to(answer.headers.get_all("WWW-Authenticate", []))
            if self.authorization:
                answer = self.exchange(method, url, {**headers, **self.authorization}, body)
        if answer.status >= 300:
            raise self.refusal(answer)
        return answer

    def digest_of(self, tag: str) -> str:
        """Docker Hub does not count a HEAD request against its limit."""
        stated = self.ask("HEAD", f"manifests/{tag}").headers.get("Docker-Content-Digest", "")
        if re.fullmatch("sha256:[0-9a-f]{64}", stated):
            return stated
        return digest_of(self.ask("GET", f"manifests/{tag}").body)

    def tags(self) -> list[str]:
        found, page = [], "tags/list?n=1000"
        for _number in range(MOST_PAGES):
            answer = self.ask("GET", page)
            try:
                found += [tag for tag in json.loads(answer.body)["tags"] or () if re.fullmatch(r"[\w.-]+", tag)]
            except (ValueError, LookupError, TypeError):
                raise ImageError(f"the registry {self.registry} has sent no list of tags") from None
            if not (link := re.search(r'<([^>]+)>; *rel="?next', answer.headers.get("Link", ""))):
                return found
            page = urllib.parse.urljoin(f"{self.origin}/v2/{self.name}/tags/list", link[1])
        raise ImageError(f"the registry {self.registry} has more than {MOST_PAGES} pages of tags")

    def read(self, kind: str, digest: str) -> bytes:
        """``kind`` is manifests or blobs."""
        content = self.ask("GET", f"{kind}/{digest}").body
        if digest_of(content) != digest:
            raise ImageError(f"the registry {self.registry} has sent something else for {digest}")
        return content

    def push_blob(self, file: pathlib.Path, digest: str, holder: str) -> None:
        try:
            self.ask("HEAD", f"blobs/{digest}")
            return
        except Refusal as refusal:
            # Some registries refuse all reads of a repository that is yet to be created.
            if refusal.status not in (401, 403, 404):
                raise
        begun = self.ask("POST", f"blobs/uploads/?mount={digest}&from={holder}" if holder else "blobs/uploads/", b"")
        if begun.status != 201:
            place = begun.headers.get("Location", "")
            self.ask("PUT", f"{place}{'&' if '?' in place else '?'}digest={digest}", file, "application/octet-stream")

    def push(self, image: Stored, tags: t.Iterable[str], holders: t.Mapping[str, str] | None = None) -> None:
        """``holders`` has, by digest, another repository of this registry that may have the blob."""
        work = {}
        for digest in image.blobs:
            upload = functools.partial(self.push_blob, image.file(digest), digest, (holders or {}).get(digest, ""))
            work[digest] = functools.partial(retried, upload)
        together(work, limit=5, cancel=self.cancel)
        *parts, whole = image.manifests
        for version, manifest in [*((part["digest"], part) for part in parts), *((tag, whole) for tag in tags)]:
            content = image.read(manifest["digest"])
            retried(functools.partial(self.ask, "PUT", f"manifests/{version}", content, manifest["mediaType"]))

    def cancel(self) -> None:
        self.deadline = -math.inf
