// `npm run chaos -- catch-up [--mib 1024] [--site]`: one of three real nodes is away while that much is written, and catches up while writes
// go on: by a snapshot; one of a DR secondary from the log, up to 2 GiB. Fails when either side's anonymous memory grows by 150 MiB.
import { catchUp } from "#test/cluster/catch-up.ts";
import { readOptions } from "#test/command/read-options.ts";

const LIMIT_MIB = 150;

const { mib, site: isOfOtherSite } = readOptions({ mib: 1024, site: false });
const figures = await catchUp({ mib, isDiskLost: false, isOfOtherSite });
for (const [name, value] of Object.entries(figures))
  console.log(`${name.padEnd(20)} ${typeof value === "number" ? value.toFixed(1) : value}`);
if (Math.max(figures.delegatorMib, figures.takerMib) >= LIMIT_MIB) {
  console.error(`memory grew by more than ${LIMIT_MIB} MiB`);
  process.exitCode = 1;
}
