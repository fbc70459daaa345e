// Work that waits in a queue behind its handler is authorized when it starts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const input = btoa("message");

interface Scenario {
  readonly meanwhile: (core: TestCore, token: string) => unknown;
  readonly body?: object;
  readonly token?: object;
}

/** @returns the response to a signature that waited for the slot of key operations */
async function queuedSignature({ meanwhile, body = { input }, token: settings }: Scenario) {
  const core = await aCore({
    engines: [transitEngine],
    mounts: [{ path: "transit/", type: "transit" }],
    policyTexts: { signer: 'path "transit/sign/*" { capabilities = ["update"] }' },
  });
  await core.post("transit/keys/k", { type: "ecdsa-p384" });
  const { auth } = await core.post("auth/token/create", { policies: ["signer"], ttl: "1h", ...settings });
  const slot = Promise.withResolvers<void>();
  const other = ownKeyWork.use(() => slot.promise);
  const signing = core.post("transit/sign/k", { ...body }, auth.client_token);
  try {
    // A commit lets the request reach the queue.
    await core.post("auth/token/create");
    await meanwhile(core, auth.client_token);
  } finally {
    slot.resolve();
  }
  await other;
  return await signing;
}

const revoke: Scenario["meanwhile"] = (core, token) => core.post("auth/token/revoke", { token });

function narrowPolicy({ node, thread }: TestCore): Promise<unknown> {
  const text = 'path "transit/verify/*" { capabilities = ["update"] }';
  const policy = { name: "signer", text, version: 2, casRequired: false, modifiedAtMs: 0 };
  return node.turns.during(thread.transactor.run((transaction) => writePolicy(transaction, "root", policy)));
}

const DENIED: Record<string, Scenario> = {
  "its token is revoked": { meanwhile: revoke },
  "its token expires": { meanwhile: (core) => core.clock.advanceSeconds(3601) },
  "its policy is changed": { meanwhile: narrowPolicy },
  "the token of its batch is revoked": { meanwhile: revoke, body: { batch_input: [{ input }, { input }] } },
};

for (const [what, scenario] of Object.entries(DENIED)) {
  test(`a waiting signature is denied after ${what}`, async () => {
    const { status, body } = await queuedSignature(scenario);
    assert.equal(status, 403, JSON.stringify(body));
  });
}

for (const [what, token] of Object.entries({
  "a service token": {},
  "a batch token": { type: "batch" },
  "the last use of a token": { num_uses: 1 },
})) {
  test(`a waiting signature is returned for ${what}`, async () => {
    const { data, errors } = await queuedSignature({ meanwhile: () => {}, token });
    assert.match(data?.signature ?? errors.join(), /^vault:v1:/);
  });
}
