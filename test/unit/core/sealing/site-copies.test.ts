// How the leader stores the sites' copies of the root key, and which of them snapshots and retirements use.
import assert from "node:assert/strict";
import { test } from "node:test";
import { replacedKeysPath, type SealProbe } from "#core/sealing/replaced-keys.ts";
import { ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import {
  rootKeyForSites,
  SITE_ROOT_KEY,
  SITE_ROOT_KEYS,
  siteRootKeyBody,
  siteRootKeyPath,
} from "#core/sealing/site-root-key.ts";
import { asReplaced } from "#seals/replaced-copies.ts";
import { copiesIn, encodeCopies, type SealedCopy } from "#seals/sealed-copies.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { transact } from "../tokens/stage/token-state.ts";
import { aSealedCluster } from "./stage/sealed-cluster.ts";

const [COPY] = copiesIn((await aSealedCluster("auto")).stored(ROOT_KEY_KEY).value) as [SealedCopy];
const named = (...names: string[]) => names.map((name) => ({ ...COPY, name }));
const replaced = (seal: string, atMs: number) => asReplaced(COPY, { seal, atMs });
const ZURICH = `${SITE_ROOT_KEYS}zurich`;
const REPLACED_KEYS = "sys/seal-replaced-keys";

async function aLeader(probe: SealProbe = async () => undefined) {
  const store = { get: (key) => core.store.get(key), keys: (range) => core.store.keys(range) } as KvReader;
  const core = await aSystem([siteRootKeyPath(store), replacedKeysPath(store, probe)]);
  const put = (key: string, copies: readonly SealedCopy[]) =>
    transact(core, (transaction) => transaction.putPlain(key, encodeCopies(copies)));
  await put(ROOT_KEY_KEY, named("main", "spare"));
  const version = () => core.store.get(ROOT_KEY_KEY)?.version ?? 0;
  const body = siteRootKeyBody({ site: "zurich", copy: encodeCopies(named("a", "b")), version: version() });
  const send = (changes: object = {}) =>
    core.request({
      method: "POST",
      path: `sys/${SITE_ROOT_KEY}`,
      body: { ...body, ...changes },
      token: null,
      isFromNode: true,
    });
  const namesAt = (key: string) =>
    copiesIn(core.store.get(key)?.value ?? new Uint8Array(0)).map(({ name }) => name);
  return { core, put, body, send, namesAt, version };
}

test("only a cluster member stores a site's copy", async () => {
  const { core, body, send, namesAt } = await aLeader();
  assert.equal((await core.post(`sys/${SITE_ROOT_KEY}`, body)).status, 403);
  assert.deepEqual([(await send()).status, namesAt(ZURICH)], [200, ["a", "b"]]);
});

test("a malformed or oversized copy is rejected", async () => {
  const { send, namesAt } = await aLeader();
  const oversized = encodeCopies(
    Array(2).fill({ ...COPY, name: "a", blob: Buffer.concat([COPY.blob, Buffer.alloc(40_000)]) }),
  );
  for (const change of [{ site: "" }, { copy: "!" }, { copy: "AAAA" }, { copy: oversized.toBase64() }])
    assert.match((await send(change)).errors.join(), /expected a site and its wrapped root key/);
  assert.deepEqual(namesAt(ZURICH), []);
});

test("a copy is rejected if the root key changes before its commit", async () => {
  const { core, put, send, namesAt } = await aLeader();
  core.consensus.hold();
  const changing = put(ROOT_KEY_KEY, named("next", "spare"));
  await core.until(() => core.consensus.pending === 1, "the change");
  const sending = send();
  await core.until(() => core.consensus.pending + core.consensus.parked === 2, "the copy");
  core.consensus.release();
  await changing;
  assert.match((await sending).errors.join(), /changed in the meantime/);
  assert.deepEqual(namesAt(ZURICH), []);
});

test("a snapshot gets the copies of the named sites that are newer than the cluster's", async () => {
  const versions = new Map([
    [ROOT_KEY_KEY, 5],
    ...[4, 5, 6, 7].map((at) => [SITE_ROOT_KEYS + at, at] as const),
  ]);
  const read = async (key: string) => {
    const version = versions.get(key);
    return version === undefined
      ? undefined
      : { version, value: encodeCopies(named(`a${version}`, `b${version}`)) };
  };
  const blob = await rootKeyForSites(read, [undefined, "4", "5", "6", "6", "8"]);
  assert.deepEqual(
    copiesIn(blob ?? assert.fail()).map(({ name }) => name),
    ["a6", "b6", "a5", "b5"],
  );
  assert.equal(await rootKeyForSites(read, ["4"]), undefined);
  versions.delete(ROOT_KEY_KEY);
  assert.equal(await rootKeyForSites(read, ["6"]), undefined);
});

test("each seal's latest replacement is listed, and a retirement removes all of them", async () => {
  const { core, put, namesAt, version } = await aLeader();
  await put(ROOT_KEY_KEY, [...named("a", "b"), replaced("a", 3000), replaced("b", 2000)]);
  await put(ZURICH, [...named("c", "d"), replaced("a", 1000)]);
  assert.deepEqual((await core.get(REPLACED_KEYS)).data.seals, [
    { name: "b", replaced_time: "1970-01-01T00:00:02Z" },
    { name: "a", replaced_time: "1970-01-01T00:00:03Z" },
  ]);
  await core.delete(REPLACED_KEYS);
  assert.deepEqual([...namesAt(ROOT_KEY_KEY), ...namesAt(ZURICH)], ["a", "b", "c", "d"]);
  const retired = version();
  assert.deepEqual([(await core.delete(REPLACED_KEYS)).status, version()], [204, retired]);
});

test("a replaced key is not retired while no other copy decrypts", async () => {
  const { core, put, namesAt } = await aLeader(async () => "wrong key");
  await put(ROOT_KEY_KEY, [...named("a"), replaced("a", 1000)]);
  assert.match((await core.delete(REPLACED_KEYS)).errors.join(), /not retired: .*\(wrong key\)/);
  assert.equal(namesAt(ROOT_KEY_KEY).length, 2);
});
