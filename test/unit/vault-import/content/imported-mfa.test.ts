import assert from "node:assert/strict";
import { test } from "node:test";
import { readMfaSettings, writeMfaSettings } from "#core/identity/mfa/factor-settings.ts";
import { aStagedCore, aTotpMethod, aVault } from "#test/in-process-import.ts";
import { importMfa } from "#vault-import/content/imported-mfa.ts";
import { ImportReport } from "#vault-import/import-report.ts";

test("an import stops if it would delete a method that this cluster's enforcement uses", async () => {
  const core = await aStagedCore();
  const report = new ImportReport();
  const before = aTotpMethod("otp");
  await importMfa({ core, vault: aVault(before), report });
  const targets = { mountAccessors: [], mountTypes: ["userpass"], groupIds: [], entityIds: [] };
  await core.run((transaction) =>
    writeMfaSettings(transaction, core.namespace, {
      ...readMfaSettings(transaction, core.namespace),
      enforcements: [{ id: "own", name: "own", methodIds: ["otp"], ...targets }],
    }),
  );
  await importMfa({ core, vault: aVault({}, before), report });
  assert.match(String(report.describe().obstacles), /MFA enforcement own uses a method/);
});
