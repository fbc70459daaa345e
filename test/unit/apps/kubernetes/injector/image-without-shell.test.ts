// Agents from Coffer's released image, which has no shell.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyPatch } from "rfc6902";
import { loadSettings } from "#apps/agent/settings/load-settings.ts";
import { nodeFiles } from "#config/files/file-access.ts";
import { RunningInjector } from "#test/injector/running-injector.ts";

const IMAGE = "coffer:0.1.0";

async function agentsOf(injector: RunningInjector, annotations: Readonly<Record<string, string>>) {
  const wanted = {
    "agent-inject": "true",
    role: "web",
    "agent-inject-secret-db": "secret/db",
    ...annotations,
  };
  const named = Object.entries(wanted).map(([name, text]) => [`vault.hashicorp.com/${name}`, text]);
  const volumeMounts = [{ name: "token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" }];
  const pod = {
    metadata: { annotations: Object.fromEntries(named) },
    spec: { containers: [{ name: "web", volumeMounts }], initContainers: [] },
  };
  const { text } = await injector.review({ request: { uid: "1", namespace: "shop", object: pod } });
  applyPatch(pod, JSON.parse(Buffer.from(JSON.parse(text).response.patch, "base64").toString()));
  // biome-ignore lint/suspicious/noExplicitAny: containers as Kubernetes has them
  return [...pod.spec.initContainers, ...pod.spec.containers.slice(1)] as any[];
}

test("they start as programs, with their settings in a variable; agents of other images still get a shell", async () => {
  await using injector = await RunningInjector.start({
    AGENT_INJECT_VAULT_ADDR: "https://vault.vault.svc:8200",
    AGENT_INJECT_VAULT_IMAGE: IMAGE,
    AGENT_INJECT_IMAGE_WITHOUT_SHELL: IMAGE,
  });
  const own = await agentsOf(injector, { "agent-revoke-on-shutdown": "true" });
  assert.equal(own.length, 2);
  for (const { command, args, env } of own) {
    assert.deepEqual([command, args], [["vault", "agent"], []]);
    const environment = Object.fromEntries(
      env.map((one: { name: string; value?: string }) => [one.name, one.value ?? ""]),
    );
    const { settings, errors } = loadSettings({ paths: [], environment, files: nodeFiles });
    assert.deepEqual(errors, []);
    assert.equal(settings?.vault.address, "https://vault.vault.svc:8200");
    assert.equal(settings?.templates.length, 1);
  }
  assert.deepEqual(own[1].lifecycle.preStop.exec.command, [
    ...["vault", "token", "revoke", "-address=https://vault.vault.svc:8200", "-after=5s", "-self"],
  ]);
  for (const { command } of await agentsOf(injector, { "agent-image": "hashicorp/vault:2.0.4" }))
    assert.deepEqual(command, ["/bin/sh", "-ec"]);
});
