import assert from "node:assert/strict";
import { test } from "node:test";
import { Authenticators } from "#core/identity/mfa/authenticator.ts";
import type { TotpMethod } from "#core/identity/mfa/factor-settings.ts";
import { anEnrolledEntity, anEntity, aStagedCore, aVault } from "#test/in-process-import.ts";
import { importAuthenticators } from "#vault-import/content/imported-authenticators.ts";
import { ImportReport } from "#vault-import/import-report.ts";

/** The secret of RFC 6238, appendix B. The method is in an ancestor namespace, so it is not stored here. */
const SECRET = { "sys/mfa/totpkeys/otp/ada": { key: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ" } };
const ENROLLED = { ...SECRET, ...anEnrolledEntity("ada", "otp", 8) };
const DESTROYED = { ...SECRET, ...anEntity("ada", "up") };
const ADA = { entityId: "ada", formerIds: [] };

async function importedFrom(...vaults: ReturnType<typeof aVault>[]) {
  const core = await aStagedCore();
  for (const vault of vaults)
    await importAuthenticators({ core, vault, report: new ImportReport() }, "logical/id/");
  return async <T>(work: (authenticators: Authenticators) => T) =>
    (await core.run((transaction) => work(new Authenticators(transaction, core.namespace)))).result;
}

const WITH_OTHER = { ...ENROLLED, ...anEntity("bob", "up") };

for (const [title, has, ...vaults] of [
  ["an enrolled user keeps the authenticator", true, aVault(ENROLLED)],
  ["a destroyed secret is not imported", false, aVault(DESTROYED)],
  ["-since deletes a destroyed secret", false, aVault(ENROLLED), aVault(DESTROYED, ENROLLED)],
  ["-since does not restore an authenticator that this cluster deleted", false, aVault(WITH_OTHER, ENROLLED)],
] satisfies [string, boolean, ...Parameters<typeof importedFrom>][])
  test(title, async () => {
    const run = await importedFrom(...vaults);
    assert.equal(await run((authenticators) => authenticators.has(ADA, "otp")), has);
  });

test("codes follow the enrollment's settings after the method has changed", async () => {
  const run = await importedFrom(aVault(ENROLLED));
  const method = { id: "otp", algorithm: "SHA256", digits: 6, periodSeconds: 60, skew: 0 } as TotpMethod;
  const check = (code: string, seconds: number) =>
    run((authenticators) => authenticators.check(ADA, method, code, seconds * 1000));
  assert.deepEqual([await check("94287082", 59), await check("07081804", 1_111_111_109)], ["right", "right"]);
});
