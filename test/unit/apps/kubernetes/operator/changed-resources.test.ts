// What becomes of Secrets, stores and secrets on the server when their resources are changed or deleted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "#test/until.ts";
import { OperatorStage, RESOURCES, SECRETS, STORES } from "./operator-stage.ts";

const PUSHES = "/apis/external-secrets.io/v1alpha1/namespaces/shop/pushsecrets";
const deletionTimestamp = "2026-01-01T00:00:00Z";

test("a store says whether it can be used", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  const { provider } = cluster.objects.get(`${STORES}/coffer`)?.spec ?? {};
  const everybody = "/apis/external-secrets.io/v1/clustersecretstores/everybody";
  cluster.put(everybody, { kind: "ClusterSecretStore", spec: { provider } });
  cluster.put(`${STORES}/wrong`, {
    kind: "SecretStore",
    spec: { provider: { vault: { ...provider.vault, auth: {} } } },
  });
  cluster.put(`${STORES}/theirs`, { kind: "SecretStore", spec: { controller: "theirs", provider } });
  const shows = (path: string, status: string, pattern: RegExp) =>
    until(`${path}: ${status}`, () => {
      const [condition] = cluster.objects.get(path)?.status?.conditions ?? [];
      return (
        (condition?.type === "Ready" && condition.status === status && pattern.test(condition.message)) ||
        undefined
      );
    });
  await shows(`${STORES}/coffer`, "True", /store validated/);
  // Its Secrets are those of each namespace that uses it.
  await shows(everybody, "True", /store validated/);
  await shows(`${STORES}/wrong`, "False", /auth has no login method/);
  await stage.rests();
  assert.equal(cluster.objects.get(`${STORES}/theirs`)?.status, undefined);
  assert.equal(stage.secrets.logins, 1, "the store and its resource share a login");
});

test("a Secret that gets another name does not stay under the old one", async () => {
  await using stage = await OperatorStage.start();
  stage.addResource("db", { target: { name: "renamed" } });
  await stage.shows("renamed", "first");
  await until("the end of the old one", () => !stage.cluster.objects.has(`${SECRETS}/db`) || undefined);
});

test("labels that a resource no longer has leave its Secret, and those of others stay", async () => {
  await using stage = await OperatorStage.start();
  const { cluster } = stage;
  const resource = cluster.objects.get(`${RESOURCES}/db`);
  assert.ok(resource);
  const withLabels = (labels: Record<string, string>) =>
    cluster.put(`${RESOURCES}/db`, {
      ...resource,
      metadata: { ...resource.metadata, labels, annotations: labels },
    });
  const labels = () => {
    const { labels: shown = {}, annotations } = cluster.objects.get(`${SECRETS}/db`)?.metadata ?? {};
    return JSON.stringify([Object.keys(shown).sort(), annotations]);
  };
  const managed = "reconcile.external-secrets.io/managed";
  withLabels({ team: "web", tier: "db" });
  const both = JSON.stringify([[managed, "team", "tier"], { team: "web", tier: "db" }]);
  await until("both labels", () => labels() === both || undefined);
  const secret = cluster.objects.get(`${SECRETS}/db`);
  assert.ok(secret);
  const { managedFields = [] } = secret.metadata;
  // One of them is of the operator before this one.
  const former = {
    manager: "externalsecrets.external-secrets.io/db",
    fieldsV1: { "f:metadata": { "f:labels": { "f:former": {} } } },
  };
  const more = {
    labels: { ...secret.metadata.labels, theirs: "1", former: "1" },
    managedFields: [...managedFields, former],
  };
  cluster.put(`${SECRETS}/db`, { ...secret, metadata: { ...secret.metadata, ...more } });
  withLabels({ tier: "db" });
  const left = JSON.stringify([[managed, "theirs", "tier"], { tier: "db" }]);
  await until("one label", () => labels() === left || undefined);
});

test("a Secret of several resources loses what one of them no longer has", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets } = stage;
  cluster.put(`${SECRETS}/shared`, { data: { theirs: "MQ==" } });
  secrets.secrets.set("one", { a: "1", b: "2" });
  secrets.secrets.set("two", { c: "3" });
  const target = { name: "shared", creationPolicy: "Merge" };
  for (const key of ["one", "two"]) stage.addResource(key, { target, dataFrom: [{ extract: { key } }] });
  const shows = (names: string) =>
    until(names, () => {
      const shown = Object.keys(cluster.objects.get(`${SECRETS}/shared`)?.data ?? {});
      return shown.sort().join() === names || undefined;
    });
  await shows("a,b,c,theirs");
  secrets.change("one", { a: "1" });
  await shows("a,c,theirs");
});

