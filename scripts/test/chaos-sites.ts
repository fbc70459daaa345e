// `npm run chaos -- sites [--seconds N] [--delay MS] [--loss SHARE] [--seed S]`: two real sites with a long way between them lose one, first by
// `kill -9`, then by a link that is cut under load, and the other fails over. In a third partition
// keys, members and data change at the primary: `--incidents rotate,rotate-root,rekey,remove-peer,autopilot,restore,restart`;
// by default the seed chooses. Needs network namespaces.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { incidentsOf } from "#test/sites/incidents.ts";
import { runInOwnNetwork, withoutOwnNetworks } from "#test/sites/own-network.ts";
import { runSites } from "#test/sites/run-sites.ts";

const options = readOptions({
  seconds: 30,
  delay: 40,
  loss: 0.01,
  incidents: "",
  seed: Date.now() % 1_000_000,
});

const MAX_SHOWN = 20;

async function run(): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-sites-"));
  const { seconds, seed, delay: delayMs, loss } = options;
  console.log(`${2 * delayMs} ms there and back, ${loss * 100} % of the packets lost, seed ${seed}`);
  const incidents = incidentsOf(options.incidents, seed);
  const say = (line: string): void => console.log(line);
  const problems = await runSites({ seconds, seed, incidents, weather: { delayMs, loss }, folder, say });
  for (const problem of problems.slice(0, MAX_SHOWN)) console.log(`✗ ${problem}`);
  if (problems.length > 0) console.log(`data and logs: ${folder}`);
  else rmSync(folder, { recursive: true, force: true });
  return problems.length === 0 ? 0 : 1;
}

const reason = withoutOwnNetworks();
if (reason) console.error(reason);
process.exitCode = reason ? 1 : (runInOwnNetwork() ?? (await run()));
