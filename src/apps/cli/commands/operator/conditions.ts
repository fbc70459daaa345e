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
  const text = (field: string): string => plainText(condition[field] ?? "");
  const place = ["node", "mount", "subject"].map(text).filter(Boolean);
  return {
    name: `${text("name")} (${[...place, `since ${text("start_time")}`].join(", ")})`,
    status: condition.severity === "warn" ? "warn" : "fail",
    message: text("cause"),
    advice: text("remedy"),
  };
}
