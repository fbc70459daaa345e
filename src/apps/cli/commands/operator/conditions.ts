// The live conditions of a cluster, as `operator health`, `verify` and `upgrade-check` read and print them.
import type { Check } from "#lib/base/check.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { isFailure } from "../../describe-failure.ts";
import { plainText } from "../../output/text.ts";

export const CONDITIONS_PATH = "sys/conditions";

export function conditionsIn(list: Json | undefined): JsonObject[] {
  return Array.isArray(list) ? list.filter(isJsonObject) : [];
}

/** @returns none if the server's version has no such list, or the token's policy predates it */
export async function conditionsIfAllowed(client: VaultClient): Promise<JsonObject[]> {
  try {
    return conditionsIn((await client.with({ retries: 0 }).read(CONDITIONS_PATH))?.data?.conditions);
  } catch (error) {
    if (isFailure(error)) return [];
    throw error;
  }
}

export function checkOfCondition(condition: JsonObject): Check {
  return checkOfGroup([condition]);
}

/** One check for the nodes that have the same condition. */
export function checksOfConditions(conditions: readonly JsonObject[]): Check[] {
  const keyOf = ({ node, start_time, ...rest }: JsonObject): string => JSON.stringify(rest);
  return Array.from(Map.groupBy(conditions, keyOf).values(), checkOfGroup);
}

function checkOfGroup(group: readonly JsonObject[]): Check {
  const [first = {}] = group;
  const text = (field: string): string => plainText(first[field] ?? "");
  const nodes = group.map(({ node }) => plainText(node ?? "")).sort();
  const place = [...nodes, text("mount"), text("subject")].filter(Boolean);
  return {
    name: `${text("name")} (${[...place, `since ${text("start_time")}`].join(", ")})`,
    status: first.severity === "warn" ? "warn" : "fail",
    message: text("cause"),
    advice: first.manual ? `${text("remedy")} See ${text("manual")}.` : text("remedy"),
  };
}

export function verdictText(verdict: JsonObject): string {
  const names = (field: string): string[] => {
    const list = verdict[field];
    return Array.isArray(list) ? list.map((name) => plainText(name)) : [];
  };
  // The node may be cut off from a majority that still serves.
  if (!verdict.can_read) return "As far as this node can see, the cluster can neither read nor write.";
  const [failing, needed] = [names("failing_nodes"), names("needed_nodes")];
  const writes = verdict.slow_writes ? "and write, but slowly" : "and write";
  return [
    `The cluster can read ${verdict.can_write ? writes : "but not write"}.`,
    ...(verdict.can_write && failing.length > 0 ? [`Requests through ${failing.join(", ")} fail.`] : []),
    needed.length > 0 ? `It cannot lose ${needed.join(" or ")}.` : "It can lose any one node.",
  ].join(" ");
}
