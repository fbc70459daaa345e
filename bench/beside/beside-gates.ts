// What a request may cost, as a multiple of what it cost in an earlier commit.

import { RELEASED } from "../../scripts/release/previous-release.ts";
import { atMost, type Gate, type Report } from "../report/report.ts";

/** `ofClusters`: three nodes on one machine disturb each other, and both figures vary by a quarter. */
const LIMITS = [
  // Bytes repeat from run to run.
  { figure: "allocated", says: "bytes allocated", limit: 1.2, ofClusters: 1.4 },
  // Processor time varies with what else the machine does.
  { figure: "cpu", says: "processor time", limit: 1.33, ofClusters: 1.4 },
  // Memory varies with when V8 has collected last: one build took 0.93 to 1.15 times that of the same release.
  { figure: "memory", says: "memory", limit: 1.4, ofClusters: 1.4 },
];

export function gatesOf({ rows }: Pick<Report, "rows">): Gate[] {
  const own = rows.filter(({ name }) => name.endsWith(`beside ${RELEASED}`));
  return own.flatMap(({ name, figures }) =>
    LIMITS.flatMap(({ figure, says, limit, ofClusters }) => {
      const value = figures[figure];
      const most = name.includes(" nodes, ") ? ofClusters : limit;
      return value === undefined ? [] : atMost(`${name}: ${says}`, value, most);
    }),
  );
}
