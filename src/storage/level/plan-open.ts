// Decides how much of its state a starting node verifies, and when. Pure. Verifying everything first would
// delay the vote of a node that was killed.

export interface OpenFacts {
  /** Another member can replace a damaged state. */
  readonly hasPeers: boolean;
  /** The last process found damage. */
  readonly wasDamaged: boolean;
  /** The last process exited before it had verified the state, perhaps because of a damaged table. */
  readonly wasUnchecked: boolean;
  /** See migrations/disk/split-keys.ts. */
  readonly mayHaveSplitKeys: boolean;
}

export interface OpenPlan {
  /** The checksums that are verified before LevelDB opens. The node checks further tables while it votes. */
  readonly beforeOpening: "no-tables" | "first-tables" | "all-tables";
  /**
   * What must match before the node serves. `checksums` and `hash` apply unless it stopped cleanly;
   * `hash-at-once` always applies, and precedes Raft.
   */
  readonly beforeServing: "checksums" | "hash" | "hash-at-once";
  /** Split keys are written again, and a clean stop then does not show that the state is intact. */
  readonly rewritesSplitKeys: boolean;
  /** Without peers, a corrupt table that the node finds after opening is left for the hash to judge. */
  readonly onDamage: "repair" | "exit";
}

export function planOpen(facts: OpenFacts): OpenPlan {
  return {
    beforeOpening: tablesBeforeOpening(facts),
    beforeServing: checkBeforeServing(facts),
    rewritesSplitKeys: facts.mayHaveSplitKeys,
    onDamage: facts.hasPeers ? "repair" : "exit",
  };
}

function tablesBeforeOpening({ hasPeers, wasDamaged, wasUnchecked }: OpenFacts): OpenPlan["beforeOpening"] {
  if (wasUnchecked || (hasPeers && wasDamaged)) return "all-tables";
  return hasPeers ? "first-tables" : "no-tables";
}

/** If the fault has passed, a node that was damaged needs no peer. */
function checkBeforeServing({ hasPeers, wasDamaged }: OpenFacts): OpenPlan["beforeServing"] {
  if (!wasDamaged) return "checksums";
  return hasPeers ? "hash-at-once" : "hash";
}
