import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import { test } from "node:test";
import { ChangeWatch } from "#apps/agent/secrets/change-watch.ts";
import { compileFilter } from "#core/events/filter/event-filter.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

test("a sealed server is asked for events less and less often", async () => {
  const askedAtMs: number[] = [];
  await using vault = await FakeVault.start(() => {
    askedAtMs.push(performance.now());
    return { status: 503, json: { errors: ["Vault is sealed"] } };
  });
  using client = new VaultClient({ address: vault.address, retries: 0 });
  using watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: () => undefined,
    onDenied: () => undefined,
  });
  await watch.use(client);
  const [, second = 0, third = 0] = await until("three questions", () =>
    askedAtMs.length >= 3 ? askedAtMs : undefined,
  );
  // The first wait is 250 ms; the second one is twice as long, less a quarter at most.
  assert.ok(third - second > 350, `${third - second} ms`);
});

test("a release of settings concerns all that read settings of that engine, also by inheritance", async () => {
  const event = {
    data: {
      event_type: "config/release",
      event: { metadata: { data_path: "config/data/platform/default/database" } },
      plugin_info: { mount_path: "config/" },
    },
  };
  await using vault = await FakeVault.start(({ url }, response) => {
    if (!url.startsWith("/v1/sys/events/subscribe/*?")) return { status: 403, json: { errors: [] } };
    if (url.includes("cursor=2")) return void response;
    const isFirst = url.includes("wait=0");
    return { json: { data: { cursor: isFirst ? "1" : "2", events: isFirst ? [] : [event] } } };
  });
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const changes: ((dependency: VaultDependency) => boolean)[] = [];
  using watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: (concerns) => changes.push(concerns),
    onDenied: () => undefined,
  });
  await watch.use(client);
  const [, concerns] = await until("the change", () => (changes.length >= 2 ? changes : undefined));
  const isConcerned = (path: string) => concerns?.({ kind: "read", path } as VaultDependency);
  assert.equal(isConcerned("config/data/shop/default/database"), true);
  assert.equal(isConcerned("secret/data/shop"), false);
});

test("a password that an engine has rotated is a change, and an account that it made is none", async () => {
  await using vault = await FakeVault.start(({ url }, response) =>
    url.includes("wait=0") ? { json: { data: { cursor: "1", events: [] } } } : void response,
  );
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const nothing = () => undefined;
  using watch = new ChangeWatch({ logger: recordingLogger(), onChanged: nothing, onDenied: nothing });
  await watch.use(client);
  const query = new URL(vault.requests[0]?.url ?? "", vault.address).searchParams;
  const { selects: isWanted } = await compileFilter(query.get("filter") ?? "");
  const types = [
    "kv-v2/data-write",
    "config/release",
    "database/rotate",
    "ldap/rotate",
    "database/creds-create",
  ];
  assert.deepEqual(
    types.filter((type) => isWanted(() => type)),
    types.slice(0, 4),
  );
});

test("a server that refuses one question, as above a rate limit, is soon asked for events again", async () => {
  const statuses = [200, 429, 400, 200];
  const asked: string[] = [];
  await using vault = await FakeVault.start(({ url }, response) => {
    asked.push(url);
    const status = statuses[asked.length - 1];
    if (status === undefined) return void response;
    return status === 200
      ? { json: { data: { cursor: String(asked.length), events: [] } } }
      : { status, json: { errors: ["refused"] } };
  });
  using client = new VaultClient({ address: vault.address, retries: 0 });
  using watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: () => undefined,
    onDenied: () => undefined,
  });
  await watch.use(client);
  await until("the next questions", () => asked.length > statuses.length || undefined);
});

test("a node that vanished while it was asked for events is given up after half a minute", async (t) => {
  const silent = Promise.withResolvers<void>();
  let asked = 0;
  await using vault = await FakeVault.start((_request, response) => {
    if (++asked === 1) return { json: { data: { cursor: "1", events: [] } } };
    silent.resolve();
    return void response;
  });
  using client = new VaultClient({ address: vault.address, retries: 0 });
  using watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: () => undefined,
    onDenied: () => undefined,
  });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  await watch.use(client);
  await silent.promise;
  t.mock.timers.tick(30_000);
  t.mock.timers.reset();
  await until("the next question", () => asked === 3 || undefined);
});

