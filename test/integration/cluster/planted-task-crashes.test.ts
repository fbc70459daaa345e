// Each row plants a bug in one leader task on all three nodes. No node restarts until the row is judged.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { LEADER_TASKS, type LeaderTaskName } from "#apps/server/request/leader-tasks.ts";
import { declaredRequest, SELF_INIT_ENV, selfInitConfig } from "#test/cluster/self-init.ts";
import { startCluster, startNodes, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { type CrashKind, type CrashSite, PlantedCrashes } from "#test/crashes/planted-crashes.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { until } from "#test/until.ts";

interface Row extends CrashSite {
  /** Default: a step-down, after which every task runs its first round. */
  readonly cause?: (root: HttpClient) => Promise<unknown>;
  /** What the condition says. Default: the task's name. */
  readonly subject?: RegExp;
}

const stepDown = (root: HttpClient) => root.put("/v1/sys/step-down", {});

async function revokeLease(root: HttpClient): Promise<void> {
  const { lease_id } = (await root.get("/v1/books/creds/reader")).expect(200).json;
  await root.put("/v1/sys/leases/revoke", { lease_id, sync: false });
}

const ROWS: Record<LeaderTaskName, Row> = {
  "external work": {
    after: "async perform(work, stopped) {",
    cause: revokeLease,
    subject: /^the revocation of the lease books\/creds\/reader\//,
  },
  "uncertain passwords": {
    after: "async queues({ isFirst }) {",
    when: 'this.name.startsWith("an unfinished")',
  },
  expiry: {
    after: "async expire(transaction, due) {",
    cause: (root) => root.put("/v1/auth/token/create", { ttl: "1s", policies: ["default"] }),
    subject: /^the removal of the expired token /,
  },
  jobs: {
    after: "async #advance(key, transaction) {",
    cause: (root) => root.put("/v1/auth/token/tidy", {}),
    subject: /^the job .*tidy/,
  },
  "engine tasks": {
    after: "async perform([{ entry }], signal) {",
    when: 'entry.type === "transit"',
    subject: /^the periodic task of transit/,
  },
  "plugin starts": { after: "async #tryOpen(mount) {", subject: /^the start of the plugin$/ },
  "plugin tasks": { after: "async #runPeriodicWork(opened) {", subject: /^the periodic work of the plugin$/ },
  "scheduled snapshots": { after: "async takeDue(signal) {" },
  "snapshot metrics": { after: "const schedules = await this.#all();" },
  "account comparison": { after: "async function compareAccounts({ cache, transactor }, compare2) {" },
  "password check": { after: "async probe(signal) {" },
  "upgrade records": { after: "async check() {", when: 'this.constructor.name.endsWith("UpgradeSweeper")' },
  "barrier key rotation": { after: "async check(isFirst) {" },
  "abandoned restores": { after: "async function deleteAbandonedPieces(needs) {" },
  "expired policies": { after: "async sweep() {", when: 'this.constructor.name.endsWith("PolicySweeper")' },
  "daily integrity check": { after: "function verifyDaily(transaction, nowMs, isNew) {" },
  "usage count": { after: "async #count(signal) {" },
  "restore completion": {
    after: "if (isRestorePendingIn(cache)) await proveRestoredMembers(thread, owner);",
  },
  "identity mount": { after: "function addIdentityMount(transaction) {" },
  "audit salts": { after: "async function storeSalts(thread, audit) {" },
  autopilot: { after: "async #maintainSiteRecords() {" },
  admission: { after: "forwardingAddr, pins } = request();" },
  "version record": { after: "async function noteVersion(transactor, running) {" },
  "self-initialization": { after: "async #runRequests(stored, signal) {" },
};

const crashes = new PlantedCrashes(Object.values(ROWS));
const plugins = new PluginDirectory();
const cluster = await startCluster({ nodes: 3, config: plugins.config, envOf: crashes.envOf });
after(async () => {
  await cluster[Symbol.asyncDispose]();
  crashes[Symbol.dispose]();
  plugins[Symbol.dispose]();
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const first = cluster.root(cluster.node(0));
await writeUntilTaken(first, "/v1/sys/plugins/catalog/secret/ledger", plugins.registration());
await writeUntilTaken(first, "/v1/sys/mounts/books", { type: "ledger" });
await writeUntilTaken(first, "/v1/sys/mounts/transit", { type: "transit" });

async function setAside(of: TestCluster): Promise<string[]> {
  const { conditions } = (await of.root(await of.leader()).get("/v1/sys/conditions")).expect(200).data;
  return conditions.flatMap((one: { name: string; subject: string }) =>
    one.name === "work-set-aside" ? one.subject : [],
  );
}

/** Restarts the nodes that the previous row has ended, which lets its work be retried. */
async function restart(): Promise<void> {
  crashes.disarm();
  await Promise.all(cluster.nodes.map((node) => node.isRunning || node.start()));
  await cluster.whole();
}

async function repair(): Promise<void> {
  await restart();
  // An engine's task is retried in its next round, which can be a minute away.
  const isRetried = async () => (await setAside(cluster)).every((one) => one.startsWith("the periodic task"));
  await until("the work was retried", isRetried, 60_000);
  await until("the leases are revoked", () => plugins.accounts.length === 0, 60_000);
}

async function assertContained(of: TestCluster, name: LeaderTaskName, kind: CrashKind): Promise<void> {
  const row = ROWS[name];
  const { cause = stepDown, subject = new RegExp(`^the task "${name}"$`) } = row;
  const root = of.root(await of.leader());
  crashes.arm(row, kind);
  // The node may end before it responds.
  await cause(root).catch(() => {});
  await until("a node has exited", () => of.running.length < 3, 60_000);
  await until("the work is named", async () => (await setAside(of)).some((one) => subject.test(one)), 60_000);
  for (const node of of.running) await writeUntilTaken(of.root(node), "/v1/cubbyhole/healthy", { a: "1" });
  assert.equal(new Set(crashes.crashed).size, 1);
}

test("every leader task has a row", () => {
  assert.deepEqual(Object.keys(ROWS).sort(), Object.keys(LEADER_TASKS).sort());
});

for (const name of Object.keys(ROWS) as LeaderTaskName[]) {
  if (name === "self-initialization") continue;
  test(`a crash in the task "${name}" ends one node`, async () => {
    await repair();
    await assertContained(cluster, name, "throw");
  });
}

test("a revocation that exhausts its thread's memory ends one node", async () => {
  await repair();
  await assertContained(cluster, "external work", "out-of-memory");
});

test('a crash in the task "self-initialization" ends one node', async () => {
  await repair();
  // The last request always fails, so the task stays unfinished, and no login works.
  const config = selfInitConfig(declaredRequest("failing", "missing/a", '{ a = "1" }'));
  const envOf = (node: string) => ({ ...crashes.envOf(node), ...SELF_INIT_ENV });
  await using pending = await startNodes({ nodes: 3, config, envOf });
  await until(
    "three voters",
    () => String(pending.output.match(/promoted a member to voter.*/g)).match(/node\d/g)?.length === 2,
    60_000,
  );
  crashes.arm(ROWS["self-initialization"], "throw");
  await until("the task is named", () => /set aside.*self-initialization/.test(pending.output), 60_000);
  await pending.leader();
  assert.equal(new Set(crashes.crashed).size, 1);
});

test("other revocations continue, and force removes the lease that is set aside", async () => {
  await repair();
  await assertContained(cluster, "external work", "throw");
  crashes.disarm();
  const root = cluster.root(await cluster.leader());
  const { lease_id } = (await root.get("/v1/books/creds/reader")).expect(200).json;
  (await root.put("/v1/sys/leases/revoke", { lease_id })).expect(204);
  assert.equal(plugins.accounts.length, 1);
  (await root.put("/v1/sys/leases/revoke-force/books/creds", {})).expect(204);
  assert.deepEqual(
    (await setAside(cluster)).filter((one) => one.includes("lease")),
    [],
  );
});
