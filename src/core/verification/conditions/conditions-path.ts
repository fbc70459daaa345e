// sys/conditions: the live conditions of the whole cluster. It reads only, and works on any node.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../../model/system-path.ts";
import { isPublic } from "./catalog.ts";
import { type Condition, describeConditions, withoutDetails } from "./condition.ts";

export interface ClusterReport {
  /** The nodes that have reported. */
  readonly nodes: readonly string[];
  readonly conditions: readonly Condition[];
}

export interface ConditionSource {
  everywhere(): Promise<ClusterReport>;
  /** Reads no stored data, so it is cheap enough for callers without a token. */
  ofThisNode(): Promise<readonly Condition[]>;
}

export function conditionsPath(source: ConditionSource): AnyPath<unknown> {
  return systemPath({
    pattern: "conditions",
    runsOn: "asked",
    // As for metrics: a lost quorum is when operators need it most.
    withoutLeader: "after-contact",
    summary: "What is wrong with the cluster, and what to do.",
    operations: {
      read: systemReads(async ({ requests }) => {
        const report = await source.everywhere();
        const shown = report.conditions.map((one) =>
          one.mount === undefined || requests.reaches(one.mount) ? one : withoutMount(one),
        );
        return {
          data: { status: statusOf(shown), nodes: [...report.nodes], conditions: describeConditions(shown) },
        };
      }),
    },
  });
}

/** For sys/health, which works while the node is sealed, or can neither check a token nor audit. */
export async function publicConditions(source: ConditionSource): Promise<JsonObject[]> {
  const own = await source.ofThisNode();
  return describeConditions(own.filter(({ name }) => isPublic(name)).map(withoutDetails));
}

function withoutMount(condition: Condition): Condition {
  const remedy = `${condition.remedy} Only a token with access to the mount shows its name.`;
  return { ...withoutDetails(condition), remedy };
}

function statusOf(conditions: readonly Condition[]): "ok" | "warn" | "fail" {
  if (conditions.some(({ severity }) => severity === "fail")) return "fail";
  return conditions.length > 0 ? "warn" : "ok";
}
