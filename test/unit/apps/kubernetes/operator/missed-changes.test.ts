// Whatever happens between a change and its Secret, the change arrives: none of these resources is ever read without a reason.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { until } from "#test/until.ts";
import { OperatorStage, RESOURCES, SECRETS, STORES } from "./operator-stage.ts";

test("a change while the secret is being read is read, too", async () => {
  await using stage = await OperatorStage.start();
  let hasChanged = false;
  stage.cluster.fault = ({ method, path }) => {
    // The operator has read the second value, and now writes it.
    if (method === "PUT" && path === `${SECRETS}/db` && !hasChanged) {
      hasChanged = true;
      stage.secrets.change("db", { password: "third" });
    }
    return undefined;
  };
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "third");
});

test("a change arrives although others change the Secret at the same time", async () => {
  await using stage = await OperatorStage.start();
  let conflicts = 0;
  stage.cluster.fault = ({ method, path }) =>
    method === "PUT" && path === `${SECRETS}/db` && ++conflicts < 8 ? [409, "modified"] : undefined;
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "second");
  assert.equal(conflicts, 8);
});

test("a Secret that was deleted while the watch was interrupted is created again", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  cluster.endWatches();
  cluster.delete(`${SECRETS}/db`);
  cluster.compact();
  await stage.shows("db", "first");
});

test("a resource that was changed while the watch was interrupted is synced", async () => {
  await using stage = await OperatorStage.start();
  stage.secrets.secrets.set("other", { password: "other" });
  stage.cluster.fault = ({ query }) => (query.has("watch") ? [410, "too old resource version"] : undefined);
  stage.cluster.compact();
  stage.addResource("db", { dataFrom: [{ extract: { key: "other" } }] });
  stage.cluster.compact();
  stage.cluster.fault = () => undefined;
  await stage.shows("db", "other");
});

test("a change arrives although the API did not know the resource for a moment", async () => {
  await using stage = await OperatorStage.start();
  let isKnown = false;
  stage.cluster.fault = ({ path }) => {
    if (isKnown || path !== `${RESOURCES}/db`) return undefined;
    isKnown = true;
    return [404, "page not found"];
  };
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "second");
});

test("a change arrives at once after the server could not be asked for a long time", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  let failures = 0;
  cluster.fault = ({ path }) => {
    if (path !== `${SECRETS}/authority`) return undefined;
    failures++;
    return [503, "starting"];
  };
  // After each failure the operator waits for longer, by now for most of a minute.
  for (let tries = 1; tries <= 8; tries++) {
    stage.addResource("db", { refreshInterval: `${tries}h` });
    await until("a failure", () => failures >= tries || undefined);
  }
  cluster.fault = () => undefined;
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "second", 10_000);
});

test("a secret that is added to a folder arrives", async () => {
  await using stage = await OperatorStage.start();
  stage.secrets.secrets.set("apps/a", { a: "1" });
  stage.addResource("apps", { dataFrom: [{ find: { path: "apps", name: { regexp: "." } } }] });
  const names = () => Object.keys(stage.cluster.objects.get(`${SECRETS}/apps`)?.data ?? {});
  await until("the first", () => names().length === 1 || undefined);
  await stage.rests();
  stage.secrets.change("apps/b", { b: "2" });
  await until("the second", () => names().length === 2 || undefined, 10_000);
});

test("servers that do not respond do not delay the resources of others", async () => {
  await using stage = await OperatorStage.start();
  await using silent = await FakeVault.start(() => undefined);
  stage.addStore("silent", silent.address, { tokenSecretRef: { name: "login", key: "password" } });
  const names = Array.from({ length: 40 }, (_, at) => `silent-${at}`);
  for (const name of names) stage.addResource(name, { secretStoreRef: { name: "silent" } });
  await until("questions", () => silent.requests.length >= 10 || undefined);
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "second", 15_000);
});

test("kinds that the API does not show, for missing permissions or a broken webhook, do not hold up the others", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  stage.operator[Symbol.dispose]();
  cluster.fault = ({ path }) => {
    if (path.endsWith("/clustersecretstores")) return [403, "clustersecretstores is forbidden"];
    return path.endsWith("/pushsecrets") ? [500, "conversion webhook failed"] : undefined;
  };
  stage.secrets.change("db", { password: "second" });
  using next = stage.another();
  void next.start();
  await stage.shows("db", "second");
});

