import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { childOf } from "../../tokens/stage/child-of.ts";
import { aHolder } from "../stage/key-holder.ts";
import { aQuorumCore } from "../stage/quorum-core.ts";
import { FOREIGN_KEYS, MISMATCHED_KEYS } from "../stage/sealed-cluster.ts";

const ONE_KEY = { secret_shares: 1, secret_threshold: 1 };
const TWO_VERIFIED = { secret_shares: 2, secret_threshold: 2, require_verification: true };
const fails = ({ errors }: TestResponse, reason: RegExp) => assert.match(errors.join(), reason);

for (const [kind, prefix, backup] of [
  ["shamir", "sys/rekey", "sys/rekey/backup"],
  ["shamir", "sys/rotate/root", "sys/rotate/root/backup"],
  ["auto", "sys/rekey-recovery-key", "sys/rekey/recovery-key-backup"],
  ["auto", "sys/rotate/recovery", "sys/rotate/recovery/backup"],
] as const) {
  const [init, update, verify] = [`${prefix}/init`, `${prefix}/update`, `${prefix}/verify`];
  const isBare = prefix.includes("rekey");
  const contentOf = (response: TestResponse) => (isBare ? response.body : response.data);
  const noPgp = { pgp_fingerprints: null, backup: false };

  test(`${prefix} reports its progress, and replaces the keys with the last old one`, async () => {
    const { core, keys, submit, operations } = await aQuorumCore(kind);
    assert.deepEqual(contentOf(await core.get(init)), {
      ...{ started: false, n: 0, t: 0, required: 2 },
      ...(isBare && { nonce: "", progress: 0, verification_required: false, ...noPgp }),
    });
    const { nonce } = contentOf(await core.post(init, ONE_KEY));
    const common = { nonce, verification_required: false, ...(!isBare && { verification_nonce: "" }) };
    assert.deepEqual(contentOf(await submit(update, keys.slice(0, 1), nonce)), {
      ...{ ...common, started: true, n: 1, t: 1, required: 2, progress: 1 },
      ...(isBare && noPgp),
    });
    const response = await submit(update, keys.slice(1), nonce);
    const { keys: hex, keys_base64: base64, ...rest } = contentOf(response);
    assert.deepEqual([rest, response.warnings], [{ ...common, ...noPgp, complete: true }, []]);
    for (const made of [hex, base64]) await operations.requireKeys(made);
    await assert.rejects(operations.requireKeys(keys), /unable to authenticate/);
    fails(await core.get(backup), /no backed-up keys found/);
    assert.equal((await core.delete(backup)).status, 204);
  });

  test(`${prefix} keeps the old keys until the new ones are verified`, async () => {
    const { core, keys, submit, operations } = await aQuorumCore(kind);
    fails(await core.get(verify), /no rekey configuration found/);
    const { nonce } = contentOf(await core.post(init, TWO_VERIFIED));
    assert.deepEqual(contentOf(await core.get(verify)), {
      nonce: "",
      started: false,
      t: 2,
      n: 2,
      progress: 0,
    });
    const { keys: made, verification_nonce: first } = contentOf(await submit(update, keys, nonce));
    assert.equal(contentOf(await core.get(init)).verification_nonce, first);
    fails(await submit(update, keys, nonce), /verification must be performed/);
    const progress = contentOf(await submit(verify, made.slice(1), first));
    assert.deepEqual(progress, { nonce: first, started: true, t: 2, n: 2, progress: 1 });
    const { nonce: second, progress: entered } = contentOf(await core.delete(verify));
    assert.equal(entered, 0);
    fails(await submit(verify, made, first), /incorrect nonce/);
    fails(await submit(verify, MISMATCHED_KEYS, second), /incorrect key shares/);
    fails(await submit(verify, made, second), /incorrect nonce/);
    await operations.requireKeys(keys);
    const { nonce: third } = contentOf(await core.get(verify));
    assert.deepEqual(contentOf(await submit(verify, made, third)), { nonce: third, complete: true });
    await operations.requireKeys(made);
  });

  test(`${prefix} encrypts the new keys, and keeps their backup until it is deleted`, async () => {
    const { core, keys, submit, operations } = await aQuorumCore(kind);
    const { key, fingerprint, decrypt } = await aHolder();
    const started = contentOf(await core.post(init, { ...ONE_KEY, pgp_keys: [key], backup: true }));
    const { nonce } = started;
    const made = contentOf(await submit(update, keys, nonce));
    for (const one of [started, made])
      assert.deepEqual([one.pgp_fingerprints, one.backup], [[fingerprint], true]);
    await operations.requireKeys([await decrypt(made.keys_base64[0])]);
    const { data, body } = await core.get(backup);
    assert.deepEqual(data, {
      nonce,
      keys: { [fingerprint]: made.keys },
      keys_base64: { [fingerprint]: made.keys_base64 },
    });
    assert.equal("keys" in body, isBare);
    await core.delete(backup);
    fails(await core.get(backup), /no backed-up keys found/);
  });

  test(`${prefix} returns the new keys with a warning if their commit may have happened`, async (t) => {
    const { core, keys, submit } = await aQuorumCore(kind);
    const { nonce } = contentOf(await core.post(init, ONE_KEY));
    core.consensus.rejectNext(1, { kind: "unknown", reason: "the leader changed" });
    const tick = core.clock.tick.bind(core.clock);
    t.mock.method(core.clock, "tick", () => tick(50));
    const response = await submit(update, keys, nonce);
    assert.match(response.warnings.join(), /keep both the old and the new keys/);
    assert.equal(contentOf(response).keys.length, 1);
  });
}

