# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db`: an application's database, with the application's own account."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import sys
import tempfile
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.databases import WITH_DUMPS, WITH_SHELL
from corrente import playbooks
from corrente.cache import layout_of
from corrente.confirmation import confirm
from corrente.database import BLOCK, Server, answering, database_of, line
from corrente.db_tunnel import Endpoint, lines_of, stored_authority
from corrente.errors import Failure
from corrente.port_forward import forward, free_port
from corrente.project import Project, common_options, pass_project
from corrente.remote import RUN, has_terminal
from corrente.text import inert


class WithArguments(click.Command):
    """Click would take the first word after `--` for the service."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        end = args.index("--") if "--" in args else len(args)
        rest = super().parse_args(ctx, args[:end])
        ctx.params["arguments"] = args[end + 1 :]
        return rest

    def collect_usage_pieces(self, ctx: click.Context) -> list[str]:
        return [*super().collect_usage_pieces(ctx), "[-- ARGS]"]


def about_a_database(function: t.Callable[..., None]) -> t.Callable[..., None]:
    host = click.option("--host", help="The member on which the client runs. Default: the first that answers.")
    return click.argument("app")(click.argument("service", default="")(host(pass_project(function))))


RESTORED = click.option("--restored", is_flag=True, help="Use the server that the playbook restore_beside has started.")


@click.group()
@common_options
def db_command() -> None:
    """Open, dump or import an application's database. SERVICE is needed if it has several.

    \b
      corrente db shell shop
      corrente db tunnel shop --read-only
      corrente -e prod db dump shop -o shop.dump
      corrente -e staging db import shop -f shop.dump
    """


@db_command.command(cls=WithArguments)
@RESTORED
@about_a_database
def shell(project: Project, app: str, service: str, host: str | None, restored: bool, arguments: list[str]) -> None:
    """Open psql, mongosh, redis-cli or cypher-shell on the primary. ARGS go to that program.

    For a stateful service that is mariadb, rabbitmqctl, or a shell in its container.

    \b
      corrente db shell shop
      corrente db shell shop postgresql < report.sql
      corrente db shell shop redis -- GET visits
      corrente db shell mariadb --restored
    """
    database, terminal = database_of(project, app, service, WITH_SHELL, host, restored), has_terminal()
    if isinstance(database, Server):
        sys.exit(database.run("shell", arguments, terminal))
    with database.held("db_open", [line(database.login), line(arguments)], terminal=terminal) as (container, _stream):
        sys.exit(database.remote.attach("db_shell", terminal, container=container))


@db_command.command()
@click.option("--port", type=click.IntRange(1, 65535), help="The port on this machine. Default: a free one.")
@click.option("--read-only", is_flag=True, help="For PostgreSQL: a login that can only read, and ends with the tunnel.")
@about_a_database
def tunnel(project: Project, app: str, service: str, host: str | None, port: int | None, read_only: bool) -> None:
    """Open a tunnel to the primary for a desktop client, until Ctrl-C. It prints a URL and the password.

    \b
      corrente db tunnel shop --read-only
      corrente db tunnel shop mongodb --port 27017
    """
    database, local = database_of(project, app, service, WITH_SHELL, host), port or free_port()
    if isinstance(database, Server):
        advice = f"Run {project.command(f'db shell {database.name}')}."
        raise Failure(f"A tunnel is for the platform's own stores, and {database.name} is a stateful service.", advice)
    service = database.login["service"]
    if read_only and service != "postgresql":
        advice = "Open the tunnel without it, and use your own login of docs/guides/people.md, which can only read."
        raise Failure(f"--read-only is for postgresql, and the service is {service}.", advice)
    with database.held("db_tunnel", [line(database.login)], read_only=read_only) as (answer, _stream):
        endpoint = Endpoint(**t.cast(dict[str, t.Any], answer))
        ca_file = stored_authority(endpoint)

        def opened() -> None:
            click.echo(lines_of(service, endpoint, local, ca_file))
            rights = "can only read" if read_only else f"is that of {app}, and can change its data"
            click.echo(f"This login {rights}. The CA is in {ca_file}. Ctrl-C closes the tunnel.", err=True)

        forward(database.remote, local, f"{endpoint.address}:{endpoint.port}", opened)
    raise Failure(f"The tunnel to {database.remote.host.name} has ended.", f"Run {project.command('doctor')}.")


@contextlib.contextmanager
def whole_file(path: pathlib.Path) -> t.Iterator[t.IO[bytes]]:
    """A file gets its name after the block. A pipe or a device is written as it is."""
    if path.exists() and not path.is_file():
        with path.open("wb") as stream:
            yield stream
        return
    path = path.resolve()
    handle, partial = tempfile.mkstemp(".partial", f".{path.name}.", path.parent)
    try:
        with open(handle, "wb") as stream:
            yield stream
            stream.flush()
            os.fsync(handle)
        os.replace(partial, path)
    finally:
        pathlib.Path(partial).unlink(missing_ok=True)


@db_command.command(cls=WithArguments)
@click.option("-o", "--output", type=click.Path(dir_okay=False), default="-", help="Default: standard output.")
@click.option("--plain", is_flag=True, help="SQL for PostgreSQL, and an archive without gzip for MongoDB.")
@RESTORED
@about_a_database
def dump(project: Project, app: str, service: str, host: str | None, output: str, **options: t.Any) -> None:
    """Write a dump, in the format of pg_dump, mongodump, neo4j-admin or mariadb-dump.

    That is the custom format for PostgreSQL, and an archive with gzip for MongoDB. ARGS and --restored are for MariaDB.

    \b
      corrente db dump shop -o shop.dump
      corrente db dump shop postgresql --plain | less
      corrente db dump mariadb --restored -o order.sql -- orders --where='id = 7'
    """
    path, arguments = pathlib.Path(output).absolute(), options["arguments"]
    database = database_of(project, app, service, WITH_DUMPS, host, options["restored"])
    if not (isinstance(database, Server) and database.kind == "mariadb"):
        if arguments or options["restored"]:
            raise Failure("Only a dump of MariaDB takes --restored, or words after `--`.", "`db shell` takes both.")
        if isinstance(database, Server):
            raise Failure(f"{database.name} has no dumps.", "Accepted are PostgreSQL, MongoDB, Neo4j and MariaDB.")
        if options["plain"] and database.login["service"] == "neo4j":
            raise Failure("A dump of neo4j has no plain form.", "Leave out --plain.")
    if output == "-" and os.isatty(1):
        raise Failure("A dump is not written to a terminal.", f"Add `-o {app}.dump`, or use a pipe.")
    try:
        with contextlib.nullcontext(sys.stdout.buffer) if output == "-" else whole_file(path) as stream:
            if not isinstance(database, Server):
                database.dump(stream, options["plain"])
            elif status := database.run("dump", arguments, False, stream):
                raise Failure(f"The dump of {database.name} has failed. The cause is above.", status=status)
    except BrokenPipeError:
        raise  # Click ends quietly, as after `| head`.
    except OSError as error:
        cause = f"The dump cannot be written to {output!r}: {error.strerror}."
        raise Failure(cause, "Choose another place with -o.") from None


def framed(stream: t.IO[bytes]) -> t.Iterator[bytes]:
    """As the verb db_receive reads it."""
    block = stream.read(BLOCK)
    if not block:
        raise Failure("The dump is empty. The data is as it was.", "Check the command that has made it.")
    while block:
        yield line(len(block)) + block
        block = stream.read(BLOCK)
    yield line(0)


def play_import(project: Project, held: t.IO[bytes], variables: dict[str, str]) -> None:
    """Ctrl-C takes the dump away and lets the playbook go on, so that it cleans up and releases the lock."""
    signals = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
    handlers = {number: signal.getsignal(number) for number in signals if signal.getsignal(number) != signal.SIG_IGN}

    def cancel(number: int, _frame: object) -> None:
        signal.signal(number, handlers[signal.Signals(number)])
        with contextlib.suppress(OSError):
            held.close()
            click.echo("Cancelling the import, unless it has begun to replace the data. Please wait.", err=True)

    for number in handlers:
        signal.signal(number, cancel)
    if status := playbooks.start_in(project, "db_import", [], variables, start_new_session=True):
        if held.closed:
            raise click.Abort
        raise Failure("The playbook db_import has failed. The cause is above.", status=status)


@db_command.command("import")
@click.option("-f", "--file", type=click.File("rb"), help="The dump. Default: standard input.")
@click.option("--host-file", metavar="PATH", default="", help="A dump that is on the member already.")
@click.option("--from-database", metavar="NAME", default="", help="For an archive of MongoDB that has several.")
@click.option("--dry-run", is_flag=True, help="Only list what the import of a dump of PostgreSQL would leave out.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@about_a_database
def import_dump(project: Project, app: str, service: str, host: str | None, **options: t.Any) -> None:
    """Replace the database with a dump. The live data is backed up first, and a bad dump changes nothing.

    The applications that use the database stop for the backup and the exchange, and visitors get the maintenance page.

    \b
      corrente db import shop -f shop.dump
      corrente -e prod db dump shop | corrente -e staging db import shop --yes
    """
    database = database_of(project, app, service, WITH_DUMPS, host)
    if isinstance(database, Server):
        advice = f"Give SQL to the client: {project.command(f'db shell {database.name}')} < FILE"
        raise Failure(f"An import is for the platform's own stores, and {database.name} is a stateful service.", advice)
    login, path, stream = database.login, options["host_file"], options["file"] or sys.stdin.buffer
    if path and (options["file"] or not os.path.isabs(path)):
        raise Failure(f"--host-file is {path!r}.", "Accepted is an absolute path, and no --file beside it.")
    if not path and stream.isatty():
        raise Failure("There is no dump to import.", "Add `-f FILE`, or use a pipe.")
    if options["dry_run"] and login["service"] != "postgresql":
        raise Failure(f"--dry-run does not read dumps of {login['service']}.", "Accepted is a dump of postgresql.")
    if not options["yes"] and not options["dry_run"]:
        what = f"the {login['service']} database {login['database']} of {project.environment}"
        outage = " All applications share it, and it restarts." if login["service"] == "neo4j" else ""
        confirm(f"This replaces all data in {what}. Its applications stop for the exchange.{outage}", database.platform)
    with database.held("db_receive", [] if path else framed(stream), tier=login["tier"], path=path) as (name, held):
        if options["dry_run"]:
            with database.held("db_inspect", [line(login)], path=name) as (report, _stream):
                click.echo(inert(report))
            return
        variables = {
            "db_import_app": app,
            "db_import_service": login["service"],
            "db_import_host": database.remote.host.name,
            "db_import_file": name,
            "db_import_from": options["from_database"],
            "db_import_confirm": database.platform,
        }
        play_import(project, held, variables)


@db_command.command("skip-member")
@click.argument("member")
@click.option("--host", help="A member whose log says that it waits. Default: the first other one that answers.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@pass_project
def skip_member(project: Project, member: str, host: str | None, yes: bool) -> None:
    """Let a restore of PostgreSQL go on without a member that is lost for good.

    \b
      corrente db skip-member node2
    """
    layout = layout_of(project)
    names = [each.name for each in layout.members("postgresql")]
    if member not in names:
        raise Failure(f"{member!r} is no member of PostgreSQL.", f"Accepted is one of {', '.join(names)}.")
    others = [each for each in layout.members("postgresql", host) if each.name != member]
    if not others:
        raise Failure(f"No member other than {member} can be asked.", "See docs/runbooks/postgresql-recovery.md.")
    remote = answering(project, others, "postgresql")
    if not yes:
        confirm(f"{member} must never start again with its present disk.", member)
    number = remote.ask(RUN, "db_skip_member", member=member)["restore"]
    click.echo(
        f"Restore {number} goes on without {member}. Replace that host: docs/runbooks/lost-hosts.md#replace-a-host"
    )
