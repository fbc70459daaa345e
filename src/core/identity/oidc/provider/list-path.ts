import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../../../model/system-path.ts";
import type { NamedRecords } from "./provider-records.ts";

/** @param describe for `key_info`; absent: names only */
export function listPath<T>(
  pattern: string,
  records: NamedRecords<T>,
  describe?: (value: T, name: string) => JsonObject,
): AnyPath<unknown> {
  const list = systemReads(async ({ storage }) => {
    const all = await records.all(storage);
    if (all.length === 0) return undefined;
    const keys = all.map(([name]) => name);
    const info = describe && all.map(([name, value]) => [name, describe(value, name)] as const);
    return { data: { keys, ...(info && { key_info: Object.fromEntries(info) }) } };
  });
  return systemPath({ pattern, summary: "List the names.", operations: { list } });
}
