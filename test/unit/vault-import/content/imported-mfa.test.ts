import assert from "node:assert/strict";
import { test } from "node:test";
import { Authenticators } from "#core/identity/mfa/authenticator.ts";
import { readMfaSettings, writeMfaSettings } from "#core/identity/mfa/factor-settings.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aStagedCore, aTotpMethod, aVault } from "#test/in-process-import.ts";
import { importMfa } from "#vault-import/content/imported-mfa.ts";
import { ImportReport } from "#vault-import/import-report.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";

type Options = Parameters<typeof importMfa>[0];

const KEYS = "sys/mfa/totpkeys/";
const SECRET = utf8('{"key":"GEZDGNBVGY3TQOJQ"}');

/** The old server has an authenticator for ada in a namespace, for a method of the root namespace. */
async function aNamespace() {
  const { node, thread } = await aCore();
  const core = {
    namespace: "team",
    takeOverwritten: () => false,
    run: (work: Parameters<typeof thread.transactor.run>[0]) =>
      node.turns.during(thread.transactor.run(work)),
  };
  const name = "of-the-root/ada";
  /** @returns whether ada has the authenticator afterward */
  return async (change: "new" | "unchanged" | "deleted") => {
    const vault: Pick<StoredVault, "hasChanged" | "entries" | "changes" | "changedEntries"> = {
      hasChanged: async () => true,
      async *entries(prefix) {
        if (prefix === KEYS && change !== "deleted") yield [name, SECRET];
      },
      async *changedEntries(prefix) {
        if (prefix === KEYS && change !== "unchanged")
          yield { name, value: SECRET, isGone: change === "deleted" };
      },
      async *changes() {},
    };
    await importMfa({ core, vault, report: new ImportReport() } as unknown as Options);
    const user = { entityId: "ada", formerIds: [] };
    return (await core.run((transaction) => new Authenticators(transaction, "team").has(user, "of-the-root")))
      .result;
  };
}

test("users of a namespace keep their authenticators for the methods of the namespaces above", async () => {
  const hasAfter = await aNamespace();
  assert.equal(await hasAfter("new"), true);
});

test("-since does not restore an authenticator that this cluster no longer has", async () => {
  const hasAfter = await aNamespace();
  assert.equal(await hasAfter("unchanged"), false);
});

test("-since deletes an authenticator that the old server has deleted", async () => {
  const hasAfter = await aNamespace();
  assert.deepEqual([await hasAfter("new"), await hasAfter("deleted")], [true, false]);
});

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
