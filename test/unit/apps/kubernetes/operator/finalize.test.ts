// The end of a resource whose account or certificate has to be revoked.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { finalize } from "#apps/kubernetes/operator/target/finalize.ts";
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import { FakeResources } from "#test/fakes/fake-resources.ts";
import { recordingLogger } from "#test/recording-logger.ts";

const PATH = "/apis/secrets.hashicorp.com/v1beta1/namespaces/shop/vaultdynamicsecrets/db";
const OWN = "vaultdynamicsecret.secrets.hashicorp.com/finalizer";

test("a finalizer that another program adds meanwhile stays", async () => {
  await using api = await FakeResources.start();
  const resource = (finalizers: readonly string[]) =>
    api.put(PATH, { kind: "VaultDynamicSecret", metadata: { name: "", uid: "", finalizers }, spec: {} });
  resource([OWN]);
  let hasAdded = false;
  const cleanUp = async () => {
    if (!hasAdded) resource([OWN, "other"]);
    hasAdded = true;
  };
  const end = async () => {
    const owner = api.objects.get(PATH) as KubernetesObject;
    await finalize({ cluster: api.client, owner, path: PATH, cleanUp, logger: recordingLogger() });
  };
  await assert.rejects(end, /409/);
  await end();
  assert.deepEqual(api.objects.get(PATH)?.metadata.finalizers, ["other"]);
});

test("a busy API delays the end of a resource, a deleted account does not", async () => {
  await using api = await FakeResources.start();
  const end = async (status: number) => {
    const metadata = { name: "", uid: "", finalizers: [OWN] };
    const owner = api.put(PATH, { kind: "VaultDynamicSecret", metadata, spec: {} });
    const cleanUp = () => Promise.reject(new KubernetesError(status, "no token"));
    await finalize({ cluster: api.client, owner, path: PATH, cleanUp, logger: recordingLogger() });
  };
  await assert.rejects(end(429), /429/);
  await end(404);
  assert.deepEqual(api.objects.get(PATH)?.metadata.finalizers, []);
});

test("clearing a TLS Secret keeps the keys that Kubernetes requires", async () => {
  await using api = await FakeResources.start();
  const secret = "/api/v1/namespaces/shop/secrets/tls";
  api.put(secret, {
    type: "kubernetes.io/tls",
    data: { "tls.crt": "YQ==", "tls.key": "Yg==", "ca.crt": "Yw==" },
  });
  const metadata = { name: "", uid: "", finalizers: ["vaultpkisecrets.secrets.hashicorp.com/finalizer"] };
  const spec = { clear: true, destination: { name: "tls" } };
  const owner = api.put(PATH, { kind: "VaultPKISecret", metadata, spec });
  await finalize({
    cluster: api.client,
    owner,
    path: PATH,
    cleanUp: async () => {},
    logger: recordingLogger(),
  });
  assert.deepEqual(api.objects.get(secret)?.data, { "tls.crt": "", "tls.key": "" });
});
