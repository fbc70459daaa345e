import assert from "node:assert/strict";
import { test } from "node:test";
import { aVault } from "#test/in-process-import.ts";
import { listTaintedMounts } from "#vault-import/content/imported-mounts.ts";
import { ImportReport } from "#vault-import/import-report.ts";

test("the plan lists the mounts that the old server has not finished moving", async () => {
  const report = new ImportReport();
  const vault = aVault({
    "core/mounts": { entries: [{ path: "db/", tainted: true }, { path: "kv/" }] },
    "core/auth/1": { uuid: "1", path: "ldap/", tainted: true },
  });
  await listTaintedMounts({ vault, report });
  const listed = (report.describe().left_behind as { what: string }[]).map(({ what }) => what);
  assert.deepEqual(listed, ["the secrets engine db/", "the auth method auth/ldap/"]);
});
