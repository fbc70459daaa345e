// `npm run chaos -- sites [--seconds N] [--delay MS] [--loss SHARE] [--seed S]`: two real sites with a long way between them lose one, first by
// `kill -9`, then by a link that is cut under load, and the other fails over. In a third partition
// keys, members and data change at the primary: `--incidents rotate,rotate-root,rekey,remove-peer,autopilot,restore,restart`;
// by default the seed chooses. `--released primary` or `secondary`: that site runs the previous release. Needs
// network namespaces.
import { mkdtempDisposableSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { incidentsOf } from "#test/sites/incidents.ts";
import { runInOwnNetwork, withoutOwnNetworks } from "#test/sites/own-network.ts";
import { runSites } from "#test/sites/run-sites.ts";
import { checkOut } from "../../bench/beside/commit-tree.ts";
import { RELEASED } from "../release/previous-release.ts";

const options = readOptions({
  seconds: 30,
  delay: 40,
  loss: 0.01,
  incidents: "",
  released: "",
  seed: Date.now() % 1_000_000,
});

if (!["", "primary", "secondary"].includes(options.released))
  leave(2, "--released must be primary or secondary");

const MAX_SHOWN = 20;

async function run(launcher: string | undefined): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-sites-"));
  const { seconds, seed, delay: delayMs, loss } = options;
  console.log(`${2 * delayMs} ms there and back, ${loss * 100} % of the packets lost, seed ${seed}`);
  const incidents = incidentsOf(options.incidents, seed);
  const say = (line: string): void => console.log(line);
  const launchers = launcher ? { [options.released]: launcher } : {};
  const problems = await runSites({
    launchers,
    seconds,
    seed,
    incidents,
    weather: { delayMs, loss },
    folder,
    say,
  });
  for (const problem of problems.slice(0, MAX_SHOWN)) console.log(`✗ ${problem}`);
  if (problems.length > 0) console.log(`data and logs: ${folder}`);
  else rmSync(folder, { recursive: true, force: true });
  return problems.length === 0 ? 0 : 1;
}

const reason = withoutOwnNetworks();
if (reason) leave(2, reason);
// The release is installed first, because the run's own network reaches no registry.
using installed = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
if (options.released)
  process.env.COFFER_RELEASED_PROGRAM ??= checkOut(RELEASED, join(installed.path, RELEASED));
process.exitCode = runInOwnNetwork() ?? (await run(options.released && process.env.COFFER_RELEASED_PROGRAM));
