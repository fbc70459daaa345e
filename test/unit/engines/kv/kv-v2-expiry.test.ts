import assert from "node:assert/strict";
import { test } from "node:test";
import { SecretExpiryFigures } from "#apps/server/observability/metrics/secret-expiry.ts";
import { secretNamesPath } from "#core/mounts/secret-names-path.ts";
import { decodeEvents } from "#core/state/event-record.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { MAX_KEY_BYTES, type Write } from "#storage/kv-store.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { at, patch, records, tokenWith, withKv } from "./kv-stage.ts";

const DAY = 86_400;

async function expiring(core: TestCore, path: string, expires_at: string): Promise<void> {
  await core.post(`secret/data/${path}`, { data: { a: "1" } });
  assert.equal((await core.post(`secret/metadata/${path}`, { custom_metadata: { expires_at } })).status, 204);
}

/** The gauge's value as a time. */
async function next(core: TestCore): Promise<string | undefined> {
  const figures = new SecretExpiryFigures({
    ...core.thread,
    store: core.store,
    logTimeMs: () => core.clock.logTimeMs(),
    wallMs: () => core.clock.wallMs(),
    monotonicMs: () => core.clock.monotonicMs(),
    logger: core.logger,
    maxSeries: 500,
  });
  await figures.refresh();
  const [gauge] = figures.gauges;
  if (gauge) assert.deepEqual(gauge.labels, { mount_point: "secret/" });
  return gauge && new Date(gauge.value * 1000).toISOString().replace(".000", "");
}

const entries = (core: TestCore): string[] => [...records(core).keys()].filter((key) => key.includes("/x/"));

function noticesOf(core: TestCore): string[] {
  const notices: string[] = [];
  core.consensus.intercept(({ events }) => {
    for (const { type, dataPath, metadata } of events ? decodeEvents(events) : [])
      if (type.startsWith("kv-v2/expir")) notices.push(`${type} ${dataPath} ${metadata.expires_at}`);
    return undefined;
  });
  return notices;
}

async function aRound(core: TestCore, seconds = 61): Promise<void> {
  core.clock.advanceSeconds(seconds);
  await core.node.turns.during(core.clock.pause(500));
}

/** Runs `change` as a release without the index would. */
async function withoutIndex(core: TestCore, change: () => Promise<unknown>): Promise<void> {
  const stop = core.consensus.intercept(({ writes }) => {
    const all = writes as Write[];
    all.splice(0, all.length, ...all.filter(({ key }) => !key.includes("/x/")));
    return undefined;
  });
  await change();
  stop();
}

test("the gauge shows the earliest time, and follows changes of the metadata", async () => {
  const core = await withKv();
  await expiring(core, "a", at(9 * DAY));
  await expiring(core, "folder/b", at(5 * DAY));
  assert.equal(await next(core), at(5 * DAY));
  await patch(core, "secret/metadata/folder/b", { custom_metadata: { expires_at: at(20 * DAY) } });
  assert.equal(await next(core), at(9 * DAY));
  await core.delete("secret/metadata/a");
  assert.equal(await next(core), at(20 * DAY));
  await patch(core, "secret/metadata/folder/b", { custom_metadata: { expires_at: null } });
  assert.deepEqual([await next(core), entries(core)], [undefined, []]);
});

test("a secret has no notices while its current version is deleted", async () => {
  const core = await withKv();
  await expiring(core, "a", at(DAY));
  await core.delete("secret/data/a");
  assert.deepEqual([await next(core), entries(core)], [undefined, []]);
  await core.post("secret/undelete/a", { versions: [1] });
  assert.equal(await next(core), at(DAY));
  await core.post("secret/destroy/a", { versions: [1] });
  assert.equal(await next(core), undefined);
  await core.post("secret/data/a", { data: { a: "2" } });
  assert.equal(await next(core), at(DAY));
});

for (const [given, expected] of [
  ["2031-03-01", "2031-03-01T23:59:59Z"],
  ["2031-03-01T12:00:00.5+02:00", "2031-03-01T10:00:00Z"],
  ["0001-01-01T00:00:00Z", "1970-01-01T00:00:00Z"],
  ["9999-12-31", "9999-12-31T23:59:59Z"],
] as const)
  test(`expires_at ${given} means ${expected}, and the secret stays readable`, async () => {
    const core = await withKv();
    await expiring(core, "a", given);
    assert.equal(await next(core), expected);
    assert.equal((await core.get("secret/data/a")).status, 200);
  });

test("a secret with the longest path can have expires_at", async () => {
  const core = await withKv();
  let path = "a".repeat(MAX_KEY_BYTES);
  while ((await core.post(`secret/data/${path}`, { data: {} })).status !== 200) path = path.slice(1);
  await expiring(core, path, at(DAY));
  assert.equal(await next(core), at(DAY));
});

