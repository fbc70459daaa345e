// A namespace that came from other operators, and is deleted as a whole, against a real API.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { until } from "#test/until.ts";
import type { OperatorSteps } from "./operator-steps.ts";

const RESOURCES = `
apiVersion: v1
kind: Namespace
metadata: { name: leaving }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: web, namespace: leaving }
---
apiVersion: v1
kind: Secret
metadata: { name: made-here, namespace: leaving }
stringData: { password: first }
---
apiVersion: v1
kind: Secret
metadata: { name: authority, namespace: leaving }
data: { ca.crt: AUTHORITY }
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: { name: own, namespace: leaving, finalizers: [vaultconnection.secrets.hashicorp.com/finalizer] }
spec: { address: SERVER, caCertSecretRef: authority }
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: { name: web, namespace: leaving, finalizers: [vaultauth.secrets.hashicorp.com/finalizer] }
spec: { vaultConnectionRef: own, method: kubernetes, mount: kubernetes, kubernetes: { role: leaving, serviceAccount: web } }
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: { name: db, namespace: leaving }
spec:
  vaultAuthRef: web
  type: kv-v2
  mount: secret
  path: pushed/leaving
  destination: { name: db, create: true, labels: { team: web, tier: db } }
---
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: { name: push, namespace: leaving, finalizers: [secretstore.externalsecrets.io/finalizer] }
spec:
  provider:
    vault:
      server: SERVER
      path: secret
      version: v2
      caBundle: AUTHORITY
      auth: { kubernetes: { mountPath: kubernetes, role: leaving, serviceAccountRef: { name: web } } }
---
apiVersion: external-secrets.io/v1alpha1
kind: PushSecret
metadata: { name: sent, namespace: leaving }
spec:
  deletionPolicy: Delete
  secretStoreRefs: [{ name: push }]
  selector: { secret: { name: made-here } }
  data: [{ match: { secretKey: password, remoteRef: { remoteKey: pushed/leaving, property: password } } }]
`;

export function leavingNamespaceStories(on: () => KubernetesStage, steps: OperatorSteps): void {
  test("a namespace from other operators says that it is ready, and takes back what it has sent when it is deleted", async () => {
    const { cluster, server } = on();
    const role = { bound_service_account_names: "web", bound_service_account_namespaces: "leaving" };
    await on().write("auth/kubernetes/role/leaving", { ...role, token_policies: "push" });
    const { address, caFile = "" } = server.process;
    const authority = readFileSync(caFile).toString("base64");
    await cluster.apply(RESOURCES.replaceAll("SERVER", address).replaceAll("AUTHORITY", authority));
    const wait = "wait -n leaving --timeout=60s --for=condition=Ready";
    const access = "secretstore/push vaultauth/web vaultconnection/own";
    await cluster.kubectl(`${wait} ${access} pushsecret/sent vaultstaticsecret/db`);
    assert.ok((await cluster.get("vaultstaticsecret db -n leaving")).status.secretMAC);
    const labels = async () => (await cluster.get("secret db -n leaving")).metadata.labels;
    assert.equal((await labels()).tier, "db");
    const fewer = JSON.stringify({ spec: { destination: { labels: { tier: null } } } });
    await cluster.kubectl(["patch", "vaultstaticsecret", "db", "-n", "leaving", "--type=merge", "-p", fewer]);
    await until("fewer labels", async () => !("tier" in (await labels())) || undefined);
    assert.equal((await labels()).team, "web");
    const sent = async () => (await server.root.get("/v1/secret/metadata/pushed/leaving")).status;
    assert.equal(await sent(), 200);
    await cluster.kubectl("delete namespace leaving --timeout=120s").catch((error) => {
      throw new Error(steps.output, { cause: error });
    });
    assert.equal(await sent(), 404);
  });
}
