import assert from "node:assert/strict";
import { test } from "node:test";
import { SYSTEM_RECORDS } from "#vault-import/content/known-system-data.ts";
import { checkRecords } from "#vault-import/content/unknown-data.ts";

test("the leader lock of a running Vault in etcd does not stop an import", async () => {
  const unknown: string[] = [];
  const source = {
    vault: { changes: () => [{ name: "lock/694d7a1b" }, { name: "other" }] },
    report: { unknown: (what: string) => unknown.push(what) },
  } as unknown as Parameters<typeof checkRecords>[0];
  await checkRecords(source, { prefix: "", shown: "" }, SYSTEM_RECORDS, "core/");
  assert.deepEqual(unknown, ["the stored data core/other"]);
});
