// What the resources of External Secrets and Vault Secrets Operator share and send, against a real API.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import { CHANGE_MS, type OperatorSteps } from "./operator-steps.ts";

const FURTHER = join(import.meta.dirname, "../../../deploy/kubernetes/operator/further-resources.yaml");
const PUSHING = `
path "secret/data/pushed/*" { capabilities = ["create", "read", "update"] }
path "secret/metadata/pushed/*" { capabilities = ["create", "read", "update", "delete"] }
`;
const PROVIDER = `{
  server: SERVER, path: secret, version: v2, caBundle: AUTHORITY,
  auth: { kubernetes: { mountPath: kubernetes, role: ROLE, serviceAccountRef: { name: web } } }
}`;
const STORES = `
apiVersion: external-secrets.io/v1
kind: ClusterSecretStore
metadata: { name: everybody }
spec:
  conditions: [{ namespaceSelector: { matchLabels: { secrets: allowed } } }]
  provider: { vault: ${PROVIDER.replace("ROLE", "web")} }
---
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: { name: push, namespace: shop }
spec: { provider: { vault: ${PROVIDER.replace("ROLE", "push")} } }
---
apiVersion: generators.external-secrets.io/v1alpha1
kind: VaultDynamicSecret
metadata: { name: made, namespace: shop }
spec: { path: /secret/data/web/parts/b, provider: ${PROVIDER.replace("ROLE", "web")} }
`;
const MERGED = `
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: { name: merged, namespace: shop }
spec:
  dataFrom:
    - sourceRef: { storeRef: { name: everybody, kind: ClusterSecretStore } }
      find: { path: web/parts, name: { regexp: ".*" } }
      rewrite: [{ merge: { priority: [web/parts/b], conflictPolicy: Ignore } }]
    - sourceRef: { generatorRef: { apiVersion: generators.external-secrets.io/v1alpha1, kind: VaultDynamicSecret, name: made } }
      rewrite: [{ regexp: { source: "^", target: "made-" } }]
  target:
    template:
      mergePolicy: Merge
      templateFrom: [{ literal: "{ url: 'pg://{{ .user }}', loud: '{{ .user | upper }}' }" }]
`;
const SENT = `
apiVersion: external-secrets.io/v1alpha1
kind: PushSecret
metadata: { name: sent, namespace: shop }
spec:
  deletionPolicy: Delete
  secretStoreRefs: [{ name: push }]
  selector: { secret: { name: made-here } }
  data: [{ match: { secretKey: password, remoteRef: { remoteKey: pushed/db, property: password } } }]
`;
const COMMON = `
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuthGlobal
metadata: { name: common, namespace: shop }
spec:
  defaultAuthMethod: kubernetes
  kubernetes: { mount: kubernetes, role: web, serviceAccount: web }
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: { name: brief, namespace: shop }
spec: { vaultAuthGlobalRef: { name: common } }
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: { name: brief, namespace: shop }
spec:
  vaultAuthRef: brief
  type: kv-v2
  mount: secret
  path: web/parts/a
  destination: { name: brief, create: true }
`;

export function externalStoreStories(on: () => KubernetesStage, steps: OperatorSteps): void {
  const pushed = async () => (await on().server.root.get("/v1/secret/data/pushed/db")).json.data?.data;

  test("an ExternalSecret merges secrets of other stores and generators, where the namespace may", async () => {
    const { cluster, server } = on();
    await on().write("secret/data/web/parts/a", { data: { user: "a", port: 1 } });
    await on().write("secret/data/web/parts/b", { data: { user: "b" } });
    await on().write("sys/policies/acl/push", { policy: PUSHING });
    const role = { bound_service_account_names: "web", bound_service_account_namespaces: "shop" };
    await on().write("auth/kubernetes/role/push", { ...role, token_policies: "push" });
    const { address, caFile = "" } = server.process;
    const authority = readFileSync(caFile).toString("base64");
    await cluster.apply(readFileSync(FURTHER, "utf8"));
    await cluster.kubectl("wait --for condition=Established crd --all --timeout=60s");
    await cluster.apply(STORES.replaceAll("SERVER", address).replaceAll("AUTHORITY", authority));
    await steps.start();
    await cluster.apply(MERGED);
    await steps.condition(
      "externalsecret.external-secrets.io merged",
      /conditions do not allow the namespace "shop"/,
    );
    await cluster.kubectl("label namespace shop secrets=allowed");
    await steps.shows("merged", "user", "b");
    const {
      "made-data": made = "",
      "made-metadata": _metadata,
      ...others
    } = (await steps.secret("merged")) ?? {};
    assert.deepEqual(others, { user: "b", port: "1", url: "pg://b", loud: "B" });
    assert.deepEqual(JSON.parse(made), { user: "b" });
  });

  test("a VaultAuth takes from a VaultAuthGlobal what it does not say", async () => {
    await on().cluster.apply(COMMON);
    await steps.shows("brief", "user", "a");
  });

  test("a PushSecret sends each change, and takes back what it sent", async () => {
    const { cluster } = on();
    await cluster.kubectl("create secret generic made-here -n shop --from-literal=password=first");
    await cluster.apply(SENT);
    await until("the first", async () => (await pushed())?.password === "first" || undefined);
    const patch = JSON.stringify({ data: { password: Buffer.from("second").toString("base64") } });
    await cluster.kubectl(["patch", "secret", "made-here", "-n", "shop", "-p", patch]);
    await until("the second", async () => (await pushed())?.password === "second" || undefined, CHANGE_MS);
    await on().write("secret/data/pushed/theirs", { data: { a: "b" } });
    await cluster.apply(SENT.replace("name: sent", "name: greedy").replace("pushed/db", "pushed/theirs"));
    await steps.condition("pushsecret greedy", /"pushed\/theirs" was not created by this operator/);
    await cluster.kubectl("delete pushsecret sent greedy -n shop --timeout=30s");
    assert.equal(await pushed(), undefined);
    assert.deepEqual((await on().server.root.get("/v1/secret/data/pushed/theirs")).json.data.data, {
      a: "b",
    });
  });
}