test("a value that is not a time is stored with a warning", async () => {
  const core = await withKv();
  for (const expires_at of ["never", "2031-02-30", "2031-03-01T12:00:00", "1900000000"]) {
    const { status, warnings } = await core.post("secret/metadata/a", { custom_metadata: { expires_at } });
    assert.equal(status, 200);
    assert.match(String(warnings), /^expires_at is not a time/);
    assert.deepEqual((await core.get("secret/metadata/a")).data.custom_metadata, { expires_at });
  }
  assert.equal(await next(core), undefined);
});

test("each event is sent once, whatever else changes and whichever node leads", async () => {
  const core = await withKv();
  await expiring(core, "a", at(40 * DAY));
  await expiring(core, "old", at(-DAY));
  const notices = noticesOf(core);
  core.startLeaderTasks();
  await aRound(core);
  assert.deepEqual(notices.splice(0), [`kv-v2/expired secret/metadata/old ${at(-DAY)}`]);
  await aRound(core, 10 * DAY);
  assert.deepEqual(notices.splice(0), [`kv-v2/expiring secret/metadata/a ${at(40 * DAY)}`]);
  await core.post("secret/data/a", { data: { a: "2" } });
  await patch(core, "secret/metadata/a", { custom_metadata: { owner: "web" } });
  await core.stopLeaderTasks();
  core.startLeaderTasks();
  await aRound(core, 30 * DAY);
  await aRound(core);
  assert.deepEqual(notices, [`kv-v2/expired secret/metadata/a ${at(40 * DAY)}`]);
  await core.stopLeaderTasks();
});

test("a new leader repairs what a release without the index wrote", async () => {
  const core = await withKv();
  await expiring(core, "changed", at(DAY));
  await expiring(core, "deleted", at(-DAY));
  core.startLeaderTasks();
  await aRound(core);
  await core.stopLeaderTasks();
  await withoutIndex(core, async () => {
    for (let number = 0; number < 300; number++)
      await expiring(core, `new/${number}`, at((400 - number) * DAY));
    await expiring(core, "changed", at(500 * DAY));
    await core.delete("secret/metadata/deleted");
  });
  assert.equal(await next(core), undefined, "stale entries are ignored");
  const notices = noticesOf(core);
  core.startLeaderTasks();
  await aRound(core);
  assert.deepEqual([await next(core), entries(core).length, notices], [at(101 * DAY), 301, []]);
  await core.stopLeaderTasks();
});

test("the list of expiring secrets shows only those that the caller may list and read", async () => {
  const paths: AnyPath<unknown>[] = [];
  const core = await withKv({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }, kvEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "plain/", type: "kv" },
      { path: "secret/", type: "kv", options: { version: "2" } },
    ],
    policyTexts: {
      narrow: `path "secret/metadata/app/*" { capabilities = ["list", "read"] }
        path "secret/metadata/app/denied" { capabilities = ["deny"] }
        path "secret/metadata/listed/*" { capabilities = ["list"] }
        path "secret/metadata/unlisted/a" { capabilities = ["read"] }`,
    },
  });
  paths.push(secretNamesPath(core.thread.mounts, core.thread.barrier));
  await core.post("plain/a", { expires_at: at(DAY) });
  await core.post("secret/data/app/undated", { data: { a: "1" } });
  for (const [day, path] of ["app/z", "app/denied", "listed/a", "unlisted/a", "app/b"].entries())
    await expiring(core, path, at(day * DAY));
  const token = await tokenWith(core, "narrow");
  const page = async (after = "") => {
    const query = { expiring: "true", limit: "1", after };
    return (await core.request({ method: "GET", path: "sys/internal/ui/secrets", query, token })).data;
  };
  const first = await page();
  const custom_metadata = { "app/z": { expires_at: at(0) } };
  assert.deepEqual(first.mounts, { "secret/": { keys: ["app/z"], custom_metadata } });
  const second = await page(first.next);
  assert.deepEqual([second.mounts["secret/"].keys, second.next], [["app/b"], undefined]);
});

test("notices for secrets with long names are sent in steps that fit a log entry", async () => {
  const core = await withKv();
  const notices = noticesOf(core);
  let most = 0;
  core.consensus.intercept(({ events }) => {
    most = Math.max(most, events?.length ?? 0);
    return undefined;
  });
  for (let at = 0; at < 40; at++) await expiring(core, `${at}${"a".repeat(20_000)}`, "2001-01-01");
  core.startLeaderTasks();
  await core.until(() => notices.length === 40, "all notices are sent");
  await core.stopLeaderTasks();
  assert.ok(most < 256 * 1024, `${most} bytes of events`);
});
