# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person does on the entry page, in Chromium. The tests on loopback and in the lab take the same steps."""

from __future__ import annotations

import contextlib
import shutil
import typing as t

from playwright.sync_api import Browser, Locator, Page, expect, sync_playwright


@contextlib.contextmanager
def chromium() -> t.Iterator[Browser]:
    expect.set_options(timeout=60_000)
    with (
        sync_playwright() as driver,
        driver.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-proxy-server"]) as browser,
    ):
        yield browser


@contextlib.contextmanager
def logged_in(browser: Browser, url: str, name: str, password: str) -> t.Iterator[Page]:
    """Not in UTC, where a link with a local time would work by chance."""
    with browser.new_context(
        base_url=url,
        ignore_https_errors=True,
        http_credentials={"username": name, "password": password},
        locale="en-US",
        timezone_id="America/Sao_Paulo",
    ) as context:
        context.set_default_timeout(90_000)
        yield context.new_page()


def row(page: Page, section: str, name: str) -> Locator:
    page.goto("/")
    return page.locator(f"#{section} tbody tr").filter(has=page.get_by_text(name, exact=True))


def find_request(page: Page, request: str, button: str) -> None:
    page.goto("/")
    page.get_by_label("Request id").fill(request)
    page.get_by_role("button", name=button).click()


def acknowledge(page: Page, name: str) -> Locator:
    page.goto("/")
    page.get_by_role("link", name="Alertmanager").click()
    page.get_by_label("Your name").fill("Somebody")
    alert = page.locator("article", has_text=name)
    alert.get_by_role("button", name="Acknowledge").click()
    return alert


def peaks(page: Page, title: str) -> list[float]:
    """The highest value of each line in the only chart with this title."""
    values = page.locator("figure", has_text=title).locator(".u-value", has_text="peak")
    expect(values.first).to_be_visible()
    return [float(text.split()[1]) for text in values.all_inner_texts()]


def marks(page: Page, title: str) -> list[str]:
    """The releases on that chart, newest first."""
    found = page.locator("figure", has_text=title).locator("mark:visible").all()
    return [str(mark.get_attribute("title")).partition(": release ")[2] for mark in found]


def fits(page: Page) -> bool:
    inside = "all => all.every(each => each.scrollWidth <= each.clientWidth)"
    return bool(page.locator("html, section, figure").evaluate_all(inside))
