import assert from "node:assert/strict";
import { test } from "node:test";
import { deleteAndWait } from "#apps/cli/commands/kubernetes/replace-pod.ts";
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";

const pod = (uid: string, status: string): string =>
  JSON.stringify({ metadata: { uid }, status: { conditions: [{ type: "Ready", status }] } });
const noPause = async (): Promise<void> => {};

test("waits while the pod terminates, is missing, and starts", async () => {
  const responses = [pod("old", "True"), pod("old", "True"), "", pod("new", "False"), pod("new", "True")];
  const methods: string[] = [];
  await deleteAndWait(async (method) => {
    methods.push(method);
    return responses.shift() || Promise.reject(new KubernetesError(404, "not found"));
  }, noPause);
  assert.deepEqual(methods, ["DELETE", "GET", "GET", "GET", "GET"]);
});

test("fails if no new pod becomes ready", async () => {
  await assert.rejects(
    deleteAndWait(async () => pod("old", "True"), noPause),
    /no new pod was ready after 240 s/,
  );
});