test("the first poll with a new token does not wait for events", async () => {
  await using vault = await FakeVault.start(({ url }, response) =>
    url.includes("wait=0") ? { json: { data: { cursor: "1", events: [] } } } : void response,
  );
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const nothing = () => undefined;
  using watch = new ChangeWatch({ logger: recordingLogger(), onChanged: nothing, onDenied: nothing });
  await watch.use(client);
  await watch.use(client);
  assert.ok(vault.requests.some(({ url }) => url.includes("wait=0&cursor=1")));
});

test("the deletion of a secret's data refreshes the list of its folder", async () => {
  const event = {
    data: {
      event_type: "kv-v2/data-delete",
      event: { metadata: { data_path: "secret/data/app/db" } },
      plugin_info: { mount_path: "secret/" },
    },
  };
  await using vault = await FakeVault.start(({ url }, response) =>
    url.includes("wait=0") ? { json: { data: { cursor: "1", events: [event] } } } : void response,
  );
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const changes: ((dependency: VaultDependency) => boolean)[] = [];
  using watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: (isAffected) => changes.push(isAffected),
    onDenied: () => undefined,
  });
  await watch.use(client);
  const isAffected = await until("the event", () => changes[1]);
  assert.ok(isAffected({ kind: "list", path: "secret/app" } as VaultDependency));
});

test("a subscription continues after a load balancer's 404 responses", async () => {
  let polls = 0;
  await using vault = await FakeVault.start(() => {
    if (++polls === 1) return { json: { data: { cursor: "1", events: [] } } };
    return { status: 404, text: "404 page not found" };
  });
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const nothing = () => undefined;
  using watch = new ChangeWatch({ logger: recordingLogger(), onChanged: nothing, onDenied: nothing });
  await watch.use(client);
  const { url } = await until("the fifth poll", () => vault.requests[4], 10_000);
  assert.match(url, /cursor=1/);
});

test("a subscription that keeps failing is logged", async () => {
  await using vault = await FakeVault.start((_, response) => void response.destroy());
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const warning = Promise.withResolvers<string>();
  const logger = Object.assign(recordingLogger(), { warn: warning.resolve });
  using watch = new ChangeWatch({ logger, onChanged: () => undefined, onDenied: () => undefined });
  await watch.use(client);
  assert.match(await warning.promise, /cannot watch for changed secrets/);
});

/** A watch whose server offers streams, and leaves streams and long polls to the test. */
async function streamingWatch() {
  const seen = { changes: 0, denials: 0 };
  const waiting: ServerResponse[] = [];
  const vault = await FakeVault.start(({ url }, response) =>
    url.includes("cursor=&")
      ? { json: { data: { cursor: "1", events: [], streaming: true } } }
      : void waiting.push(response),
  );
  const client = new VaultClient({ address: vault.address, retries: 0 });
  const watch = new ChangeWatch({
    logger: recordingLogger(),
    onChanged: () => seen.changes++,
    onDenied: () => seen.denials++,
  });
  const resources = new AsyncDisposableStack();
  for (const resource of [vault, client, watch]) resources.use(resource);
  await watch.use(client);
  const next = (): Promise<ServerResponse> => until("a request", () => waiting.shift(), 20_000);
  return Object.assign(resources, { vault, watch, seen, next });
}

test("one stream delivers many changes, and the next continues at its cursor", async () => {
  await using lab = await streamingWatch();
  const stream = await lab.next();
  stream.write('data: {"cursor":"2","events":[{}]}\n\ndata: {"cursor"');
  await until("the first event", () => lab.seen.changes === 2 || undefined);
  stream.end(':"3","events":[{}]}\n\n');
  const { req } = await lab.next();
  assert.match(`${req.headers.accept} ${req.url}`, /^text\/event-stream.*cursor=3/);
  assert.deepEqual([lab.seen.changes, lab.vault.requests.length], [3, 3]);
});

test("a denied stream is reported as a denied token", async () => {
  await using lab = await streamingWatch();
  for (const _ of ["stream", "poll"]) (await lab.next()).writeHead(403).end('{"errors":[]}');
  await until("the denial", () => lab.seen.denials || undefined);
  assert.equal(lab.watch.isActive, false);
});

test("long polls replace a stream that delivers nothing", async () => {
  await using lab = await streamingWatch();
  (await lab.next()).end();
  (await lab.next()).end('{"data":{"cursor":"2","events":[],"streaming":true}}');
  assert.match((await lab.next()).req.url ?? "", /wait=15&cursor=2/);
});

test("a watch that is closed closes its stream", async () => {
  await using lab = await streamingWatch();
  const stream = await lab.next();
  stream.write('data: {"cursor":"2","events":[]}\n\n');
  lab.watch[Symbol.dispose]();
  await until("the disconnect", () => stream.destroyed || undefined);
});
