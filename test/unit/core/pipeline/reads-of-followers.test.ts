// What a node that follows may answer from its own state, and what it leaves to the leader.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AuditLog, AuditSubject } from "#core/model/audit-log.ts";
import { quotaPaths } from "#core/quotas/quota-paths.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { responded } from "#test/core-harness/test-response.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const PLAINTEXT = { plaintext: "aGVsbG8=" };
const system = {
  type: "system",
  kind: "secret",
  isBuiltIn: true,
  paths: quotaPaths(() => ({ entry: { path: "kv/" }, engine: kvEngine })),
  open: () => undefined,
} as const;

async function aFollower(audit?: AuditLog): Promise<TestCore> {
  const core = await aCore({
    engines: [kvEngine, transitEngine, system],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "kv/", type: "kv" },
      { path: "transit/", type: "transit" },
    ],
    policies: { readers: { "kv/*": ["read"] } },
    ...(audit && { audit }),
  });
  assert.equal((await core.post("kv/a", { x: 1 })).status, 204);
  assert.equal((await core.post("transit/keys/k")).status, 200);
  return core;
}

/** `undefined`: it is left to the leader. */
async function readHere(core: TestCore, request: TestRequest): Promise<number | undefined> {
  const asked = core.thread.pipeline.readAsFollower(asRequest(request, core.rootToken));
  const response = await core.node.turns.during(asked);
  return response && responded(response).status;
}

test("reads are answered, and so is work with a key that is there", async () => {
  const core = await aFollower();
  assert.equal(await readHere(core, { method: "GET", path: "kv/a" }), 200);
  assert.equal(await readHere(core, { method: "LIST", path: "kv" }), 200);
  assert.equal(await readHere(core, { method: "GET", path: "kv/none" }), 404);
  assert.equal(await readHere(core, { method: "GET", path: "auth/token/lookup-self" }), 200);
  const encryption = { method: "POST", path: "transit/encrypt/k", body: PLAINTEXT } as const;
  assert.equal(await readHere(core, encryption), 200);
});

test("what writes is left to the leader, and nothing of it is written", async () => {
  const core = await aFollower();
  const before = core.store.allKeys().length;
  assert.equal(await readHere(core, { method: "POST", path: "kv/a", body: { x: 2 } }), undefined);
  const encryption = { method: "POST", path: "transit/encrypt/new", body: PLAINTEXT } as const;
  assert.equal(await readHere(core, encryption), undefined);
  assert.deepEqual([core.store.allKeys().length, core.consensus.pending], [before, 0]);
});

test("only the leader refuses a caller, and takes a use of a token", async () => {
  const core = await aFollower();
  const get = (path: string, token: string) => readHere(core, { method: "GET", path, token });
  assert.equal(await get("kv/a", "hvs.unknown"), undefined);
  const reader = await childOf(core, { policies: ["readers"] });
  assert.equal(await get("kv/a", reader), 200);
  assert.equal(await get("transit/keys/k", reader), undefined);
  const limited = await childOf(core, { policies: ["readers"], num_uses: 2 });
  assert.equal(await get("kv/a", limited), undefined);
  assert.equal((await core.get("auth/token/lookup", core.rootToken)).status, 200);
  const uses = await core.post("auth/token/lookup", { token: limited });
  assert.equal(uses.data.num_uses, 2);
});

test("requests that a rate limit counts are all counted by the leader", async () => {
  const core = await aFollower();
  assert.equal((await core.post("sys/quotas/rate-limit/kv", { rate: 1000, path: "kv/" })).status, 204);
  assert.equal(await readHere(core, { method: "GET", path: "kv/a" }), undefined);
  assert.equal(await readHere(core, { method: "GET", path: "transit/keys/k" }), 200);
});

test("the audit log has the request before its answer; what the leader serves is only in the leader's", async () => {
  const entries: string[] = [];
  const note =
    (kind: string) =>
    ({ request }: AuditSubject): void => {
      entries.push(`${kind} ${request.path}`);
    };
  const core = await aFollower({ isEnabled: true, request: note("request"), response: note("response") });
  entries.length = 0;
  await readHere(core, { method: "GET", path: "kv/a" });
  assert.deepEqual(entries, ["request kv/a", "response kv/a"]);
  await readHere(core, { method: "GET", path: "kv/a", token: "hvs.unknown" });
  assert.equal(entries.length, 2);
});

function readStale(core: TestCore, path: string, token = core.rootToken) {
  const request = { ...asRequest({ method: "GET", path }, token), staleSeconds: 7 };
  return core.node.turns.during(core.thread.pipeline.readAsFollower(request));
}

test("stale reads count toward their rate limit on this node", async () => {
  const core = await aFollower();
  assert.equal((await core.post("sys/quotas/rate-limit/kv", { rate: 1, path: "kv/" })).status, 204);
  assert.ok(await readStale(core, "kv/a"));
  await assert.rejects(readStale(core, "kv/a"), { code: "too_many_requests" });
});

test("stale reads are audited with their age, also if the token or its policies are rejected", async () => {
  const entries: unknown[] = [];
  const core = await aFollower({
    isEnabled: true,
    request: () => {},
    response: ({ request, policies }, { error }) =>
      void entries.push([
        request.staleSeconds,
        policies.includes("readers"),
        (error as VaultError | undefined)?.code,
      ]),
  });
  const reader = await childOf(core, { policies: ["readers"] });
  entries.length = 0;
  assert.ok(await readStale(core, "kv/a", reader));
  assert.equal(await readStale(core, "transit/keys/k", reader), undefined);
  assert.equal(await readStale(core, "kv/a", "hvs.unknown"), undefined);
  assert.deepEqual(entries, [
    [7, true, undefined],
    [7, true, "permission_denied"],
    [7, false, "permission_denied"],
  ]);
});
