# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures a team's daily work on one host, with the defaults, in turns with the last release. Prints Markdown.

    python tests/benchmarks/bench_daily.py [--trials N] [--only ROW ...] [--alone]

Each command is timed from its start to its end, while the other version's host is paused. The containers on it go
on. With E2E_KEEP=1 both hosts stay for the next run.
"""

import argparse
import concurrent.futures
import contextlib
import secrets
import statistics

from daily_site import job, server, shop_of

from harness import lab_hosts, released, user_project

NEIGHBOURS = 17


def release(shop):
    before, version = shop.version(), shop.change_backend()
    with shop.visited():
        released_in = shop.timed("deploy")
    assert shop.version() == version
    with shop.visited():
        rolled_back_in = shop.timed("rollback", "backend")
    assert shop.version() == before
    return {"a release of the backend": released_in, "its rollback": rolled_back_in}


def readme(shop):
    """A rollback leaves the checkout ahead of what runs, so this row comes before the release."""
    if shop.version() != (shop.directory / "backend/version.txt").read_text():
        shop.change_backend()
        shop.timed("deploy")
    shop.commit({"README.md": secrets.token_hex(8)})
    with shop.visited():
        return {"a commit that changes only the README": shop.timed("deploy")}


def maintenance(shop):
    turned_on = shop.timed("maintenance", "frontend", "on")
    assert (shop.site.visit("/")[0], shop.site.visit("/api")[0]) == (503, 200)
    turned_off = shop.timed("maintenance", "frontend", "off")
    assert shop.site.visit("/")[0] == 200
    return {"`maintenance on`": turned_on, "`maintenance off`": turned_off}


def application(shop):
    name = f"wiki{secrets.token_hex(2)}"
    host = f"{name}.{user_project.DOMAIN}"
    entries = {name: server("frontend", routes=[{"host": host}]), f"{name}-index": job("frontend")}
    shop.edit(lambda apps: apps.update(entries))
    with shop.visited():
        seconds = shop.timed("deploy")
    assert shop.site.visit("/", host)[0] == 200
    return {"a further application with a host name, and a job": seconds}


def among_twenty(shop):
    """Returns the seconds of a release before and after the project has grown to twenty applications."""

    def one_release():
        shop.change_backend()
        with shop.visited():
            return shop.timed("deploy", "backend")

    few = one_release()
    others = {f"site{number}": server("frontend", routes=[f"/site{number}"]) for number in range(NEIGHBOURS)}
    shop.edit(lambda apps: apps.update(others))
    shop.timed("deploy")
    return one_release(), few


ROWS = {each.__name__: each for each in (maintenance, readme, release, application)}


@contextlib.contextmanager
def turn_of(shop, shops):
    with contextlib.ExitStack() as frozen:
        for other in shops:
            if other is not shop:
                lab_hosts.docker("pause", other.container)
                frozen.callback(lab_hosts.docker, "unpause", other.container)
        shop.wait_for_site()
        yield


def show(title, now, then=None):
    print(f"| {title}, s | {now:.1f} |", f"{then:.1f} | {now / then:.2f} |" if then else "| |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trials", type=int, default=3)
    parser.add_argument("--only", nargs="*", choices=[*ROWS, "twenty"], default=[*ROWS, "twenty"])
    parser.add_argument("--alone", action="store_true", help="without the last release")
    given = parser.parse_args()
    with contextlib.ExitStack() as stack:
        shops = [stack.enter_context(shop_of("daily1", 95))]
        shops += [] if given.alone else [stack.enter_context(shop_of("daily2", 96, released.LAST))]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda shop: shop.set_up(), shops))
        print(f"| median of {given.trials} | now | {released.LAST} | ratio |\n|---|--:|--:|--:|", flush=True)
        for row in (ROWS[name] for name in given.only if name in ROWS):
            measured = [[] for _shop in shops]
            for _trial in range(given.trials):
                for shop, trials in zip(shops, measured, strict=True):
                    with turn_of(shop, shops):
                        trials.append(row(shop))
            for title in measured[0][0]:
                show(title, *(statistics.median(trial[title] for trial in trials) for trials in measured))
        if "twenty" in given.only:
            with turn_of(shops[0], shops):
                show("one run: a release among twenty applications, beside one among few", *among_twenty(shops[0]))


if __name__ == "__main__":
    main()