test("an immutable Secret keeps its first content", async () => {
  await using stage = await OperatorStage.start();
  stage.secrets.secrets.set("fixed", { password: "first" });
  stage.addResource("fixed", { target: { immutable: true } });
  await stage.shows("fixed", "first");
  const { uid } = stage.cluster.objects.get(`${SECRETS}/fixed`)?.metadata ?? {};
  stage.secrets.change("fixed", { password: "second" });
  stage.secrets.change("db", { password: "second" });
  await stage.shows("db", "second");
  await stage.rests();
  await stage.shows("fixed", "first", 0);
  assert.equal(stage.cluster.objects.get(`${SECRETS}/fixed`)?.metadata.uid, uid);
});

test("a namespace that is deleted takes back what it has sent, although its store and login went first", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets, vault } = stage;
  cluster.put(`${SECRETS}/made-here`, { data: { user: "d2Vi" } });
  secrets.secrets.set("sent", { user: "web" });
  const match = { secretKey: "user", remoteRef: { remoteKey: "sent", property: "user" } };
  const spec = {
    deletionPolicy: "Delete",
    secretStoreRefs: [{ name: "coffer" }],
    selector: { secret: { name: "made-here" } },
    data: [{ match }],
  };
  cluster.put(`${PUSHES}/sent`, { kind: "PushSecret", spec });
  const sent = await until("the push", () => {
    const found = cluster.objects.get(`${PUSHES}/sent`);
    return found?.status?.syncedPushSecrets && found;
  });
  for (const path of [`${STORES}/coffer`, `${SECRETS}/login`, `${SECRETS}/authority`]) cluster.delete(path);
  cluster.put(`${PUSHES}/sent`, { ...sent, metadata: { ...sent.metadata, deletionTimestamp } });
  await until(
    "the end",
    () => cluster.objects.get(`${PUSHES}/sent`)?.metadata.finalizers?.length === 0 || undefined,
  );
  assert.ok(vault.requests.some(({ method, url }) => method === "DELETE" && url === "/v1/kv/metadata/sent"));
});

test("a resource with the previous operator's finalizer can be deleted", async () => {
  await using stage = await OperatorStage.start();
  const hashicorp = "/apis/secrets.hashicorp.com/v1beta1/namespaces/shop";
  const store = "secretstore.externalsecrets.io/finalizer";
  const finalizers = [
    ["VaultAuth", `${hashicorp}/vaultauths/web`, "vaultauth.secrets.hashicorp.com/finalizer"],
    [
      "VaultConnection",
      `${hashicorp}/vaultconnections/web`,
      "vaultconnection.secrets.hashicorp.com/finalizer",
    ],
    ["SecretStore", `${STORES}/old`, store],
    ["ClusterSecretStore", "/apis/external-secrets.io/v1/clustersecretstores/old", store],
    [
      "GeneratorState",
      "/apis/generators.external-secrets.io/v1alpha1/namespaces/shop/generatorstates/old",
      "generatorstate.externalsecrets.io/finalizer",
    ],
  ] as const;
  for (const [kind, path, finalizer] of finalizers) {
    const metadata = { name: "", uid: "", deletionTimestamp, finalizers: [finalizer, "theirs"] };
    stage.cluster.put(path, { kind, spec: {}, metadata });
    await until(`the end of ${path}`, () => {
      const left = stage.cluster.objects.get(path)?.metadata.finalizers ?? [];
      return left.join() === "theirs" || undefined;
    });
  }
});

test("a ClusterExternalSecret says that it is not supported", async () => {
  await using stage = await OperatorStage.start();
  const path = "/apis/external-secrets.io/v1/clusterexternalsecrets/all";
  stage.cluster.put(path, { kind: "ClusterExternalSecret", spec: {} });
  const shown = () => stage.cluster.objects.get(path)?.status?.conditions?.[0]?.message;
  assert.match(await until("its status", shown), /not supported: create an ExternalSecret in each namespace/);
});

test("a Secret stays if Kubernetes would reject its replacement of another type", async () => {
  await using stage = await OperatorStage.start();
  stage.cluster.fault = ({ method, path }) =>
    method === "POST" && path === SECRETS ? [422, "data[tls.crt]: Required value"] : undefined;
  stage.addResource("db", { target: { template: { type: "kubernetes.io/tls" } } });
  await until("the rejection", () =>
    JSON.stringify(stage.cluster.objects.get(`${RESOURCES}/db`)).includes("422"),
  );
  assert.ok(stage.cluster.objects.has(`${SECRETS}/db`));
});
