// The addresses that auto_join finds in the responses of a Kubernetes API.
import assert from "node:assert/strict";
import { after, beforeEach, test } from "node:test";
import { findMembers } from "#apps/server/main/cluster/join-targets.ts";
import { FakeKubernetesApi } from "#test/fakes/fake-kubernetes-api.ts";

const api = await FakeKubernetesApi.start();
after(() => api[Symbol.asyncDispose]());
beforeEach(() => {
  api.neighbours.length = 0;
  api.rejection = undefined;
});

const POD = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: String(api.port) };

function find(more = "", environment: Record<string, string> = POD) {
  const search = `provider=k8s namespace=vault label_selector=app=coffer service_account=${api.folder} ${more}`;
  return findMembers({ search, scheme: "https", port: 8200 }, environment);
}

test("pods are named by their addresses, or by their hosts'", async () => {
  const status = { phase: "Running", podIP: "fd00::7", hostIP: "10.0.0.7" };
  api.neighbours.push({ label: "app=coffer", status });
  assert.deepEqual(await find(), ["https://[fd00::7]:8200"]);
  assert.deepEqual(await find("host_network=true"), ["https://10.0.0.7:8200"]);
});

test("the reason for finding none is reported", async () => {
  await assert.rejects(find(), /auto_join found no ready pod/);
  api.rejection = { status: 403, message: "pods is forbidden: cannot list resource" };
  await assert.rejects(find(), /the Kubernetes API responded with 403: pods is forbidden/);
  await assert.rejects(find("", {}), /requires KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT/);
  await assert.rejects(find("provider=aws"), /auto_join contains a parameter twice/);
});
