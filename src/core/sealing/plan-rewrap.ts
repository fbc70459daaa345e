// Decides from one health check whether this node's seals may wrap the cluster's root key again. During a
// seal migration or at a DR site, it may be wrapped by a seal that only other nodes have, and must then stay.
import type { Inspection } from "#seals/seal-set.ts";

export interface RewrapFacts extends Inspection {
  /** The root key is being migrated to this node's seal. */
  readonly isMigrating: boolean;
  /** This site has its own copy for these seals, which `SiteRootKeyTask` maintains. */
  readonly hasSiteCopy: boolean;
}

export interface RewrapPlan {
  /** `keep`: the record is up to date. `leave`: it is not known to belong to these seals. */
  readonly action: "keep" | "rewrap" | "leave";
  /** What the operator must be told. */
  readonly finding?: "key-replaced" | "cannot-decrypt";
}

export function planRewrap(facts: RewrapFacts): RewrapPlan {
  const { failure, opener, needsRewrap } = facts;
  const action = needsRewrap ? "rewrap" : "keep";
  // A DR site removes the primary's seal after joining, which replaces no key.
  if (opener === "current-seal" && failure?.kind === "wrong-key") return { action, finding: "key-replaced" };
  if (failure === undefined || opener !== "none") return { action };
  // Checked again later, since the migration may be canceled.
  if (facts.isMigrating) return { action: "leave" };
  // An unsealed node has the root key, so a new seal can wrap it without the lost ones.
  if (facts.lacksCopy) return { action };
  // The health check has just succeeded, so an unreachable older key is disabled or destroyed.
  const mayBeOutage = failure.kind === "unreachable" && !needsRewrap;
  return facts.hasSiteCopy || mayBeOutage
    ? { action: "leave" }
    : { action: "leave", finding: "cannot-decrypt" };
}
