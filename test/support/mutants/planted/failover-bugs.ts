// Bugs of a node's steps in a DR failover.
import type { PlantedBug } from "../planted-bug.ts";

export const FAILOVER_BUGS: readonly PlantedBug[] = [
  {
    name: "halted node hears its peers",
    story: "a log changes after its end was pledged, or takes entries of another lineage",
    simulation: "sites",
    patches: [
      {
        file: "src/cluster/repair/node-lifecycle.ts",
        find: "this.isInRaft && this.halt === undefined",
        replace: "this.isInRaft || this.halt !== undefined",
      },
    ],
  },
];