for (const [kind, prefix] of [
  ["shamir", "sys/rekey"],
  ["auto", "sys/rekey-recovery-key"],
] as const)
  test(`${prefix} accepts only distinct current keys with the operation's nonce`, async () => {
    const { core, keys, submit, operations } = await aQuorumCore(kind);
    const update = `${prefix}/update`;
    fails(await submit(update, keys, ""), /no \w+ rekey in progress/);
    const { nonce } = (await core.post(`${prefix}/init`, ONE_KEY)).body;
    fails(await core.post(update, { nonce }), /'key' must be specified/);
    fails(await submit(update, keys, "other"), /incorrect nonce supplied/);
    for (const wrong of [FOREIGN_KEYS, MISMATCHED_KEYS])
      fails(await submit(update, wrong, nonce), /rekey aborted/);
    fails(await submit(update, Array(2).fill(keys[0]), nonce), /already been provided/);
    await operations.requireKeys(keys);
    await assert.rejects(operations.requireKeys(keys.slice(1)), /2 keys are needed/);
  });

test("invalid settings start no rekey", async () => {
  const { core } = await aQuorumCore("shamir");
  const start = (body: object) => core.post("sys/rekey/init", { ...ONE_KEY, ...body });
  fails(await start({ backup: true }), /without providing PGP keys/);
  fails(await start({ pgp_keys: ["AAAA", "AAAA"] }), /incorrect number of PGP keys/);
  fails(await start({ secret_threshold: 2 }), /threshold cannot be larger/);
  assert.equal((await core.get("sys/rekey/init")).body.started, false);
});

test("a Shamir seal has no recovery keys, and rotates its root key only with a rekey", async () => {
  const { core } = await aQuorumCore("shamir");
  for (const path of ["init", "verify"])
    fails(await core.get(`sys/rekey-recovery-key/${path}`), /not supported/);
  fails(await core.post("sys/rekey-recovery-key/init", { secret_shares: 0 }), /not supported/);
  fails(await core.post("sys/rotate/root"), /only be rotated with its unseal keys/);
});

test("one rekey runs at a time, and a cancellation with a nonce ends only its own", async () => {
  const { core } = await aQuorumCore("shamir");
  const path = "sys/rekey/init";
  const cancel = (body: Record<string, string>) => core.request({ method: "DELETE", path, body });
  assert.equal((await cancel({ nonce: "other" })).status, 204);
  for (const bodyOf of [(nonce: string) => ({ nonce }), () => ({ nonce: "" }), () => ({})]) {
    const starts = await Promise.all([core.post(path, ONE_KEY), core.post(path, ONE_KEY)]);
    assert.deepEqual(
      starts.map(({ status }) => status),
      [200, 400],
    );
    fails(await core.post(path), /rekey already in progress/);
    fails(await cancel({ nonce: "other" }), /another rekey is in progress/);
    await cancel(bodyOf(starts[0].body.nonce));
    assert.equal((await core.get(path)).body.started, false);
  }
});

test("with auto-unseal, sudo or the recovery keys rotate the root key, and no new keys result", async () => {
  const { core, keys, submit, operations } = await aQuorumCore("auto");
  const rootKeys = new Set<string>();
  const note = () => rootKeys.add(core.node.keys.rootKey.toHex()).size;
  note();
  assert.equal(
    (await core.post("sys/rotate/root", {}, await childOf(core, { policies: ["writer"] }))).status,
    403,
  );
  assert.deepEqual([(await core.post("sys/rotate/root")).status, note()], [204, 2]);
  const { nonce } = (await core.post("sys/rekey/init", TWO_VERIFIED)).body;
  assert.deepEqual([(await submit("sys/rekey/update", keys, nonce)).body.keys, note()], [[], 3]);
  await operations.requireKeys(keys);
});

test("the first recovery keys need sudo and the enveloped path", async () => {
  const { core, operations } = await aQuorumCore("keyless");
  for (const path of ["sys/rekey-recovery-key/init", "sys/rotate/root/init", "sys/generate-root/attempt"])
    fails(await core.post(path, ONE_KEY), /has no recovery keys/);
  const path = "sys/rotate/recovery/init";
  assert.equal((await core.post(path, ONE_KEY, await childOf(core, { policies: ["writer"] }))).status, 403);
  const { complete, n, t, keys } = (await core.post(path, ONE_KEY)).data;
  assert.deepEqual([complete, n, t], [true, 1, 1]);
  await operations.requireKeys(keys);
});

test("a seal ends every operation", async () => {
  const { core, operations } = await aQuorumCore("auto");
  const paths = ["sys/rekey/init", "sys/rekey-recovery-key/init", "sys/generate-root/attempt"];
  for (const path of paths) assert.equal((await core.post(path, ONE_KEY)).body.started, true);
  operations.forget();
  for (const path of paths) assert.equal((await core.get(path)).body.started, false);
});
