// Injector and agents in the image: started as Vault's chart starts the injector, and with no more rights, memory and folders
// than an injected container has.
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { connect } from "node:tls";
import { applyPatch, type Operation } from "rfc6902";
import { Wait } from "testcontainers";
import { CofferContainer, endOf, execIn, IMAGE } from "#test/containers/coffer-container.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import type { AgentContainer } from "#test/injector/pod-on-disk.ts";
import { until } from "#test/until.ts";

const ANNOTATIONS = {
  "agent-inject": "true",
  "auth-type": "approle",
  "auth-path": "auth/approle",
  "agent-extra-secret": "approle",
  "auth-config-role-id-file-path": "/vault/custom/role-id",
  "auth-config-secret-id-file-path": "/vault/custom/secret-id",
  "auth-config-remove-secret-id-file-after-reading": "false",
  "agent-inject-secret-db": "secret/data/db",
  "agent-inject-template-db": '{{ with secret "secret/data/db" }}{{ .Data.data.url }}{{ end }}',
  "template-static-secret-render-interval": "1s",
};
const folder = mkdtempSync(join(tmpdir(), "coffer-injected-"));
after(() => rmSync(folder, { recursive: true, force: true }));

/** The folder of a volume. Everybody may write there, as the user is one of the container's. */
function volume(name: string): string {
  const path = join(folder, name);
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o777);
  return path;
}

async function certificateOf(port: number): Promise<string> {
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false });
  await new Promise((resolve, reject) => socket.once("secureConnect", resolve).once("error", reject));
  const pem = socket.getPeerX509Certificate()?.toString() ?? "";
  socket.destroy();
  return pem;
}

async function injectedAgents(t: TestContext, address: string): Promise<AgentContainer[]> {
  const injector = await new CofferContainer()
    .withUser("100:1000")
    .withDroppedCapabilities("ALL")
    .withSecurityOpt("no-new-privileges")
    .withEnvironment({
      AGENT_INJECT_LISTEN: ":8080",
      AGENT_INJECT_VAULT_ADDR: address,
      AGENT_INJECT_VAULT_IMAGE: IMAGE,
      AGENT_INJECT_TLS_AUTO_HOSTS: "localhost",
    })
    .withExposedPorts(8080)
    .withCommand(["agent-inject", "2>&1"])
    .withWaitStrategy(Wait.forLogMessage(/the injector is listening/))
    .start();
  t.after(() => injector.stop());
  const port = injector.getMappedPort(8080);
  using client = new HttpClient({ address: `https://localhost:${port}`, ca: await certificateOf(port) });
  const annotations = Object.entries(ANNOTATIONS).map(([name, text]) => [
    `vault.hashicorp.com/${name}`,
    text,
  ]);
  const mount = { name: "token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" };
  const pod = {
    metadata: { annotations: Object.fromEntries(annotations) },
    spec: { containers: [{ name: "web", volumeMounts: [mount] }], initContainers: [] },
  };
  const body = { request: { uid: "1", namespace: "shop", object: pod } };
  const headers = { "Content-Type": "application/json" };
  const { response } = (await client.send({ method: "POST", path: "/mutate", body, headers })).expect(
    200,
  ).json;
  applyPatch(pod, JSON.parse(Buffer.from(response.patch, "base64").toString()) as Operation[]);
  return [...pod.spec.initContainers, ...pod.spec.containers.slice(1)] as unknown as AgentContainer[];
}

/** With what the injector's patch gives it: a read-only root, no rights, 128 MiB, and the user of its pod. */
function containerOf({ command, args, env, volumeMounts }: AgentContainer): CofferContainer {
  const container = new CofferContainer()
    .withReadOnlyRoot()
    .withUser("1500:1500")
    .withDroppedCapabilities("ALL")
    .withSecurityOpt("no-new-privileges")
    .withResourcesQuota({ memory: 0.125 })
    .withEntrypoint([...command])
    .withCommand([...args])
    .withEnvironment(Object.fromEntries(env.map(({ name, value = "" }) => [name, value])));
  return container.withBindMounts(
    volumeMounts.map(({ name, mountPath }) => ({ source: volume(name), target: mountPath })),
  ) as CofferContainer;
}

test("the injector starts as in the chart, and its agents write and renew a file", async (t) => {
  const vault = await new CofferContainer().withEnvironment({ VAULT_DEV_ROOT_TOKEN_ID: "root" }).serving(t);
  const script = `
    vault kv put secret/db url=first
    vault auth enable approle
    echo 'path "secret/data/db" { capabilities = ["read"] }' | vault policy write web -
    vault write auth/approle/role/web token_policies=web`;
  await execIn(vault, ["/bin/sh", "-ec", script]);
  const roleId = await execIn(vault, ["vault", "read", "-field=role_id", "auth/approle/role/web/role-id"]);
  const secretId = ["vault", "write", "-force", "-field=secret_id", "auth/approle/role/web/secret-id"];
  writeFileSync(join(volume("extra-secrets"), "role-id"), roleId);
  writeFileSync(join(volume("extra-secrets"), "secret-id"), await execIn(vault, secretId));

  const agents = await injectedAgents(t, `http://${vault.getIpAddress("bridge")}:8200`);
  const [init, resident] = agents.map(containerOf);
  assert.ok(init && resident);
  const { exitCode, output } = await init.outcome();
  assert.equal(exitCode, 0, output);
  const file = join(volume("vault-secrets"), "db");
  assert.equal(readFileSync(file, "utf8"), "first");

  const running = await resident.withWaitStrategy(Wait.forLogMessage(/logged in/)).start();
  t.after(() => running.stop());
  await execIn(vault, ["vault", "kv", "put", "secret/db", "url=second"]);
  await until("the changed file", () => readFileSync(file, "utf8") === "second" || undefined, 30_000);
  await execIn(running, ["/bin/sh", "-c", "kill -SIGTERM $(pidof vault)"], {});
  assert.equal((await endOf(running)).exitCode, 0);
});
