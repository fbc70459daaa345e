// A plan is committed only while the records that it read or writes are as it found them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CheckFailedError } from "#backup/propose-confirmed.ts";
import { StagedStore } from "#backup/staging/staged-store.ts";
import { tokenKey } from "#core/state/token-entry.ts";
import { childrenGenerationKey } from "#core/tokens/token-records.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { Check } from "#storage/consensus.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { CHANGE_RING_BYTES, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { MemoryStore } from "#test/core-harness/memory-store.ts";
import { commitIfCurrent, recordBase } from "#vault-import/staged/plan-base.ts";

const SECRET = "logical/root/kv/db";
const SECRET_ID = `logical/root/approle/secret-id/${"0".repeat(32)}/id`;
const SALT = "settings/root/approle/salt";
const ISSUER = "settings/root/pki/issuer/id";
const CRL_TIMES = ["logical/root/pki/crl-rotated", "logical/root/pki/crl-latest/ca"] as const;
const PARENT = tokenKey("parent");
const GUARD = childrenGenerationKey("childless");

/** A plan that writes the records above, and has only read the token and the absent guard. */
async function aPlan() {
  const [live, staged, base] = [0, 1, 2].map(() => new MemoryStore() as unknown as LevelStore);
  assert.ok(live && staged && base);
  let version = 0;
  const write = (key: string) =>
    live.write([{ key, value: encodeStored(++version, new Uint8Array(ELEMENT_BYTES), utf8("a")) }]);
  const remove = (key: string) => live.write([{ key, value: undefined }]);
  for (const key of [SECRET, SECRET_ID, ISSUER, PARENT, ...CRL_TIMES]) await write(key);
  const changes = new ChangeRingWriter(new SharedArrayBuffer(CHANGE_RING_BYTES));
  const store = new StagedStore({ staged, live, changes, firstVersion: 100, monotonicMs: () => 0 });
  for (const key of [PARENT, GUARD]) store.get(key);
  const writes = [SECRET, SECRET_ID, ISSUER, SALT, ...CRL_TIMES].map((key) => ({ key, value: utf8("b") }));
  await store.propose({ checks: [], writes } as never);
  await store.flush();
  const find = async (keys: readonly string[]) =>
    new Map(keys.flatMap((key) => (live.get(key) ? [[key, live.getRaw(key) as Uint8Array] as const] : [])));
  await recordBase({ live: { find }, staged, base }, store.dependencies);
  const thread = { store: live, barrier: {}, logTimeMs: () => 0, pause: async () => {} };
  /** @param race runs once, just before the leader evaluates the checks */
  const commit = (race?: () => Promise<void>) =>
    commitIfCurrent(thread as never, { staged, base }, async (checks: readonly Check[]) => {
      await race?.();
      race = undefined;
      const stale = checks.find((one) => (live.get(one.key)?.version ?? 0) !== one.version);
      if (stale) throw new CheckFailedError(stale.key);
    });
  return { write, remove, commit };
}

const CONFLICTS = [
  ["the parent of a new token is revoked", "remove", PARENT],
  ["a deleted token gets its first child", "write", GUARD],
  ["a secret ID is used up", "remove", SECRET_ID],
  ["a secret ID loses a use", "write", SECRET_ID],
  ["an issuer is revoked", "write", ISSUER],
  ["a CRL is rotated", "write", CRL_TIMES[0]],
  ["a certificate is revoked", "write", CRL_TIMES[1]],
] as const;

for (const [what, change, key] of CONFLICTS) {
  test(`the plan is rejected if ${what}`, async () => {
    const plan = await aPlan();
    await plan[change](key);
    await assert.rejects(plan.commit(), /import again/);
  });

  test(`the plan is rejected if ${what} during the commit`, async () => {
    const plan = await aPlan();
    await assert.rejects(
      plan.commit(() => plan[change](key)),
      /import again/,
    );
  });
}

test("the plan is rejected if a setting that it creates exists by now", async () => {
  const { write, commit } = await aPlan();
  await write(SALT);
  await assert.rejects(commit(), /settings records/);
});

test("a write to a secret during the commit does not reject the plan", async () => {
  const { write, commit } = await aPlan();
  await assert.doesNotReject(commit(() => write(SECRET)));
});
