// The timeline of a report as SVG: faults, leaders, write latency and failed requests on one time axis.
import { type Call, seconds } from "../history/run-history.ts";
import { type Markup, markup } from "./markup.ts";
import type { Report } from "./report.ts";

const WIDTH = 1000;
const LEFT = 122;
const PLOT = WIDTH - LEFT - 20;
const COLUMNS = 290;
const COLUMN = PLOT / COLUMNS;
/** The top and height of each lane. */
const FAULTS = { top: 8, height: 54 };
const LEADERS = { top: 72, height: 22 };
const LATENCY = { top: 112, height: 112 };
const ERRORS = { top: 244, height: 56 };
const AXIS = ERRORS.top + ERRORS.height;
const FAULT_ROWS = 3;
/** The latency scale is logarithmic, from 1 ms to the request timeout. */
const DECADES = ["1 ms", "10 ms", "100 ms", "1 s", "10 s"];
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600];
const MAX_TICKS = 12;
const CHAR_WIDTH = 6.6;
const LEADER_COLORS = 5;

type Scale = (ms: number) => number;

export function timeline(report: Report, calls: readonly Call[]): Markup {
  const durationMs = Math.max(1, report.durationMs);
  const x: Scale = (ms) => LEFT + (Math.min(ms, durationMs) / durationMs) * PLOT;
  const during = calls.filter(({ atMs }) => atMs < durationMs);
  const columns = Map.groupBy(during, ({ atMs }) => Math.floor((atMs / durationMs) * COLUMNS));
  const outages = report.outages.map(({ startMs, lengthMs }) => {
    const width = Math.max(1.5, x(startMs + lengthMs) - x(startMs));
    return markup`<rect class="outage" x="${x(startMs)}" y="${LATENCY.top}" width="${width}" height="${AXIS - LATENCY.top}"><title>Outage of ${seconds(lengthMs)}</title></rect>`;
  });
  const lanes = Object.entries({ Faults: FAULTS, Leader: LEADERS, Latency: LATENCY, Errors: ERRORS }).map(
    ([name, { top, height }]) => markup`<text class="lane" x="0" y="${top + height / 2 + 4}">${name}</text>`,
  );
  return markup`<svg viewBox="0 0 ${WIDTH} ${AXIS + 24}" role="img" aria-label="Timeline of faults, leaders, latency and errors">
${lanes}${timeAxis(durationMs, x)}${outages}${faultLane(report, x)}${leaderLane(report, x)}${latencyLane(columns)}${errorLane(columns)}
</svg>`;
}

function timeAxis(durationMs: number, x: Scale): Markup[] {
  const step = TICK_SECONDS.find((each) => durationMs / 1000 / each <= MAX_TICKS) ?? 3600;
  return Array.from({ length: Math.floor(durationMs / 1000 / step) + 1 }, (_, tick) => {
    const at = x(tick * step * 1000);
    return markup`<path class="grid" d="M${at} ${FAULTS.top}V${AXIS + 4}"/><text x="${at}" y="${AXIS + 18}" text-anchor="middle">${tick * step} s</text>`;
  });
}

function faultLane({ faults }: Report, x: Scale): Markup[] {
  const rowEnds = Array.from({ length: FAULT_ROWS }, () => 0);
  return faults.map(({ name, description, startMs, endMs }) => {
    const [left, labelWidth] = [x(startMs), name.length * CHAR_WIDTH];
    const width = Math.max(3, x(endMs) - left);
    const labelLeft = Math.min(left, WIDTH - labelWidth);
    const free = rowEnds.findIndex((end) => end <= labelLeft);
    const row = free < 0 ? rowEnds.indexOf(Math.min(...rowEnds)) : free;
    const top = FAULTS.top + (row * FAULTS.height) / FAULT_ROWS;
    // A label that would overlap another one remains only in the tooltip.
    const label = free < 0 ? [] : [markup`<text x="${labelLeft}" y="${top + 10}">${name}</text>`];
    if (free >= 0) rowEnds[row] = Math.max(left + width, labelLeft + labelWidth) + 4;
    return markup`<g><title>${name}: ${description}</title><rect class="fault" x="${left}" y="${top + 13}" width="${width}" height="4"/>${label}</g>`;
  });
}

function leaderLane({ leaders, durationMs }: Report, x: Scale): Markup[] {
  const names = [...new Set(leaders.map(({ leader }) => leader))].sort();
  return leaders.map(({ atMs, leader }, index) => {
    const width = Math.max(1, x(leaders[index + 1]?.atMs ?? durationMs) - x(atMs) - 1);
    const fits = leader.length * CHAR_WIDTH + 6 < width;
    const label = fits
      ? [markup`<text class="on" x="${x(atMs) + 4}" y="${LEADERS.top + 15}">${leader}</text>`]
      : [];
    return markup`<g><title>${leader}, from ${seconds(atMs)}</title><rect class="leader${names.indexOf(leader) % LEADER_COLORS}" x="${x(atMs)}" y="${LEADERS.top}" width="${width}" height="${LEADERS.height}" rx="2"/>${label}</g>`;
  });
}

function latencyLane(columns: ReadonlyMap<number, readonly Call[]>): Markup[] {
  const decades = DECADES.length - 1;
  const y = (ms: number): number =>
    LATENCY.top + LATENCY.height * (1 - Math.min(decades, Math.log10(Math.max(1, ms))) / decades);
  const grid = DECADES.map((label, decade) => {
    const at = y(10 ** decade);
    return markup`<path class="grid" d="M${LEFT} ${at}h${PLOT}"/><text x="${LEFT - 6}" y="${at + 4}" text-anchor="end">${label}</text>`;
  });
  const marks = [...columns].flatMap(([column, calls]) => {
    const times = calls.flatMap(({ outcome, tookMs }) => (outcome === "completed" ? [tookMs] : []));
    times.sort((a, b) => a - b);
    const [median, max] = [times[times.length >> 1], times.at(-1)];
    if (median === undefined || max === undefined) return [];
    const left = LEFT + column * COLUMN;
    return markup`<rect class="slowest" x="${left}" y="${y(max)}" width="${COLUMN}" height="${y(median) - y(max)}"/><rect class="median" x="${left}" y="${y(median) - 1}" width="${COLUMN}" height="2"/>`;
  });
  return [...grid, ...marks];
}

function errorLane(columns: ReadonlyMap<number, readonly Call[]>): Markup[] {
  const bars = [...columns].flatMap(([column, calls]) => {
    let top = AXIS;
    return (["unexpected", "unknown", "not executed"] as const).flatMap((outcome) => {
      const count = calls.filter((call) => call.outcome === outcome).length;
      if (count === 0) return [];
      const height = (count / calls.length) * ERRORS.height;
      top -= height;
      return markup`<rect class="${outcome.replace(" ", "-")}" x="${LEFT + column * COLUMN}" y="${top}" width="${COLUMN}" height="${height}"><title>${outcome}: ${count} of ${calls.length}</title></rect>`;
    });
  });
  const scale = Object.entries({ "100%": ERRORS.top, "0%": AXIS }).map(
    ([label, at]) =>
      markup`<path class="grid" d="M${LEFT} ${at}h${PLOT}"/><text x="${LEFT - 6}" y="${at + 4}" text-anchor="end">${label}</text>`,
  );
  return [...scale, ...bars];
}
