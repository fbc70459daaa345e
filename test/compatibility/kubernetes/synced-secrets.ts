// The operator against a real API, with resources as users wrote them for the operators that it replaces.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER } from "#test/databases/postgresql-core.ts";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import { CHANGE_MS, type OperatorSteps } from "./operator-steps.ts";

/** Kubernetes deletes what belongs to a resource, and looks every 30 seconds whether there are new kinds of them. */
const COLLECTED_MS = 90_000;
const MANIFESTS = join(import.meta.dirname, "../../../deploy/kubernetes/operator");

const ACCESS = `
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: { name: web, namespace: shop }
spec:
  method: kubernetes
  mount: kubernetes
  kubernetes: { role: web, serviceAccount: web, audiences: ["https://kubernetes.default.svc.cluster.local"] }
---
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: { name: coffer, namespace: shop }
spec:
  provider:
    vault:
      server: SERVER
      path: secret
      version: v2
      caBundle: AUTHORITY
      auth:
        kubernetes: { mountPath: kubernetes, role: web, serviceAccountRef: { name: web } }
`;

const staticSecret = (name: string, more = "", destination = "create: true"): string => `
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: { name: ${name}, namespace: shop }
spec:
  vaultAuthRef: web
  type: kv-v2
  mount: secret
  path: web/db
  refreshAfter: 24h
  ${more}
  destination: { name: ${name}, ${destination} }
`;

const DEPLOYMENT = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: busybox }] }
`;

export function syncedSecretStories(on: () => KubernetesStage, steps: OperatorSteps): void {
  const secret = (name: string) => steps.secret(name);
  const shows = (name: string, field: string, value: string, ms?: number) =>
    steps.shows(name, field, value, ms);
  const condition = (resource: string, pattern: RegExp) => steps.condition(resource, pattern);

  test("the operator begins with the permissions of its manifest", async () => {
    const { cluster, server } = on();
    for (const file of ["resources.yaml", "operator.yaml"])
      await cluster.apply(readFileSync(join(MANIFESTS, file), "utf8"));
    await cluster.kubectl("wait --for condition=Established crd --all --timeout=60s");
    const { address, caFile = "" } = server.process;
    const authority = readFileSync(caFile).toString("base64");
    await cluster.apply(ACCESS.replace("SERVER", address).replace("AUTHORITY", authority));
    await on().write("secret/data/web/db", { data: { user: "web", password: "first" } });
    await steps.start();
  });

  test("a Secret follows the server's by its events, and restarts who asks for it", async () => {
    const { cluster } = on();
    await cluster.apply(DEPLOYMENT);
    const restarts = "rolloutRestartTargets: [{ kind: Deployment, name: web }]";
    await cluster.apply(staticSecret("db", restarts));
    await shows("db", "password", "first");
    await condition("vaultstaticsecret db", /Secret synced/);
    await on().write("secret/data/web/db", { data: { user: "web", password: "second" } });
    await shows("db", "password", "second", CHANGE_MS);
    await until("the restart", async () => {
      const { spec } = await cluster.get("deployment web -n shop");
      return spec.template.metadata.annotations?.["vso.secrets.hashicorp.com/restartedAt"];
    });
    await cluster.kubectl("delete vaultstaticsecret db -n shop");
    const isGone = async () => (await secret("db")) === undefined || undefined;
    await until("the end of the Secret", isGone, COLLECTED_MS);
  });

  test("a Secret comes with the server's secret, when that is made later", async () => {
    const { cluster } = on();
    await cluster.apply(staticSecret("later").replace("path: web/db", "path: web/later"));
    await condition("vaultstaticsecret later", /no secret at secret\/data\/web\/later/);
    await on().write("secret/data/web/later", { data: { a: "b" } });
    await shows("later", "a", "b", CHANGE_MS);
  });

  test("a manual change to the Secret is reverted", async () => {
    const { cluster } = on();
    await cluster.apply(staticSecret("kept"));
    await shows("kept", "password", "second");
    const patch = JSON.stringify({ data: { password: Buffer.from("mine").toString("base64") } });
    await cluster.kubectl(["patch", "secret", "kept", "-n", "shop", "-p", patch]);
    await shows("kept", "password", "second");
    await cluster.kubectl("delete secret kept -n shop");
    await shows("kept", "password", "second");
  });

  test("templates and filters produce the content; a Secret with another owner is not adopted", async () => {
    const { cluster } = on();
    const transformation = `transformation: { excludeRaw: true, excludes: [".*"], templates: { url: { text: 'pg://{{ get .Secrets "user" }}:{{ .Secrets.password | b64enc }}@db' } } }`;
    await cluster.apply(staticSecret("url", "", `create: true, ${transformation}`));
    await shows("url", "url", "pg://web:c2Vjb25k@db");
    assert.deepEqual(Object.keys((await secret("url")) ?? {}), ["url"]);
    await cluster.kubectl("create secret generic theirs -n shop --from-literal=a=b");
    await cluster.apply(staticSecret("theirs"));
    await condition("vaultstaticsecret theirs", /created by something else: set destination\.overwrite/);
    assert.deepEqual(await secret("theirs"), { a: "b" });
    const events = await cluster.kubectl("get events -n shop --field-selector involvedObject.name=theirs");
    assert.match(events, /Warning +SecretSyncError/);
  });

  test("a certificate is made with its chain, stays when the operator restarts, and is revoked once replaced", async () => {
    const { cluster } = on();
    await on().write("sys/mounts/pki", { type: "pki" });
    await on().write("pki/root/generate/internal", { common_name: "authority" });
    await on().write("pki/roles/web", { allow_any_name: true, max_ttl: "1h" });
    await cluster.apply(`
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultPKISecret
metadata: { name: tls, namespace: shop }
spec:
  vaultAuthRef: web
  mount: pki
  role: web
  commonName: web.shop
  ttl: 1h
  revoke: true
  destination: { name: tls, create: true, type: kubernetes.io/tls }
