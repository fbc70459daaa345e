import assert from "node:assert/strict";
import { test } from "node:test";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { aStagedCore } from "#test/in-process-import.ts";
import { reportLostWrites } from "#vault-import/content/replaced-mounts.ts";
import { ImportReport } from "#vault-import/import-report.ts";

test("the plan lists a deleted mount only if this cluster has written to it", async () => {
  const core = Object.assign(await aStagedCore(), { isChangedHere: (key: string) => key.endsWith("/own") });
  const report = new ImportReport();
  for (const [uuid, name] of Object.entries({ untouched: "imported", used: "own" })) {
    const key = storageKey("logical", core.namespace, `${uuid}/${name}`);
    await core.run((transaction) => transaction.write(jsonRecord<number>("test", 1), key, 1));
    await reportLostWrites({ core, report }, { path: `${uuid}/`, uuid } as MountEntry);
  }
  assert.deepEqual(report.describe().overwritten, ["all data in used/"]);
});
