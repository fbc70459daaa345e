// Times every feature for one client, on servers with TLS and a file audit device. Prints each median as a
// multiple of the faster other program's, worst first.
//
// `npm run bench -- features [COMMIT or PROGRAM …] [--cli] [--standby] [--only REGEX] [--seed 1] [--seconds 0.7]
// [--quick] [--json FILE] [--directory D]`
//
// The programs take turns, one operation at a time, for about `--seconds` per row. The first third warms up.
// Every response is checked. `--cli` runs each program's own CLI, Coffer's in the standard image's layout.
// `--standby` asks a standby of three nodes. A row with a size in parentheses is the large form of another.
// Rows are skipped if PostgreSQL or slapd is missing, and a program sits out an engine that it lacks.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { layOutImage, programOf } from "./beside/entrants.ts";
import { AUTH_ROWS } from "./features/auth-rows.ts";
import { ENGINE_ROWS } from "./features/engine-rows.ts";
import { Session } from "./features/session.ts";
import { SYSTEM_ROWS } from "./features/system-rows.ts";
import { takeTurns } from "./features/take-turns.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport } from "./report/report.ts";
import { figureText } from "./report/report-text.ts";

const others: string[] = [];
const options = readOptions(
  {
    cli: false,
    standby: false,
    only: "",
    seed: 1,
    seconds: 0.7,
    quick: false,
    json: "",
    directory: tmpdir(),
  },
  others,
);
const only = new RegExp(options.only);
const rows = Object.entries({ ...ENGINE_ROWS, ...AUTH_ROWS, ...SYSTEM_ROWS }).filter(([name]) =>
  only.test(name),
);
if (rows.length === 0) leave(2, `no row matches ${only}`);

const scratch = mkdtempSync(join(options.directory, "coffer-bench-features-"));
const report = newReport("features", { ...options, others });
try {
  await using servers = new AsyncDisposableStack();
  const sessions: Session[] = [];
  for (const [at, name] of ["", ...others].entries()) {
    const folder = join(scratch, String(at));
    mkdirSync(folder);
    const program = programOf(name, scratch).path;
    const cli = options.cli && (name === "" ? installed(program) : program);
    sessions.push(servers.use(await Session.start({ program, folder, cli, isStandby: options.standby })));
  }
  const plan = options.quick ? { ms: 0, minRounds: 1 } : { ms: options.seconds * 1000, minRounds: 9 };
  for (const [name, row] of rows) {
    const [ms, ...theirs] = await takeTurns(sessions, row, {
      ...plan,
      seed: `${options.seed} ${name}`,
    }).catch(fail);
    console.error(`${name}: ${[ms, ...theirs].map(figureText).join(", ")} ms`);
    if (ms === undefined) continue;
    const named = theirs.map((their, at) => [`${basename(others[at] ?? "")}Ms`, their ?? Number.NaN]);
    const known = theirs.filter((their) => their !== undefined);
    const ratio = known.length > 0 ? ms / Math.min(...known) : 0;
    report.rows.push({ name, figures: { ...(ratio > 0 && { ratio }), ms, ...Object.fromEntries(named) } });
  }
  report.rows.sort((a, b) => (b.figures.ratio ?? 0) - (a.figures.ratio ?? 0));
  finishReport(report, { json: options.json, isQuick: options.quick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

function installed(launcher: string): string {
  // The launcher refreshes the bundle that the image gets.
  execFileSync(launcher, ["version"]);
  return layOutImage(join(scratch, "image"));
}

/** The other rows still run. */
function fail(error: unknown): never[] {
  console.error(error);
  process.exitCode = 1;
  return [];
}
