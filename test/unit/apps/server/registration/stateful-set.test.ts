// The replica count of a pod's StatefulSet.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requireAllPodsListed, sizeReader } from "#apps/server/registration/stateful-set.ts";
import { FakeKubernetesApi } from "#test/fakes/fake-kubernetes-api.ts";

test("reads the scale subresource, which omits a count of zero", async () => {
  await using api = await FakeKubernetesApi.start();
  const settings = { namespace: "vault", podName: "coffer-0", statefulSet: "coffer" };
  const read = sizeReader(settings, { host: "127.0.0.1", port: api.port, serviceAccount: api.folder });
  for (const [spec, replicas] of [
    [{ replicas: 3 }, 3],
    [{}, 0],
  ] as const) {
    const path = "/apis/apps/v1/namespaces/vault/statefulsets/coffer/scale";
    api.objects.set(path, { metadata: { resourceVersion: "1" }, spec });
    assert.deepEqual(await read?.(), { name: "coffer", replicas });
  }
});

test("self-initialization requires a retry_join address for each of several pods", () => {
  const check = (replicas: number, listed: number) =>
    requireAllPodsListed({ name: "vault", replicas }, listed);
  check(1, 0);
  check(3, 3);
  assert.throws(() => check(3, 1), /has 3 replicas, but retry_join lists 1/);
});
