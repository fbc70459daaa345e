// The image, as users run Vault's image.
import assert from "node:assert/strict";
import { test } from "node:test";
import { VaultContainer } from "@testcontainers/vault";
import { CofferContainer, endOf, engineClient, execIn, IMAGE } from "#test/containers/coffer-container.ts";

const DEV = { VAULT_DEV_ROOT_TOKEN_ID: "root" };

/** The account that the server runs under. */
const SERVER_USER = ["sh", "-c", "stat -c %U /proc/$(pidof vault)"];

test("the module for Vault of testcontainers takes this image in its place", async () => {
  await using vault = await new VaultContainer(IMAGE)
    .withVaultToken("my-root-token")
    .withInitCommands("secrets enable transit", "write -f transit/keys/my-key", "kv put secret/a b=c")
    .start();
  const read = async (path: string): Promise<Record<string, unknown>> => {
    const headers = { "X-Vault-Token": vault.getRootToken() ?? "" };
    const response = await fetch(`${vault.getAddress()}/v1/${path}`, { headers });
    assert.equal(response.status, 200, path);
    return ((await response.json()) as { data: Record<string, unknown> }).data;
  };
  assert.equal((await read("transit/keys/my-key")).name, "my-key");
  assert.deepEqual((await read("secret/data/a")).data, { b: "c" });
});

test("without a command it is a server for development, with the token that is wished for", async (t) => {
  const container = await new CofferContainer().withEnvironment(DEV).withExposedPorts(8200).serving(t);
  const address = `http://${container.getHost()}:${container.getMappedPort(8200)}`;
  const response = await fetch(`${address}/v1/auth/token/lookup-self`, {
    headers: { "X-Vault-Token": "root" },
  });
  assert.equal(response.status, 200);
});

test("inside there are vault and sh, and the server is found by its name and is not root", async (t) => {
  const container = await new CofferContainer().withEnvironment(DEV).serving(t);
  const script = "vault kv put secret/a b=c >/dev/null && vault kv get -field=b secret/a";
  assert.equal(await execIn(container, ["/bin/sh", "-c", script]), "c");
  assert.equal(await execIn(container, SERVER_USER), "vault");
  assert.match(await execIn(container, ["pidof", "vault"]), /^\d+$/);
});

test("labels and metrics name the commit that it was built from", async (t) => {
  const container = await new CofferContainer().withEnvironment(DEV).withExposedPorts(8200).serving(t);
  const { Config } = await (await engineClient()).getImage(IMAGE).inspect();
  const commit = Config.Labels["org.opencontainers.image.revision"] ?? "";
  assert.match(commit, /^([0-9a-f]{12}(-dirty)?|unknown)$/);
  const address = `http://${container.getHost()}:${container.getMappedPort(8200)}`;
  const metrics = await fetch(`${address}/v1/sys/metrics?format=prometheus`, {
    headers: { "X-Vault-Token": "root" },
  });
  assert.match(await metrics.text(), new RegExp(`^coffer_build_info\\{.*commit="${commit}"`, "m"));
});

test("CVE-2020-35192: nobody in the image has a password, not even a blank one", async () => {
  const { output } = await new CofferContainer()
    .withUser("0")
    .withEntrypoint(["/bin/sh", "-c", "cat /etc/shadow"])
    .outcome();
  const accounts = output
    .trim()
    .split("\n")
    .map((line) => line.split(":"));
  assert.ok(accounts.some(([name]) => name === "root"));
  for (const [name = "", password = ""] of accounts) assert.match(password, /^[!*]/, name);
});

test("a read-only root, any user of group 0, no permissions and no new ones: it runs", async (t) => {
  await new CofferContainer()
    .withReadOnlyRoot()
    .withTmpFs({ "/tmp": "" })
    .withDroppedCapabilities("ALL")
    .withSecurityOpt("no-new-privileges")
    .withUser("1000650000:0")
    .withEnvironment(DEV)
    .serving(t);
});

test("root without the right to change users: it says that it stays root, and serves", async (t) => {
  const container = await new CofferContainer()
    .withUser("0")
    .withDroppedCapabilities("ALL")
    .withEnvironment(DEV)
    .serving(t);
  await container.stop({ timeout: 30_000, remove: false });
  const { exitCode, output } = await endOf(container);
  assert.equal(exitCode, 0);
  assert.match(output, /stays user 0, since this container may not change users/);
});

test("a read-only root without a folder for temporary files: one sentence that says what is missing", async () => {
  const dev = await new CofferContainer().withReadOnlyRoot().withEnvironment(DEV).outcome();
  assert.equal(dev.exitCode, 1);
  assert.match(dev.output, /^Error starting the server: .*\/tmp.*read-only.*\n$/);
  const local = await new CofferContainer()
    .withReadOnlyRoot()
    .withEnvironment({ VAULT_LOCAL_CONFIG: '{"ui":true}' })
    .withCommand(["server"])
    .outcome();
  assert.equal(local.exitCode, 1);
  assert.match(local.output, /^VAULT_LOCAL_CONFIG can be kept neither .* --tmpfs \/tmp\)\n$/);
});

test("SIGTERM from the engine, or by name as in a chart's preStop, stops it gracefully", async (t) => {
  for (const how of ["engine", "name"]) {
    const container = await new CofferContainer().serving(t);
    const startedMs = performance.now();
    if (how === "engine") await container.stop({ timeout: 30_000, remove: false });
    else await execIn(container, ["sh", "-c", "kill -SIGTERM $(pidof vault)"]);
    const { exitCode, output } = await endOf(container);
    assert.equal(exitCode, 0, how);
    assert.ok(performance.now() - startedMs < 15_000);
    assert.match(output, /shutting down/);
  }
});

test("a configuration from the environment; root in the container gives itself up", async (t) => {
  const VAULT_LOCAL_CONFIG = JSON.stringify({
    storage: { raft: { path: "/vault/file", node_id: "one" } },
    listener: [{ tcp: { address: "0.0.0.0:8200", tls_disable: true } }],
    disable_mlock: true,
  });
  const usual = () => new CofferContainer().withEnvironment({ VAULT_LOCAL_CONFIG }).withCommand(["server"]);
  for (const container of [
    usual(),
    usual().withUser("100:1000"),
    usual().withReadOnlyRoot().withTmpFs({ "/tmp": "" }),
  ]) {
    assert.equal(await execIn(await container.serving(t, { status: 2 }), SERVER_USER), "vault");
  }
});

test("commands need no `vault` before them, and others run as they are", async () => {
  const run = (...command: string[]) => new CofferContainer().withCommand(command).outcome();
  assert.match((await run("version")).output, /^Vault v1\./);
  assert.match((await run("-version")).output, /^Vault v1\./);
  const { exitCode, output } = await run("status", "-address=http://127.0.0.1:1");
  assert.equal(exitCode, 1, output);
  assert.equal((await run("sh", "-c", "echo $0")).output, "sh\n");
});

test("a status is quick enough for a probe of three seconds", async (t) => {
  const container = await new CofferContainer().serving(t);
  const startedMs = performance.now();
  await execIn(container, ["vault", "status"]);
  assert.ok(performance.now() - startedMs < 3000);
});

test("an agent with a read-only root and any user ID starts from the compile cache", async () => {
  const { output } = await new CofferContainer()
    .withReadOnlyRoot()
    .withUser("1000650000:4321")
    .withEnvironment({ NODE_DEBUG_NATIVE: "COMPILE_CACHE" })
    .withCommand(["agent", "-help"])
    .outcome();
  assert.match(output, /agent-command\.js was accepted/);
});