`);
    const made = await until("the certificate", async () => (await secret("tls"))?.["tls.crt"]);
    assert.match((await secret("tls"))?.["tls.key"] ?? "", /PRIVATE KEY/);
    await condition("vaultpkisecret tls", /Secret synced/);
    await steps.end();
    await steps.start();
    await on().write("secret/data/web/db", { data: { user: "web", password: "third" } });
    await shows("kept", "password", "third");
    assert.equal((await secret("tls"))?.["tls.crt"], made);
    const { serialNumber } = (await cluster.get("vaultpkisecret tls -n shop")).status;
    const renamed = JSON.stringify({ spec: { commonName: "api.shop" } });
    await cluster.kubectl(["patch", "vaultpkisecret", "tls", "-n", "shop", "--type=merge", "-p", renamed]);
    await until("the revocation of the replaced certificate", async () => {
      const { data } = (await on().server.root.get(`/v1/pki/cert/${serialNumber}`)).json;
      return data.revocation_time > 0 || undefined;
    });
    assert.notEqual((await secret("tls"))?.["tls.crt"], made);
    await cluster.kubectl("delete vaultpkisecret tls -n shop --timeout=30s");
  });

  test("an account of a database is made once, and revoked with its resource", {
    skip: postgresqlMissing(),
  }, async () => {
    const { cluster } = on();
    await using database = await Postgresql.start();
    await on().write("sys/mounts/database", { type: "database" });
    await on().write("database/config/pg", { ...database.config, allowed_roles: "*" });
    const role = { db_name: "pg", creation_statements: READER, default_ttl: "1h" };
    await on().write("database/roles/reader", role);
    await cluster.apply(`
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: { name: account, namespace: shop }
spec:
  vaultAuthRef: web
  mount: database
  path: creds/reader
  revoke: true
  destination: { name: account, create: true }
`);
    const username = await until("the account", async () => (await secret("account"))?.username);
    await condition("vaultdynamicsecret account", /Secret synced/);
    await cluster.kubectl("annotate vaultdynamicsecret account -n shop look=again");
    await cluster.kubectl("delete secret account -n shop");
    await shows("account", "username", username);
    assert.deepEqual(await database.users(), [username]);
    await cluster.kubectl("delete vaultdynamicsecret account -n shop --timeout=30s");
    await until("the end of the account", async () => (await database.users()).length === 0 || undefined);
  });

  test("an ExternalSecret puts several secrets together, and says what it misses", async () => {
    const { cluster } = on();
    await on().write("secret/data/web/api", { data: { token: "t0k3n", nested: { a: [1, { b: "deep" }] } } });
    await cluster.apply(`
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: { name: all, namespace: shop, labels: { team: sales } }
spec:
  refreshInterval: 1h
  secretStoreRef: { name: coffer }
  data:
    - { secretKey: deep, remoteRef: { key: web/api, property: nested.a.1.b } }
  dataFrom:
    - extract: { key: secret/data/web/db }
---
apiVersion: external-secrets.io/v1beta1
kind: ExternalSecret
metadata: { name: env, namespace: shop }
spec:
  secretStoreRef: { name: coffer, kind: SecretStore }
  target:
    name: env-file
    creationPolicy: Orphan
    template: { data: { ".env": "TOKEN={{ .token | upper }}\\n" } }
  data:
    - { secretKey: token, remoteRef: { key: web/api, property: token } }
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: { name: wrong, namespace: shop }
spec:
  secretStoreRef: { name: coffer }
  data:
    - { secretKey: a, remoteRef: { key: web/api, property: tokn } }
`);
    await shows("all", "password", "third");
    assert.equal((await secret("all"))?.deep, "deep");
    await shows("env-file", ".env", "TOKEN=T0K3N\n");
    const { message } = await condition("externalsecret wrong", /has no "tokn", only token, nested/);
    assert.doesNotMatch(message, /t0k3n/);
    await on().write("secret/data/web/db", { data: { user: "web", password: "fourth" } });
    await shows("all", "password", "fourth", CHANGE_MS);
    const deletion = JSON.stringify({ spec: { target: { deletionPolicy: "Delete" } } });
    await cluster.kubectl(["patch", "externalsecret", "all", "-n", "shop", "--type=merge", "-p", deletion]);
    (await on().server.root.delete("/v1/secret/metadata/web/api")).expect(204);
    // The other secret is still there.
    const isGone = async () => (await secret("all"))?.deep === undefined || undefined;
    await until("the end of the field", isGone);
    assert.equal((await secret("all"))?.password, "fourth");
    await cluster.kubectl("delete externalsecret env -n shop");
    await shows("env-file", ".env", "TOKEN=T0K3N\n");
  });

  test("one of two operators is active, and the other takes over when it exits", async () => {
    await using second = { process: await steps.another(), [Symbol.asyncDispose]: async () => undefined };
    await second.process.printed("another operator holds it");
    await steps.end();
    await second.process.printed("syncing Secrets");
    await on().write("secret/data/web/db", { data: { user: "web", password: "fifth" } });
    await shows("kept", "password", "fifth");
    assert.doesNotMatch(`${steps.output}${second.process.output}`, /fourth|fifth|t0k3n|eyJ/);
    await second.process.end("SIGTERM");
  });
}
