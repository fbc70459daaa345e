// Bugs of the repair of a damaged state.
import type { PlantedBug } from "../planted-bug.ts";

const PLAN = "src/storage/raft/recovery/plan-recovery.ts";
const CONTINUE = "return { hardState: log.hardState, snapshot: { index, term, data }, checkpoint: index };";

export const REPAIR_BUGS: readonly PlantedBug[] = [
  {
    name: "repair forgets its vote",
    story: "a repaired node can vote a second time in its term, and help to elect a second leader",
    patches: [
      {
        file: PLAN,
        find: "log.term(index) !== term) return {};",
        replace: "log.term(index) !== term) return { hardState: { ...log.hardState, vote: 0 } };",
      },
    ],
  },
  {
    name: "repair drops acknowledged entries",
    story: "the state of a lagging peer replaces the log like a snapshot, and a commit loses its quorum",
    patches: [
      { file: PLAN, find: CONTINUE, replace: "return installWork({ index, term, data }, log.hardState);" },
    ],
  },
];
