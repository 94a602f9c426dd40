# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several things at the same time.

Private to this collection.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import threading
import typing as t

Key = t.TypeVar("Key", bound=t.Hashable)
Result = t.TypeVar("Result")


def together(
    work: t.Mapping[Key, t.Callable[[], Result]],
    limit: int = 32,
    cancel: t.Callable[[], None] = lambda: None,
) -> dict[Key, Result]:
    """The results of all functions, in their order. They run at the same time, no more than ``limit`` of them.

    ``cancel`` makes the others end soon, after a failure or Ctrl-C.
    """
    if not work:
        return {}
    with concurrent.futures.ThreadPoolExecutor(max_workers=min(len(work), limit)) as pool:
        running = {key: pool.submit(function) for key, function in work.items()}
        try:
            return {key: future.result() for key, future in running.items()}
        except BaseException:
            cancel()
            raise


@contextlib.contextmanager
def repeated(work: t.Callable[[], None], interval: float, *ignored: type[Exception]) -> t.Iterator[None]:
    """Another thread calls it again and again while the block runs."""
    ended = threading.Event()

    def repeat() -> None:
        while not ended.wait(interval):
            with contextlib.suppress(*ignored):
                work()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
