// SPDX-License-Identifier: GPL-3.0-or-later
// Draws each application's charts on the entry page. Prometheus has written their places and the list of releases.
const RANGES = { "#15m": 900, "#1h": 3600, "#1d": 86400, "#7d": 604800 };
const POINTS = 180, HEIGHT = 140;
const BLUE = "#3b82f6", RED = "#e5484d", AMBER = "#d99100", GREEN = "#2f9e5b", GRID = "#8883";
// A panel shows as many series as there are colours.
const COLOURS = [BLUE, AMBER, GREEN, RED, "#8e4ec6", "#12a594", "#d6409f", "#8b8d98"];

function chartsOf(proxy, seconds) {
  const own = `proxy=${JSON.stringify(proxy)}`;
  const rate = (name, labels = "") => `sum(rate(haproxy_backend_${name}_total{${own}${labels}}[${seconds}s]))`;
  const requests = rate("http_responses");
  const latency = `1000 * max(haproxy_backend_response_time_average_seconds{${own}}) and ${requests} > 0`;
  return {
    "Requests per second": [{ label: "all", stroke: BLUE, query: requests }],
    "Errors per second": [
      { label: "5xx", stroke: RED, query: rate("http_responses", ', code="5xx"') },
      // The edge hides most errors of a bad release, by asking the old one.
      { label: "retried", stroke: AMBER, query: `${rate("retry_warnings")} + ${rate("redispatch_warnings")}` },
    ],
    "Latency in ms": [{ label: "mean", stroke: BLUE, query: latency }],
  };
}

async function seriesOf(query, times) {
  const asked = new URLSearchParams({ query, start: times[0], end: times.at(-1), step: times[1] - times[0] });
  const answer = await fetch(`${location.origin}/api/v1/query_range?${asked}`);
  if (!answer.ok) throw new Error(`Prometheus answers ${answer.status}`);
  return (await answer.json()).data.result.map(({ metric, values }) => {
    const found = new Map(values.filter(([_time, value]) => isFinite(value)));
    return { metric, values: times.map(time => found.has(time) ? Number(found.get(time)) : null) };
  });
}

function trafficLines(lines, times) {
  return Promise.all(lines.map(async ({ query, ...line }) => {
    const [first] = await seriesOf(query, times);
    return { ...line, values: first?.values ?? times.map(() => null) };
  }));
}

// The panel is one of the application's `dashboard`, in Grafana's form.
async function panelLines(panel, times) {
  const [{ expr, legendFormat }] = panel.targets;
  return (await seriesOf(expr, times)).slice(0, COLOURS.length).map(({ metric, values }, index) => {
    const label = legendFormat.replace(/[{]{2}(\w+)[}]{2}/g, (_all, name) => metric[name] ?? "");
    return { label: label || "value", stroke: COLOURS[index], values };
  });
}

function markReleases(plot, releases) {
  const [start, end] = [plot.data[0][0], plot.data[0].at(-1)];
  const share = time => `${100 * Math.max(0, Math.min(1, time / (end - start)))}%`;
  for (const release of releases) {
    const mark = plot.under.appendChild(document.createElement("mark"));
    const { started, ended, outcome } = release.dataset;
    mark.title = release.innerText;
    mark.style.color = outcome === "succeeded" ? GREEN : RED;
    Object.assign(mark.style, { left: share(started - start), right: share(end - ended) });
  }
}

function timeText(time, withDay) {
  return new Date(time * 1000).toISOString().slice(withDay ? 5 : 11, 16).replace("T", " ");
}

function draw(figure, lines, times, releases) {
  const values = lines.map(line => line.values);
  const short = value => value === null ? "-" : String(Number(value.toPrecision(3)));
  const highest = values.map(each => short(Math.max(0, ...each)));
  const axis = { stroke: getComputedStyle(figure).color, grid: { stroke: GRID, width: 1 }, ticks: { show: false } };
  const isLong = times.at(-1) - times[0] > RANGES["#1d"];
  const series = lines.map(({ label, stroke }, index) => ({
    label,
    stroke,
    width: 2,
    value: (_plot, value, _series, point) => point === null ? `peak ${highest[index]}` : short(value),
  }));
  const plot = new uPlot({
    width: figure.clientWidth,
    height: HEIGHT,
    tzDate: time => uPlot.tzDate(new Date(time * 1000), "Etc/UTC"),
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, lowest, top) => [Math.min(0, lowest), top * 1.1 || 1] } },
    axes: [
      { ...axis, size: 24, space: 80, values: (_plot, ticks) => ticks.map(tick => timeText(tick, isLong)) },
      { ...axis, size: 44 },
    ],
    series: [{ label: "UTC", value: (_plot, time) => time ? timeText(time, isLong) : "-" }, ...series],
  }, [times, ...values], figure);
  markReleases(plot, releases);
  addEventListener("resize", () => plot.setSize({ width: figure.clientWidth, height: HEIGHT }));
}

function drawAll(section) {
  const range = location.hash in RANGES ? location.hash : "#1h";
  const step = RANGES[range] / POINTS, start = section.dataset.now - RANGES[range];
  const times = Array.from({ length: POINTS + 1 }, (_each, index) => start + index * step);
  // The windows of neighbouring points overlap, so that no error falls between them.
  const seconds = step + 3 * section.dataset.scrape;
  for (const link of section.querySelectorAll("nav a")) link.ariaCurrent = link.hash === range;
  for (const article of section.querySelectorAll("article")) {
    for (const release of article.querySelectorAll("li")) release.hidden = release.dataset.ended < start;
    const traffic = Object.entries(article.dataset.proxy ? chartsOf(article.dataset.proxy, seconds) : {});
    const panels = JSON.parse(decodeURIComponent(article.dataset.panels));
    const charts = [
      ...traffic.map(([title, lines]) => [title, trafficLines(lines, times)]),
      ...panels.map(panel => [panel.title, panelLines(panel, times), panel.description]),
    ];
    const releases = article.querySelectorAll("li:not([hidden])");
    for (const [title, asked, empty] of charts) {
      const figure = article.querySelector(".charts").appendChild(document.createElement("figure"));
      figure.appendChild(document.createElement("figcaption")).textContent = title;
      asked
        .then(lines => lines.length ? draw(figure, lines, times, releases) : figure.append(empty || "No data."))
        .catch(error => figure.append(`Cannot be shown: ${error.message}.`));
    }
  }
}

document.querySelectorAll("#charts").forEach(drawAll);
addEventListener("hashchange", () => location.reload());
