import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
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
    const keys: string[] = [];
    const details = new ListDetails();
    for await (const [name, value] of records.all(storage)) {
      keys.push(name);
      if (describe) details.add(name, describe(value, name));
    }
    if (keys.length === 0) return undefined;
    return describe ? details.response(keys) : { data: { keys } };
  });
  return systemPath({ pattern, summary: "List the names.", operations: { list } });
}
