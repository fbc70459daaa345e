// Limits for a cluster with many leases, relative to the same cluster without.
import { atMost, type Gate, type Report } from "../report/report.ts";
import { ENDINGS, WITH, WITHOUT } from "./lease-run.ts";

const MORE_MEMORY_MIB = 50e6 / 2 ** 20;
/** "As quick as without", on machines of which each run is up to a third slower than the one before. */
const OF_WITHOUT = 1.35;
const OF_EMPTY = 2;
const OF_CALM = 2;

/** Those whose rows were measured. */
export function gatesOf({ rows }: Report): Gate[] {
  const figure = (row: string, of: string): number =>
    rows.find(({ name }) => name === row)?.figures[of] ?? Number.NaN;
  const ofWithout = (of: string): number => figure(WITH, of) / figure(WITHOUT, of);
  const more = (of: string): number => figure(WITH, of) - figure(WITHOUT, of);
  const ofCalm = figure(ENDINGS, "ofCalm");
  const gates = [
    atMost("more memory of the leader, MiB", more("leaderMiB"), Math.round(MORE_MEMORY_MIB)),
    atMost("more memory of a standby, MiB", more("standbyMiB"), Math.round(MORE_MEMORY_MIB)),
    atMost("start after a clean stop, of without", ofWithout("cleanMs"), OF_WITHOUT),
    atMost("start after a kill until it counts again, of without", ofWithout("votesMs"), OF_WITHOUT),
    atMost("pause of writes at a step-down, relative to an empty cluster", ofWithout("gapP50Ms"), OF_EMPTY),
    atMost("pause of writes after a kill, relative to an empty cluster", ofWithout("killGapP50Ms"), OF_EMPTY),
    atMost("p99 of reads while leases end, of calm", ofCalm, OF_CALM),
  ];
  return gates.filter(({ value }) => !Number.isNaN(value));
}
