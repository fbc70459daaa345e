import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { aHolder } from "../stage/key-holder.ts";
import { aQuorumCore, GENERATED_TOKEN } from "../stage/quorum-core.ts";
import { FOREIGN_KEYS } from "../stage/sealed-cluster.ts";

const [ATTEMPT, UPDATE] = ["sys/generate-root/attempt", "sys/generate-root/update"];
const OTP = "a".repeat(28);
const fails = ({ errors }: TestResponse, reason: RegExp) => assert.match(errors.join(), reason);

for (const [kind, prefix] of [
  ["shamir", "sys/generate-root"],
  ["auto", "sys/generate-root-token"],
] as const)
  test(`${prefix} issues one token for a quorum, which the one-time password decodes`, async () => {
    const { core, keys, submit, issued } = await aQuorumCore(kind);
    const isBare = kind === "shamir";
    const contentOf = (response: TestResponse) => (isBare ? response.body : response.data);
    const idle = {
      ...{ started: false, progress: 0, required: 2, complete: false, otp: "", otp_length: 28 },
      ...(isBare && { nonce: "", pgp_fingerprint: "", encoded_token: "", encoded_root_token: "" }),
    };
    assert.deepEqual(contentOf(await core.get(`${prefix}/attempt`)), idle);
    const { nonce, otp } = contentOf(await core.post(`${prefix}/attempt`));
    assert.deepEqual(contentOf(await core.get(`${prefix}/attempt`)), {
      ...idle,
      started: true,
      nonce,
      pgp_fingerprint: "",
    });
    const stepOf = (progress: number, encoded: string) => ({
      ...{ started: true, progress, required: 2, nonce, pgp_fingerprint: "" },
      ...{ complete: progress === 2, encoded_token: encoded },
      ...(isBare && { encoded_root_token: encoded, otp: "", otp_length: 0 }),
    });
    assert.deepEqual(contentOf(await submit(`${prefix}/update`, keys.slice(1), nonce)), stepOf(1, ""));
    const last = contentOf(await submit(`${prefix}/update`, keys.slice(0, 1), nonce));
    assert.deepEqual(last, stepOf(2, last.encoded_token));
    for (const encoded_token of [last.encoded_token, `${last.encoded_token}==`])
      assert.equal(
        (await core.post("sys/decode-token", { encoded_token, otp }, null)).data.token,
        GENERATED_TOKEN,
      );
    fails(await submit(`${prefix}/update`, keys, nonce), /no root generation in progress/);
    assert.equal(issued.length, 1);
  });

test("wrong keys, a wrong nonce and a canceled attempt issue no token", async () => {
  const { core, keys, submit, issued } = await aQuorumCore("shamir");
  const { nonce } = (await core.post(ATTEMPT)).body;
  fails(await submit(UPDATE, FOREIGN_KEYS, nonce), /root generation aborted/);
  fails(await submit(UPDATE, keys, "other"), /incorrect nonce/);
  await core.delete(ATTEMPT);
  fails(await submit(UPDATE, keys, nonce), /no root generation in progress/);
  assert.deepEqual(issued, []);
});

test("one attempt runs at a time", async () => {
  const { core } = await aQuorumCore("shamir");
  const starts = await Promise.all([core.post(ATTEMPT), core.post(ATTEMPT)]);
  assert.deepEqual(
    starts.map(({ status }) => status),
    [200, 400],
  );
  fails(await core.post(ATTEMPT, { otp: "short" }), /already in progress/);
});

test("an operator's own one-time password is used, and not repeated", async () => {
  const { core, keys, submit } = await aQuorumCore("shamir");
  fails(await core.post(ATTEMPT, { otp: "short" }), /incorrect length/);
  fails(await core.post(ATTEMPT, { otp: OTP, pgp_key: "AAAA" }), /cannot be given together/);
  const { nonce, otp } = (await core.post(ATTEMPT, { otp: OTP })).body;
  const { encoded_token } = (await submit(UPDATE, keys, nonce)).body;
  const { token } = (await core.post("sys/decode-token", { encoded_token, otp: OTP })).data;
  assert.deepEqual([otp, token], ["", GENERATED_TOKEN]);
});

test("a token for a PGP key is encrypted with it", async () => {
  const { core, keys, submit } = await aQuorumCore("shamir");
  const { key, fingerprint, decrypt } = await aHolder();
  const { nonce, otp, pgp_fingerprint } = (await core.post(ATTEMPT, { pgp_key: key })).body;
  assert.deepEqual([otp, pgp_fingerprint], ["", fingerprint]);
  assert.equal(await decrypt((await submit(UPDATE, keys, nonce)).body.encoded_token), GENERATED_TOKEN);
});

test("a token that does not decode is rejected with the reason", async () => {
  const { core } = await aQuorumCore("shamir");
  for (const [encoded_token, otp, reason] of [
    ["", "a", /is empty/],
    ["AA", "", /is empty/],
    ["!!", "a", /illegal base64/],
    ["AAA", "a", /2 != 1/],
    ["/w", "a", /wrong one-time password/],
  ] as const)
    fails(await core.post("sys/decode-token", { encoded_token, otp }), reason);
});
