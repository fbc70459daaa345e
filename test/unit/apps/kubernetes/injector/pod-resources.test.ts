import assert from "node:assert/strict";
import { test } from "node:test";
import { applyPatch } from "rfc6902";
import { RunningInjector } from "#test/injector/running-injector.ts";

test("in a pod with its own resources, an agent asks only for what its annotations say", async () => {
  await using injector = await RunningInjector.start({ AGENT_INJECT_VAULT_ADDR: "https://vault.test" });
  const annotations = {
    "vault.hashicorp.com/agent-inject": "true",
    "vault.hashicorp.com/role": "web",
    "vault.hashicorp.com/agent-limits-mem": "96Mi",
  };
  const volumeMounts = [{ name: "token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" }];
  const containers: { name: string; volumeMounts: object[]; resources?: object }[] = [
    { name: "web", volumeMounts },
  ];
  const pod = { metadata: { annotations }, spec: { resources: { requests: { cpu: "10m" } }, containers } };
  const { text } = await injector.review({ request: { uid: "1", namespace: "shop", object: pod } });
  applyPatch(pod, JSON.parse(Buffer.from(JSON.parse(text).response.patch, "base64").toString()));
  assert.deepEqual(pod.spec.containers[1]?.resources, { limits: { memory: "96Mi" } });
});
