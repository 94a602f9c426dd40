# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises settings and servers for development, and the debuggers among them. Pure."""

from __future__ import annotations

import re
import typing as t

ON = r"1|true|yes|on"
# The names of variables, with the values that are for development. Most are harmless, so they only get a note.
SWITCHES = {
    r"(?!NO_?|DISABLE)(.*_)?(DEBUG|RELOAD|DEV(ELOPMENT)?)(_MODE|_ENABLED)?": rf"{ON}|\*",
    r"(.*_)?(ENV(IRONMENT)?|MODE|STAGE|PROFILES?(_ACTIVE)?|CONFIG(URATION)?)": r"dev(elopment)?|local|debug",
    r".*_OPT(ION)?S": r".*(jdwp|--inspect).*",
    r".*SETTINGS(_MODULE)?": r".*[._](dev\w*|local)",
}
# With these, Flask, Django, Laravel and Symfony show their code and settings on an error page.
DEBUG_PAGES = r"(FLASK|DJANGO|APP)_DEBUG"
# Elsewhere, DEBUG mostly means more logs.
SIGN_OF_DJANGO = re.compile(r"\b(DJANGO_\w+|ALLOWED_HOSTS|SECRET_KEY|manage\.py|gunicorn|daphne|uwsgi)\b")
ANY_ADDRESS = r"(0\.0\.0\.0|\[::\]|\*)"
# By the name that a message shows, since the text of a command may have a secret.
DEBUGGERS = {
    "--inspect": rf"--inspect(-brk|-wait)?={ANY_ADDRESS}",
    "jdwp": rf"jdwp[=:]\S*address={ANY_ADDRESS}",
    "debugpy": rf"debugpy\s[^;&|]*--listen {ANY_ADDRESS}",
}
SERVERS = {
    "manage.py runserver": r"(manage(\.py)?|django(-admin)?) runserver(_plus)?",
    "flask run": r"flask( -\S+( [^\s-]\S*)?)* run",
    "fastapi dev": r"fastapi dev",
    "the script dev": r"(npm run|(yarn|pnpm|bun)( run)?) (start:)?dev",
    "next dev": r"next dev",
    "nuxt dev": r"nux[ti] dev",
    "vite": r"vite (dev|serve|--host\S*)",
    "ng serve": r"ng serve",
    "react-scripts start": r"react-scripts start",
    "webpack serve": r"webpack serve",
    "artisan serve": r"artisan serve",
    "php -S": r"php -S",
}
# These are for development too, but show visitors nothing that they should not see.
TOOLS = re.compile(
    r"\b(runserver\w*|nodemon|ts-node-dev|dotnet watch|debugpy)\b|--(reload|debug|watch|inspect)\b"
    r"|tail -f /dev/null|sleep infinity"
)
CONDITION = re.compile(r"(?<![\w-])(if|case) ")


def is_switch(name: str, value: str) -> bool:
    """Tells whether a variable looks like a setting for development."""
    name, value = name.upper(), value.strip("\"'").lower()
    return any(re.fullmatch(values, value) and re.fullmatch(names, name) for names, values in SWITCHES.items())


def debugger_in(text: str) -> str:
    """Returns the name of a debugger that listens on all addresses, or an empty text."""
    return next((name for name, pattern in DEBUGGERS.items() if re.search(pattern, text)), "")


def server_in(program: str) -> str:
    """Returns the name of a development server that a command starts, or an empty text."""
    found = (name for name, pattern in SERVERS.items() if re.search(rf"(?<![\w.-]){pattern}(?![\w.:/-])", program))
    return next(found, "")


def tool_in(program: str) -> str:
    """Returns the name of anything for development in a command or a script, or an empty text."""
    tool = TOOLS.search(program)
    return tool[0] if tool else server_in(program)


def debugging(app: t.Mapping[str, t.Any]) -> t.Iterator[tuple[str, str]]:
    """Yields each key of an application that plainly starts a debugger or a development server, and what it does."""
    program = " ".join(" ".join([*(app["entrypoint"] or ()), *(app["command"] or ())]).split())
    is_django = SIGN_OF_DJANGO.search(" ".join([*app["env"], *app["secrets"], program, *(app["before_deploy"] or ())]))
    for key in ("env", "secrets"):
        for name, value in app[key].items():
            is_of_django = name == "DEBUG" and (is_django or value == "True")
            if re.fullmatch(ON, value.lower()) and (is_of_django or re.fullmatch(DEBUG_PAGES, name)):
                yield f"{key}.{name}", "turns on debugging"
            elif re.search(r"_OPT(ION)?S$", name) and (debugger := debugger_in(value)):
                yield f"{key}.{name}", f"opens a debugger ({debugger})"
    # A script with a condition may take its other branch in production.
    if CONDITION.search(program):
        return
    key = "command" if app["command"] else "entrypoint"
    if server := server_in(program):
        yield key, f"starts a development server ({server})"
    elif debugger := debugger_in(program):
        yield key, f"opens a debugger ({debugger})"
    elif switch := re.search(rf"\b({DEBUG_PAGES})=(?i:{ON})\b", program):
        yield key, f"turns on debugging ({switch[1]})"
