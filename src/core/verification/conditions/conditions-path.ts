// sys/conditions: the verdict and the live conditions of the whole cluster. It reads only, and works on any
// node.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../../model/system-path.ts";
import { kindOf } from "./catalog.ts";
import type { ClusterReport, OwnReport } from "./cluster-report.ts";
import { describeConditions } from "./listing.ts";
import type { Verdict } from "./verdict.ts";
import { visibleTo, withoutDetails } from "./visible-details.ts";

export interface ConditionSource {
  everywhere(): Promise<ClusterReport>;
  /** Reads no stored data, so it is cheap enough for callers without a token. */
  ofThisNode(): Promise<OwnReport>;
}

export function conditionsPath(source: ConditionSource): AnyPath<unknown> {
  return systemPath({
    pattern: "conditions",
    runsOn: "asked",
    // As for metrics: a lost quorum is when operators need it most.
    withoutLeader: "after-contact",
    summary: "What is wrong with the cluster, and what to do.",
    operations: {
      read: systemReads(async ({ requests, caller }) => {
        const report = await source.everywhere();
        const viewer = { requests, isRoot: caller?.isRoot === true };
        const shown = report.conditions.map((one) => visibleTo(viewer, one));
        return {
          data: {
            status: statusOf(report),
            verdict: report.verdict ? describeVerdict(report.verdict) : null,
            nodes: [...report.nodes],
            conditions: describeConditions(shown, report),
          },
        };
      }),
    },
  });
}

/** For sys/health, which works while the node is sealed, or can neither check a token nor audit. */
export async function publicConditions(source: ConditionSource): Promise<JsonObject[]> {
  const { conditions, cluster, name } = await source.ofThisNode();
  const shown = conditions
    .filter((one) => one.node === name && kindOf(one.name)?.isPublic)
    .map(withoutDetails);
  // Without a verdict, the remedies reveal nothing about other nodes.
  return describeConditions(shown, { cluster, verdict: undefined, conditions: shown });
}

function describeVerdict({ canRead, canWrite, areWritesSlow, failing, needed }: Verdict): JsonObject {
  return {
    can_read: canRead,
    can_write: canWrite,
    slow_writes: areWritesSlow,
    failing_nodes: [...failing],
    needed_nodes: [...needed],
  };
}

function statusOf({ conditions, verdict }: ClusterReport): "ok" | "warn" | "fail" {
  if (verdict?.canWrite === false || conditions.some(({ severity }) => severity === "fail")) return "fail";
  return conditions.length > 0 ? "warn" : "ok";
}
