import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { SEAL } from "#test/conditions/world.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const PAUSE = "/v1/sys/leases/pause";
const plugins = new PluginDirectory();
const cluster = await startCluster({ nodes: 1, seal: { hcl: SEAL }, config: plugins.config });
after(async () => {
  await cluster[Symbol.asyncDispose]();
  plugins[Symbol.dispose]();
});
const node = cluster.node(0);
const root = cluster.root(node);
await writeUntilTaken(root, "/v1/sys/plugins/catalog/secret/ledger", plugins.registration());
await writeUntilTaken(root, "/v1/sys/mounts/books", { type: "ledger" });

async function restart(setting = ""): Promise<void> {
  node.configure(`${SEAL}${plugins.config}\n${setting}`);
  await node.restart();
  await cluster.whole();
}

/** Creates an account, and asserts that its revocation is rejected as paused. */
async function assertPaused(): Promise<void> {
  const { lease_id } = (await root.get("/v1/books/creds/reader")).expect(200).json;
  const revocation = await root.put("/v1/sys/leases/revoke", { lease_id });
  assert.match(revocation.expect(502).text, /an operator has paused background work/);
  const { status, conditions } = (await root.get("/v1/sys/conditions")).expect(200).data;
  assert.equal(status, "fail");
  assert.ok(conditions.some(({ name }: { name: string }) => name === "work-paused"));
  assert.equal(plugins.accounts.length, 1);
}

const revoked = () => until("the account is gone", () => plugins.accounts.length === 0);

test("the pause requires sudo", async () => {
  const policy = 'path "sys/leases/*" { capabilities = ["create", "read", "update", "delete"] }';
  await writeUntilTaken(root, "/v1/sys/policies/acl/leases", { policy });
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["leases"] })).expect(200).json;
  (await node.as(auth.client_token).put(PAUSE, {})).expect(403);
});

test("the command delays revocations across a restart and a release, until it is undone", async () => {
  (await root.put(PAUSE, {})).expect(200);
  await restart();
  (await root.put("/v1/sys/leases/release", {})).expect(204);
  await assertPaused();
  (await root.delete(PAUSE)).expect(204);
  await revoked();
});

test("expired and revoked tokens are rejected during a pause", async () => {
  (await root.put(PAUSE, {})).expect(200);
  const create = async (by: typeof root, fields: object) =>
    node.as((await by.put("/v1/auth/token/create", fields)).expect(200).json.auth.client_token);
  const [brief, parent] = [await create(root, { ttl: "1s" }), await create(root, {})];
  const child = await create(parent, {});
  assert.ok((await parent.put("/v1/auth/token/revoke-self", {})).status < 300);
  (await child.get("/v1/auth/token/lookup-self")).expect(403);
  await until(
    "the token has expired",
    async () => (await brief.get("/v1/auth/token/lookup-self")).status === 403,
  );
  (await root.delete(PAUSE)).expect(204);
});

test("an integrity check ends during a pause, and compares the accounts after it", async () => {
  const skipped = /not checked: background work is paused/;
  const result = () =>
    until("the check has ended", async () => {
      const { data } = (await root.get("/v1/sys/verification")).expect(200);
      return data.waiting_for.length === 0 ? JSON.stringify(data.findings) : undefined;
    });
  (await root.put(PAUSE, {})).expect(200);
  (await root.put("/v1/sys/verification", {})).expect(200);
  assert.match(await result(), skipped);
  (await root.delete(PAUSE)).expect(204);
  assert.doesNotMatch(await result(), skipped);
});

test("a restore neither lifts nor imposes the pause", async () => {
  const isPaused = async () =>
    (await until("the node serves", async () => (await root.get(PAUSE)).expect(200))).data.paused;
  const environment = { VAULT_ADDR: node.address, VAULT_TOKEN: cluster.rootToken };
  const snapshot = async (command: string, name: string) =>
    assert.equal(
      (await runCommand(`operator raft snapshot ${command} ${cluster.folder}/${name}`, { environment })).code,
      0,
    );
  await snapshot("save", "running");
  (await root.put(PAUSE, {})).expect(200);
  await snapshot("save", "paused");
  await snapshot("restore", "running");
  assert.equal(await isPaused(), true);
  (await root.delete(PAUSE)).expect(204);
  await snapshot("restore", "paused");
  assert.equal(await isPaused(), false);
});

test("the start option delays revocations, and the command says that it cannot undo that", async () => {
  await restart("pause_background_work = true");
  assert.match((await root.delete(PAUSE)).expect(200).text, /started with pause_background_work/);
  await assertPaused();
  await restart();
  await revoked();
});

test("force deletes a lease during a pause, without an attempt", async () => {
  const { lease_id } = (await root.get("/v1/books/creds/reader")).expect(200).json;
  (await root.put(PAUSE, {})).expect(200);
  (await root.put(`/v1/sys/leases/revoke-force/${lease_id}`, {})).expect(204);
  (await root.put("/v1/sys/leases/lookup", { lease_id })).expect(400);
  assert.equal(plugins.accounts.length, 1);
});
