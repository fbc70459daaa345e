// The report as one HTML page without scripts or external resources.
import { type Call, seconds } from "../history/run-history.ts";
import { type Markup, markup } from "./markup.ts";
import { headlineOf, type Report } from "./report.ts";
import { type Table, tablesOf } from "./report-tables.ts";
import { timeline } from "./timeline.ts";

const STYLE = markup`
body { margin: 24px auto; padding: 0 24px; max-width: 1000px; font: 15px/1.45 system-ui, sans-serif; color: #1c2430; background: #fff; }
h1 { margin: 0; font-size: 24px; }
p { margin: 4px 0; overflow-wrap: anywhere; }
.facts, .legend { color: #566173; font-size: 13px; }
.passed { color: #17703a; } .failed { color: #b3261e; } .inconclusive { color: #8a5a00; }
svg { width: 100%; margin-top: 14px; }
text { font-size: 11.5px; fill: #566173; } .lane { font-size: 13px; font-weight: 600; fill: #1c2430; } .on { fill: #fff; }
.grid { stroke: #e4e8ee; }
rect { fill: var(--color); }
.fault { --color: #1c2430; } .outage { --color: #f9d7d4; } .median { --color: #1d4f91; } .slowest { --color: #a9c4e8; }
.not-executed { --color: #e0a526; } .unknown { --color: #8a4fbf; } .unexpected { --color: #b3261e; }
.leader0 { --color: #1d4f91; } .leader1 { --color: #14786f; } .leader2 { --color: #7a5c2e; } .leader3 { --color: #74407f; } .leader4 { --color: #566173; }
.legend { text-align: right; }
.legend span::before { content: ""; display: inline-block; width: 10px; height: 10px; margin: 0 5px 0 16px; background: var(--color); }
table { width: 100%; margin-top: 20px; border-collapse: collapse; font-size: 14px; }
th, td { padding: 3px 16px 3px 0; border-bottom: 1px solid #e4e8ee; text-align: left; vertical-align: top; }
td:last-child { overflow-wrap: anywhere; }
`;

const LEGEND = {
  outage: "outage",
  median: "median latency",
  slowest: "slowest request",
  "not-executed": "not executed",
  unknown: "unknown outcome",
  unexpected: "unexpected",
};

export function htmlReport(report: Report, calls: readonly Call[]): string {
  const { verdict, summary, product, addresses, startedAt, durationMs } = report;
  const legend = Object.entries(LEGEND).map(([kind, label]) => markup`<span class="${kind}">${label}</span>`);
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Chaos test: ${headlineOf(report)}</title>
<style>${STYLE}</style>
</head>
<body>
<h1>Chaos test: <span class="${verdict}">${headlineOf(report)}</span></h1>
<p>${summary.join(" ")}</p>
<p class="facts">${product} at ${addresses.join(", ")} &middot; ${startedAt} &middot; ${seconds(durationMs)} &middot; ${calls.length} requests</p>
${timeline(report, calls)}
<p class="legend">${legend}</p>
${tablesOf(report).map(tableOf)}
</body>
</html>
`.text;
}

function tableOf([heading = [], ...rows]: Table): Markup {
  const cell = (text: string): Markup => {
    const [status] = /^(passed|failed)\b/.exec(text) ?? [];
    return status ? markup`<td class="${status}">${text}</td>` : markup`<td>${text}</td>`;
  };
  return markup`<table>
<tr>${heading.map((name) => markup`<th scope="col">${name}</th>`)}</tr>
${rows.map((row) => markup`<tr>${row.map(cell)}</tr>\n`)}</table>
`;
}
