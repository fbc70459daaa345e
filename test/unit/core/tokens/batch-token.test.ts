import assert from "node:assert/strict";
import { test } from "node:test";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { decodeBatchToken, encodeBatchToken } from "#core/tokens/batch-token.ts";
import { concatBytes, encodeBase64Url, utf8 } from "#lib/base/bytes.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "./stage/child-of.ts";

/** As gitleaks has them. */
const SERVICE_RULE = /^hvs\.[\w-]{90,120}$/;
const BATCH_RULE = /^hvb\.[\w-]{138,300}$/;
const OVERHEAD_BYTES = 33;

/** Puts the purpose in front, and as much behind as encryption adds. */
const barrier = {
  encrypt: (purpose: string, content: Uint8Array) => concatBytes(utf8(`${purpose}:`), content),
  tryDecrypt(purpose: string, bytes: Uint8Array) {
    const head = utf8(`${purpose}:`);
    return Buffer.from(bytes.subarray(0, head.length)).equals(head) ? bytes.subarray(head.length) : undefined;
  },
};

const ACCOUNT = {
  service_account_name: "web",
  service_account_namespace: "shop",
  service_account_secret_name: "",
  service_account_uid: "3f0d7a33-5c1e-4e0c-8f3a-0123456789ab",
};
const mountAccessor = "auth_kubernetes_0123abcd";

const ENTRY: TokenEntry = {
  name: "",
  accessor: "",
  policies: ["default", "shop"],
  path: "auth/kubernetes/login",
  metadata: { ...ACCOUNT, role: "shop" },
  displayName: "kubernetes-shop-web",
  usesLeft: 0,
  createdAtMs: 1_767_323_045_000,
  creationTtlSeconds: 2_764_800,
  expiresAtMs: 1_770_087_845_000,
  lastRenewalAtMs: 0,
  explicitMaxTtlSeconds: 0,
  periodSeconds: 0,
  renewable: false,
  boundCidrs: ["10.0.0.0/8"],
  entityId: "7d2e3179-f69b-450c-7179-ac8ee8bd8ca9",
  cubbyholeId: "",
  namespace: "root",
  type: "batch",
};

test("an entry comes out of its id as it went in", () => {
  const entries: TokenEntry[] = [
    ENTRY,
    { ...ENTRY, loginAlias: { mountAccessor, metadata: {} } },
    {
      ...ENTRY,
      loginAlias: { mountAccessor, metadata: { ...ACCOUNT, role: "other" }, customMetadata: { a: "b" } },
    },
    { ...ENTRY, metadata: null, role: "ci", entityId: "", boundCidrs: [] },
    ...[0, 1, 127, 2 ** 42].map((revocationStamp) => ({ ...ENTRY, revocationStamp })),
    {
      ...ENTRY,
      metadata: {},
      parent: encodeBase64Url(new Uint8Array(32).fill(7)),
      parentAccessor: "a".repeat(24),
    },
    { ...ENTRY, metadata: { "": "", ü: "x".repeat(191), y: "x".repeat(192), __proto: "ü".repeat(3000) } },
    {
      ...ENTRY,
      policies: Array.from({ length: 300 }, (_, at) => `p${at}`),
      creationTtlSeconds: 0,
      expiresAtMs: 0,
    },
  ];
  for (const entry of entries)
    assert.deepEqual(decodeBatchToken(barrier, encodeBatchToken(barrier, entry)), entry);
});

test("the token of a pod's login fits the rules of secret scanners", () => {
  const id = encodeBatchToken(
    { encrypt: (_, content) => concatBytes(new Uint8Array(OVERHEAD_BYTES), content) },
    { ...ENTRY, loginAlias: { mountAccessor, metadata: ACCOUNT } },
  );
  assert.match(id, BATCH_RULE);
});

test("a token keeps its remaining TTL when a restore sets log time back", () => {
  const id = encodeBatchToken(barrier, ENTRY, 20_000);
  const lostMs = (rewoundMs: number) =>
    ENTRY.expiresAtMs - (decodeBatchToken(barrier, id, rewoundMs)?.expiresAtMs ?? 0);
  // A new cluster that restores the token's keys has never set its time back.
  assert.deepEqual([20_000, 80_000, 0].map(lostMs), [0, 60_000, 0]);
});

test("ids of earlier releases stay valid", () => {
  const earlier = { ...ENTRY, login: { mountAccessor: "a", mountUuid: "u", internal: {} } };
  const record = utf8(`token/batch:batch-token/1\n${JSON.stringify(earlier)}`);
  assert.deepEqual(decodeBatchToken(barrier, `hvb.${encodeBase64Url(record)}`), earlier);
});

test("secret scanners know service tokens and batch tokens, the shortest too", async () => {
  const core = await aCore({ policies: { tok: { "auth/token/create": ["update"] } } });
  const parent = await childOf(core, { policies: ["tok"] });
  assert.match(parent, SERVICE_RULE);
  assert.match(await childOf(core, { type: "batch" }, parent), BATCH_RULE);
  const { auth } = await core.post("auth/token/create-orphan", {
    type: "batch",
    policies: ["a"],
    no_default_policy: true,
  });
  assert.match(auth.client_token, BATCH_RULE);
});
