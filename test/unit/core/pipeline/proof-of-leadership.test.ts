// When a leader proves that it still is one.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CoreResponse } from "#core/model/core-response.ts";
import { serveWithProofOfLeadership } from "#core/pipeline/proof-of-leadership.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

type Serve = (request: Request, progress: RequestProgress) => Promise<CoreResponse>;
const NOTHING_WRITTEN: Serve = async () => ({}) as CoreResponse;
const COMMITTED: Serve = (request, progress) => {
  progress.record("commit");
  return NOTHING_WRITTEN(request, progress);
};

/** A node in term 5; `becomes` is what it is once it has asked the others. */
async function serve(
  operation: Operation,
  path: string,
  result: Serve | VaultError,
  becomes: { isOpen: boolean; term: number } = { isOpen: true, term: 5 },
) {
  const steps: string[] = [];
  let term = 5;
  const standing = {
    openTerm: () => term,
    readGate: async () => {
      steps.push("proved");
      term = becomes.term;
      return becomes.isOpen;
    },
  };
  const served: Serve = async (request, progress) => {
    steps.push("served");
    if (result instanceof VaultError) throw result;
    return await result(request, progress);
  };
  const outcome = await Promise.resolve(
    serveWithProofOfLeadership(standing, { operation, path } as Request, served),
  ).then(
    () => "answered",
    ({ code }) => code,
  );
  return [...steps, outcome].join(", ");
}

test("reads, logins and the system's paths wait for the proof", async () => {
  assert.equal(await serve("read", "kv/a", NOTHING_WRITTEN), "proved, served, answered");
  assert.equal(await serve("update", "sys/seal", COMMITTED), "proved, served, answered");
  assert.equal(await serve("update", "auth/userpass/login/a", COMMITTED), "proved, served, answered");
  assert.equal(await serve("list", "kv/a", NOTHING_WRITTEN, { isOpen: false, term: 5 }), "proved, no_leader");
});

test("a write that is committed is proof enough", async () => {
  assert.equal(await serve("update", "kv/a", COMMITTED), "served, answered");
  assert.equal(
    await serve("delete", "kv/a", new VaultError("outcome_unknown", "")),
    "served, outcome_unknown",
  );
  assert.equal(await serve("update", "kv/a", new VaultError("standby", "")), "served, standby");
});

test("what wrote nothing, or was refused for what was read, is proved afterwards", async () => {
  assert.equal(await serve("update", "transit/encrypt/a", NOTHING_WRITTEN), "served, proved, answered");
  const rejection = new VaultError("permission_denied", "");
  assert.equal(await serve("create", "kv/a", rejection), "served, proved, permission_denied");
  assert.equal(
    await serve("create", "kv/a", rejection, { isOpen: false, term: 5 }),
    "served, proved, no_leader",
  );
});

test("a proof of a later term says nothing of what was read in this one", async () => {
  const again = { isOpen: true, term: 7 };
  assert.equal(await serve("patch", "kv/a", NOTHING_WRITTEN, again), "served, proved, no_leader");
});

test("a committed use of a token is proof enough, so the request is not resent and charged again", async () => {
  const core = await aCore({ engines: [transitEngine], mounts: [{ path: "transit/", type: "transit" }] });
  await core.post("transit/keys/a");
  const token = (await core.post("auth/token/create", { num_uses: 1 })).auth.client_token;
  const request = asRequest(
    { method: "POST", path: "transit/encrypt/a", body: { plaintext: "YQ==" } },
    token,
  );
  const result: Serve = (_, progress) =>
    core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(request, progress)));
  assert.equal(await serve("update", request.path, result, { isOpen: false, term: 5 }), "served, answered");
});

for (const [name, path, uses, expected] of [
  ["a committed write whose audit fails is not resent", "transit/keys/a", 0, "outcome_unknown"],
  ["a rejection that consumed a token use is not resent", "transit/decrypt/a", 2, "outcome_unknown"],
  ["a rejection without an effect is resent", "transit/decrypt/a", 0, "no_leader"],
] as const)
  test(`after a failed proof, ${name}`, async () => {
    const core = await aCore({
      engines: [transitEngine],
      mounts: [{ path: "transit/", type: "transit" }],
      audit: {
        isEnabled: true,
        request: () => {},
        response: ({ request }) => {
          if (request.path === "transit/keys/a") throw new VaultError("audit_failed", "the disk is full");
        },
      },
    });
    const token = (await core.post("auth/token/create", { num_uses: uses })).auth.client_token;
    const request = asRequest({ method: "POST", path, body: {} }, token);
    const fails: Serve = (_, progress) =>
      core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(request, progress)));
    assert.equal(
      await serve("update", path, fails, { isOpen: false, term: 5 }),
      `served, proved, ${expected}`,
    );
  });

test("after a failed proof, a request that a plugin executed is not resent", async () => {
  const result: Serve = (request, progress) => {
    progress.record("external-call");
    return NOTHING_WRITTEN(request, progress);
  };
  assert.equal(
    await serve("update", "notes/a", result, { isOpen: false, term: 5 }),
    "served, proved, outcome_unknown",
  );
});

test("a node that does not lead serves no write", async () => {
  const follower = { openTerm: () => undefined, readGate: () => true };
  const write = { operation: "update", path: "kv/a" } as Request;
  await assert.rejects(async () => serveWithProofOfLeadership(follower, write, COMMITTED), {
    code: "no_leader",
  });
});