test("an operator that lost the lease while it was starting does nothing more", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  const responding = Promise.withResolvers<undefined>();
  cluster.fault = ({ path }) => (path.endsWith("/vaultauths") ? responding.promise : undefined);
  using other = stage.another();
  cluster.calls.length = 0;
  const starting = other.start();
  const lists = () =>
    new Set(cluster.calls.filter(({ query }) => query.has("limit")).map(({ path }) => path));
  await until("its lists", () => lists().size === 6 || undefined);
  other[Symbol.dispose]();
  stage.operator[Symbol.dispose]();
  cluster.calls.length = 0;
  responding.resolve(undefined);
  await starting;
  assert.deepEqual([...lists()], []);
});

test("a change arrives after a time in which another operator might have worked, and only then", async () => {
  await using stage = await OperatorStage.start();
  const { logins } = stage.secrets;
  stage.isLeading = false;
  stage.secrets.change("db", { password: "second" });
  await stage.rests();
  await stage.shows("db", "first", 0);
  stage.isLeading = true;
  await stage.shows("db", "second");
  assert.equal(stage.secrets.logins, logins, "it logged in again");
});

test("data read before the lease became uncertain is written later, without another read", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets, vault } = stage;
  const reads = () => vault.requests.filter(({ url }) => url === "/v1/kv/data/db").length;
  const before = reads();
  cluster.fault = ({ path }) => {
    if (path === `${SECRETS}/authority`) stage.isLeading = false;
    return undefined;
  };
  secrets.change("db", { password: "second" });
  await until("the read", () => reads() > before || undefined);
  await stage.rests();
  await stage.shows("db", "first", 0);
  cluster.fault = () => undefined;
  stage.isLeading = true;
  await stage.shows("db", "second");
  assert.equal(reads(), before + 1);
});

test("work is not repeated when its status could not be written", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets, vault } = stage;
  const status = `${RESOURCES}/made/status`;
  let rejections = 0;
  cluster.fault = ({ path }) => (path === status && ++rejections <= 3 ? [500, "busy"] : undefined);
  secrets.secrets.set("made", { password: "once" });
  stage.addResource("made", { refreshPolicy: "OnChange" });
  const isWritten = () => cluster.objects.get(`${RESOURCES}/made`)?.status?.syncedResourceVersion;
  await until("the status", isWritten);
  await stage.rests();
  assert.equal(vault.requests.filter(({ url }) => url === "/v1/kv/data/made").length, 1);
});

test("a stopping operator finishes its current work, and starts no more", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets, operator } = stage;
  const generators = "/apis/generators.external-secrets.io/v1alpha1/namespaces/shop/vaultdynamicsecrets";
  const { provider } = cluster.objects.get(`${STORES}/coffer`)?.spec ?? {};
  cluster.put(`${generators}/account`, { spec: { path: "/db/creds/app", provider: provider.vault } });
  const asked = Promise.withResolvers<void>();
  const responding = Promise.withResolvers<undefined>();
  cluster.fault = ({ path }) => {
    if (!path.startsWith(generators)) return undefined;
    asked.resolve();
    return responding.promise;
  };
  const generatorRef = { kind: "VaultDynamicSecret", name: "account" };
  stage.addResource("made", { dataFrom: [{ sourceRef: { generatorRef } }] });
  await asked.promise;
  const finishing = operator.finish(60_000);
  // Others follow the server meanwhile.
  secrets.change("db", { password: "second" });
  await stage.shows("db", "second");
  responding.resolve(undefined);
  await finishing;
  const { username = "" } = cluster.objects.get(`${SECRETS}/made`)?.data ?? {};
  assert.equal(Buffer.from(username, "base64").toString(), `account-${secrets.accounts}`);
  secrets.change("db", { password: "third" });
  await stage.rests();
  await stage.shows("db", "second", 0);
});

test("an API that takes no events of Kubernetes, or none for now, does not make a sync fail", async () => {
  await using stage = await OperatorStage.start();
  stage.cluster.fault = ({ path }) => (path.endsWith("/events") ? [429, "too many events"] : undefined);
  stage.secrets.secrets.set("other", { password: "other" });
  stage.addResource("other");
  await stage.shows("other", "other");
  await stage.rests();
  const { status } = stage.cluster.objects.get(`${RESOURCES}/other`) ?? {};
  assert.equal(status.conditions[0].message, "Secret synced");
});
