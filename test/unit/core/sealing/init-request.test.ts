import assert from "node:assert/strict";
import { test } from "node:test";
import { type InitFields, initRequest } from "#core/sealing/init-request.ts";

const withShamir = (fields: InitFields) => initRequest(fields, { unsealsItself: false, type: "shamir" });
const withKms = (fields: InitFields) => initRequest(fields, { unsealsItself: true, type: "awskms" });
const NONE = { shares: 0, threshold: 0, pgpKeys: [], rootTokenPgpKey: "", recoveryUnseals: false };

test("each kind of seal takes its own parameters, and ignores empty ones of the other kind", () => {
  const wanted = { ...NONE, shares: 2, threshold: 2, pgpKeys: ["a", "b"] };
  const unseal = { secret_shares: 2, secret_threshold: 2, pgp_keys: ["a", "b"] };
  const recovery = { recovery_shares: 2, recovery_threshold: 2, recovery_pgp_keys: ["a", "b"] };
  assert.deepEqual(withShamir({ ...unseal, recovery_shares: 0, recovery_pgp_keys: [] }), wanted);
  assert.deepEqual(withKms({ ...recovery, recovery_unseals: true, root_token_pgp_key: "c", pgp_keys: [] }), {
    ...wanted,
    recoveryUnseals: true,
    rootTokenPgpKey: "c",
  });
  assert.throws(
    () => withKms(unseal),
    /secret_shares,secret_threshold,pgp_keys not applicable to seal type awskms/,
  );
  assert.throws(() => withShamir({ ...unseal, recovery_unseals: true }), /recovery_unseals not applicable/);
});

test("only auto-unseal works without keys", () => {
  assert.deepEqual(withKms({}), NONE);
  assert.throws(() => withShamir({}), /shares must be at least one/);
  assert.throws(() => withKms({ recovery_unseals: true }), /requires recovery keys/);
});

test("counts are accepted up to their limits", () => {
  for (const count of [1, 255])
    assert.equal(withShamir({ secret_shares: count, secret_threshold: count }).threshold, count);
  for (const [shares, threshold, problem] of [
    [0, 1, /shares must be at least one/],
    [1, 0, /threshold must be at least one/],
    [2, 1, /greater than one for multiple shares/],
    [256, 2, /shares must be less than 256/],
    [255, 256, /threshold must be less than 256/],
    [2, 3, /cannot be larger than shares/],
  ] as const)
    assert.throws(() => withKms({ recovery_shares: shares, recovery_threshold: threshold }), problem);
});

test("PGP keys are given for all shares or none", () => {
  assert.throws(
    () => withShamir({ secret_shares: 2, secret_threshold: 2, pgp_keys: ["a"] }),
    /count mismatch/,
  );
});
