import assert from "node:assert/strict";
import { test } from "node:test";
import type { Initialization } from "#core/sealing/initialize.ts";
import type { NodeFacts, NodePort } from "#core/sealing/node-port.ts";
import { sealPaths } from "#core/sealing/seal-paths.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const CONFIG = { type: "shamir", shares: 5, threshold: 3, initialisedAtMs: 0 };
const FACTS = {
  vaultVersion: "1.2.3",
  cofferVersion: "0.1.2",
  buildDate: "today",
  storageType: "raft",
  sealType: "shamir",
  unsealsItself: false,
  initializesItself: false,
} as NodeFacts;
const WITH_KMS = { facts: { ...FACTS, sealType: "awskms", unsealsItself: true } };
const SELF_INITIALIZING = {
  facts: { ...FACTS, initializesItself: true },
  requestSelfInit: async () => false,
};
const UNSEALED = { isSealed: () => false, sealConfig: () => CONFIG, cluster: () => ({ name: "c", id: "i" }) };

/** A node that is not initialized, unless `state` says otherwise. */
async function aNode(state: Partial<NodePort> = {}) {
  const calls: string[] = [];
  const record = async (...words: string[]) => void calls.push(words.join(" "));
  const node: Partial<NodePort> = {
    facts: FACTS,
    isSealed: () => true,
    sealConfig: () => undefined,
    cluster: () => undefined,
    isSelfInitPending: () => false,
    removedFromCluster: () => false,
    progress: async () => ({ entered: 2, nonce: "n", isMigrating: true }),
    prepareInit: async ({ shares }) => {
      const texts = { hex: Array(shares).fill("00"), base64: Array(shares).fill("AA==") };
      return { checks: [], writes: [], rootToken: "root", shares: texts } satisfies Initialization;
    },
    commitInit: () => record("init"),
    submitKey: record,
    resetUnseal: () => record("reset"),
    seal: () => record("seal"),
    ...state,
  };
  const core = await aSystem(sealPaths(node as NodePort), {
    policies: { writer: { "sys/seal": ["update"] } },
  });
  const status = async () => (await core.get("sys/seal-status", null)).body;
  return { core, calls, status };
}

test("initialization stores the keys, and returns them under the names of the seal's kind", async () => {
  const none = { keys: [], keys_base64: [], root_token: "root" };
  for (const [state, body, expected] of [
    [{}, { secret_shares: 1, secret_threshold: 1 }, { ...none, keys: ["00"], keys_base64: ["AA=="] }],
    [
      WITH_KMS,
      { recovery_shares: 1, recovery_threshold: 1 },
      { ...none, recovery_keys: ["00"], recovery_keys_base64: ["AA=="] },
    ],
    [WITH_KMS, {}, none],
  ] as const) {
    const { core, calls } = await aNode(state);
    assert.deepEqual((await core.post("sys/init", body, null)).body, expected);
    assert.deepEqual(calls, ["init"]);
  }
});

test("a node that is initialized, or initializes itself, rejects an initialization", async () => {
  for (const [state, reason] of [
    [UNSEALED, /already initialized/],
    [SELF_INITIALIZING, /configured for self-initialization/],
    [{ isSelfInitPending: () => true }, /self-initialization/],
  ] as const) {
    const { core, calls } = await aNode(state);
    const { errors } = await core.post("sys/init", { secret_shares: 1, secret_threshold: 1 }, null);
    assert.match(errors.join(), reason);
    assert.deepEqual(calls, []);
  }
});

test("an unseal request passes on its key and purpose, and a reset takes precedence", async () => {
  const { core, calls } = await aNode();
  for (const options of [{}, { migrate: true }, { recovery: true }, { reset: true }])
    assert.equal((await core.post("sys/unseal", { Key: "k", ...options }, null)).body.progress, 2);
  assert.deepEqual(calls, ["k unseal", "k migrate", "k recover", "reset"]);
  assert.match((await core.post("sys/unseal", {}, null)).errors.join(), /'key' must be specified/);
});

test("sealing needs sudo", async () => {
  const { core, calls } = await aNode(UNSEALED);
  for (const token of [null, await childOf(core, { policies: ["writer"] })])
    assert.equal((await core.post("sys/seal", {}, token)).status, 403);
  assert.deepEqual([(await core.post("sys/seal")).status, calls], [204, ["seal"]]);
});

test("the seal status describes the node, and shows progress only while it is sealed", async () => {
  const common = {
    version: "1.2.3",
    coffer_version: "0.1.2",
    build_date: "today",
    storage_type: "raft",
    removed_from_cluster: false,
  };
  assert.deepEqual(await (await aNode(UNSEALED)).status(), {
    ...common,
    ...{ type: "shamir", initialized: true, sealed: false, t: 3, n: 5, recovery_seal: false },
    ...{ progress: 0, nonce: "", migration: false, cluster_name: "c", cluster_id: "i" },
  });
  assert.deepEqual(await (await aNode(WITH_KMS)).status(), {
    ...common,
    ...{ type: "awskms", initialized: false, sealed: true, t: 0, n: 0 },
    ...{ recovery_seal: true, recovery_seal_type: "shamir", progress: 2, nonce: "n", migration: true },
  });
});

test("a node reports itself as sealed, with a warning, until its self-initialization is complete", async () => {
  for (const [state, expected] of [
    [{}, [false, true, 1]],
    [{ ...UNSEALED, isSelfInitPending: () => true }, [false, true, 1]],
    [UNSEALED, [true, false, undefined]],
  ] as const) {
    const { initialized, sealed, warnings } = await (
      await aNode({ ...SELF_INITIALIZING, ...state })
    ).status();
    assert.deepEqual([initialized, sealed, warnings?.length], expected);
  }
});
