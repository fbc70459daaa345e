// A DR failover after the old primary has changed keys, members and credentials that the secondary never saw.
import assert from "node:assert/strict";
import { globSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { NodeNetwork } from "#apps/chaos/local/network/node-network.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { retryJoin, startCluster, startNodes } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const FAILOVER = "/v1/sys/site/take-over";
const REMOVE = "/v1/sys/storage/raft/remove-peer";
const SNAPSHOT = "/v1/sys/storage/raft/snapshot";
/** Shared, so that a snapshot of one cluster unseals in another. */
const SEAL = { hcl: `seal "static" {\n current_key_id = "k"\n current_key = "${"ab".repeat(32)}"\n}` };

interface LostWrite {
  readonly accessor: string;
  readonly operation: string;
  readonly path: string;
  readonly targets: readonly { readonly type: string; readonly id: string }[];
}

/** One node at geneva, the primary, and one at zurich. */
async function twoSites(t: TestContext) {
  const network = new NodeNetwork();
  const storageOf = (name: string): string => `site = "${name === "node1" ? "geneva" : "zurich"}"`;
  const cluster = await startNodes({ nodes: 2, network, storageOf, seal: SEAL });
  t.after(async () => {
    if (!t.passed) process.stderr.write(cluster.output);
    await cluster[Symbol.asyncDispose]();
    network[Symbol.dispose]();
  });
  const made = await cluster
    .node(0)
    .client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  cluster.rootToken = made.expect(200).json.root_token;
  const [geneva, zurich] = [cluster.root(cluster.node(0)), cluster.root(cluster.node(1))];
  await writeUntilTaken(geneva, "/v1/sys/mounts/kv", { type: "kv" });
  await until(
    "zurich has joined",
    () => cluster.output.split("stored the root key for this site").length > 2,
  );
  const links = [network.link("node1", "node2"), network.link("node2", "node1")];
  return {
    cluster,
    recoveryKey: made.json.recovery_keys[0] as string,
    geneva,
    zurich,
    async partition(): Promise<void> {
      await writeUntilTaken(geneva, "/v1/kv/before", { at: "geneva" });
      await until("zurich has caught up", async () => (await zurich.get("/v1/kv/before")).expect(200));
      for (const link of links) link.cut();
    },
    async failOver(): Promise<void> {
      await until("zurich fails over", async () => (await zurich.put(FAILOVER, { force: true })).expect(200));
      await writeUntilTaken(zurich, "/v1/kv/after", { at: "zurich" });
    },
    heal(): void {
      for (const link of links) link.heal();
    },
    follows: () => until("geneva follows", async () => (await geneva.get("/v1/kv/after")).expect(200)),
  };
}

function lostAt(node: HttpClient): Promise<{ writes: LostWrite[]; snapshot: string; is_complete: boolean }> {
  return until("the replaced state is saved", async () => {
    const [list] = (await node.get("/v1/sys/site/missing-writes")).expect(200).data.take_overs;
    return list?.snapshot ? list : undefined;
  });
}

test("after key changes and the removal of the secondary, the old primary follows and keeps what it lost", async (t) => {
  const { geneva, zurich, ...sites } = await twoSites(t);
  const create = async (body: object) =>
    (await geneva.put("/v1/auth/token/create", body)).expect(200).json.auth;
  const [leaked, single] = [await create({}), await create({ num_uses: 1 })];
  await writeUntilTaken(geneva, "/v1/sys/mounts/pki", { type: "pki" });
  (await geneva.put("/v1/pki/root/generate/internal", { common_name: "ca", key_type: "ec" })).expect(200);
  await writeUntilTaken(geneva, "/v1/pki/roles/r", {
    allow_any_name: true,
    key_type: "ec",
    generate_lease: true,
  });
  const { id: entity } = (await geneva.put("/v1/identity/entity", {})).expect(200).data;
  await writeUntilTaken(geneva, "/v1/sys/auth/approle", { type: "approle" });
  await writeUntilTaken(geneva, "/v1/auth/approle/role/r", {});
  const secret = (await geneva.put("/v1/auth/approle/role/r/secret-id", {})).expect(200).data;
  assert.match((await geneva.put(FAILOVER, {})).expect(400).text, /already the primary/);
  await sites.partition();
  await writeUntilTaken(geneva, "/v1/sys/rotate", {});
  await writeUntilTaken(geneva, "/v1/sys/rotate/root", {});
  await writeUntilTaken(geneva, REMOVE, { server_id: "node2" });
  const accessors = async (): Promise<string[]> =>
    (await geneva.get("/v1/auth/token/accessors?list=true")).data.keys;
  const known = await accessors();
  const { nonce } = (await geneva.put("/v1/sys/generate-root/attempt", {})).expect(200).json;
  (await geneva.put("/v1/sys/generate-root/update", { nonce, key: sites.recoveryKey })).expect(200);
  const generated = (await accessors()).find((accessor) => !known.includes(accessor));
  await writeUntilTaken(geneva, "/v1/auth/token/revoke", { token: leaked.client_token });
  (await sites.cluster.node(0).as(single.client_token).get("/v1/kv/before")).expect(200);
  const issued = (await geneva.put("/v1/pki/issue/r", { common_name: "a", ttl: "1h" })).expect(200);
  await writeUntilTaken(geneva, "/v1/pki/revoke", { certificate: issued.data.certificate });
  await writeUntilTaken(geneva, "/v1/identity/entity", { id: entity, disabled: true });
  await writeUntilTaken(geneva, "/v1/identity/entity/batch-delete", { entity_ids: [entity] });
  await writeUntilTaken(geneva, "/v1/auth/approle/role/r/secret-id/destroy", { secret_id: secret.secret_id });
  await writeUntilTaken(geneva, "/v1/sys/remount", { from: "auth/approle", to: "auth/apps" });
  await writeUntilTaken(geneva, "/v1/kv/lost", { at: "geneva", name: "a secret value" });
  (await geneva.delete("/v1/kv/before")).expect(204);
  await sites.failOver();
  sites.heal();
  await sites.follows();
  (await zurich.get("/v1/sys/health")).expect(200);

  const { writes, snapshot, is_complete: isComplete } = await lostAt(geneva);
  const lines = writes.map(({ operation, path, targets }) =>
    [operation, path, ...targets.map(({ id }) => id)].join(" "),
  );
  const { serial_number: serial } = issued.data;
  const expected = [
    "rekey ",
    "update sys/storage/raft/remove-peer node2",
    `update sys/generate-root/update ${generated}`,
    `update auth/token/revoke ${leaked.accessor}`,
    `use  ${single.accessor}`,
    `update pki/issue/r ${serial} ${issued.json.lease_id}`,
    `update pki/revoke ${serial}`,
    `update identity/entity ${entity}`,
    `update identity/entity/batch-delete ${entity}`,
    `update auth/approle/role/r/secret-id/destroy ${secret.secret_id_accessor}`,
    "update sys/remount auth/approle auth/apps",
    "create kv/lost",
    "delete kv/before",
  ];
  assert.deepEqual(
    [isComplete, lines.filter((line) => expected.includes(line))],
    [true, expected],
    lines.join("\n"),
  );

  await using spare = await startCluster({ nodes: 1, seal: SEAL });
  (
    await spare
      .root(spare.node(0))
      .send({ method: "POST", path: `${SNAPSHOT}-force`, body: readFileSync(snapshot) })
  ).expect(204);
  const restored = spare.node(0).as(sites.cluster.rootToken);
  await until("the snapshot has the lost write", async () => (await restored.get("/v1/kv/lost")).expect(200));
});

test("an old primary that lost power replays its log before it saves its data", async (t) => {
  const { geneva, cluster, ...sites } = await twoSites(t);
  await sites.partition();
  // Enough to make the replay slower than the new primary's greeting, but too little for a checkpoint.
  const fields = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [at, "x".repeat(1000)]));
  for (let at = 0; at < 350; at++) await writeUntilTaken(geneva, `/v1/kv/filler/${at}`, fields);
  await writeUntilTaken(geneva, "/v1/kv/only-in-the-log", { at: "geneva" });
  // The commit index becomes durable with the next write.
  await writeUntilTaken(geneva, "/v1/kv/last", { at: "geneva" });
  const node = cluster.node(0);
  await node.end("SIGKILL");
  for (const unsynced of globSync(join(node.dataDirectory, "state/*.log"))) truncateSync(unsynced);
  await sites.failOver();
  sites.heal();
  await node.start();
  const { snapshot } = await lostAt(geneva);
  assert.ok(gunzipSync(readFileSync(snapshot)).includes("only-in-the-log"));
});

test("after a power loss, the saved snapshot has the last acknowledged write", async (t) => {
  const { geneva, cluster, ...sites } = await twoSites(t);
  await sites.partition();
  const node = cluster.node(0);
  await writeUntilTaken(geneva, "/v1/kv/before", { at: "the end" });
  await node.end("SIGKILL");
  for (const unsynced of globSync(join(node.dataDirectory, "state/*.log"))) truncateSync(unsynced);
  // A sole voter that starts before it learns of the failover would commit its whole log.
  const file = join(node.dataDirectory, "node.json");
  const halt = { kind: "pledged", pledge: "p" };
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), halt }));
  await sites.failOver();
  sites.heal();
  await node.start();
  await sites.follows();
  const body = readFileSync((await lostAt(geneva)).snapshot);

  await using spare = await startCluster({ nodes: 1, seal: SEAL });
  (await spare.root(spare.node(0)).send({ method: "POST", path: `${SNAPSHOT}-force`, body })).expect(204);
  const restored = spare.node(0).as(cluster.rootToken);
  const { data } = await until("it is restored", async () =>
    (await restored.get("/v1/kv/before")).expect(200),
  );
  assert.deepEqual(data, { at: "the end" });
});

test("sites that have removed each other leave one primary, and the old one still lists its lost writes", async (t) => {
  const { geneva, zurich, ...sites } = await twoSites(t);
  await sites.partition();
  await writeUntilTaken(geneva, REMOVE, { server_id: "node2" });
  await writeUntilTaken(geneva, "/v1/kv/lost", { at: "geneva" });
  await sites.failOver();
  await writeUntilTaken(zurich, REMOVE, { server_id: "node1" });
  sites.heal();
  assert.ok((await lostAt(geneva)).writes.some(({ path }) => path === "kv/lost"));
  await until("geneva knows", () => sites.cluster.output.includes("the new primary has removed this node"));
  (await geneva.get("/v1/sys/health")).expect(472);
  (await zurich.get("/v1/sys/health")).expect(200);
});

test("a retired secondary learns of its removal, and its site can be retired only after that removal", async (t) => {
  const { geneva, zurich, ...sites } = await twoSites(t);
  await sites.partition();
  const retire = () => geneva.put("/v1/sys/site/retire", { site: "zurich" });
  assert.match((await retire()).expect(400).text, /first remove node2/);
  await writeUntilTaken(geneva, REMOVE, { server_id: "node2" });
  assert.deepEqual((await retire()).expect(200).data.nodes, ["node2"]);
  sites.heal();
  await until("zurich seals", async () => (await zurich.get("/v1/sys/seal-status")).json.sealed === true);
});

test("an old primary that has restored another cluster's snapshot follows too", async (t) => {
  await using other = await startCluster({ nodes: 1, seal: SEAL });
  const { bytes } = (await other.root(other.node(0)).get(SNAPSHOT)).expect(200);
  const { geneva, ...sites } = await twoSites(t);
  await sites.partition();
  (await geneva.send({ method: "POST", path: `${SNAPSHOT}-force`, body: bytes })).expect(204);
  const restored = sites.cluster.node(0).as(other.rootToken);
  await until("it serves the other cluster's data", async () =>
    (await restored.get("/v1/sys/site")).expect(200),
  );
  await sites.failOver();
  sites.heal();
  await sites.follows();
});

test("the documented token cancels and promotes, unless a policy denies the path", async (t) => {
  const { geneva, cluster, partition } = await twoSites(t);
  const promote = "sys/replication/dr/secondary/promote";
  const rule = 'path "sys/site/take-over" { capabilities = ["read", "update", "sudo"] }';
  await writeUntilTaken(geneva, "/v1/sys/policies/acl/failover", { policy: rule });
  await writeUntilTaken(geneva, "/v1/sys/policies/acl/deny", {
    policy: `path "${promote}" { capabilities = ["deny"] }`,
  });
  const tokenWith = async (...policies: string[]): Promise<string> =>
    (await geneva.put("/v1/auth/token/create", { policies, type: "batch", no_parent: true })).expect(200).json
      .auth.client_token;
  const [token, denied, plain] = [
    await tokenWith("failover"),
    await tokenWith("failover", "deny"),
    await tokenWith("default"),
  ];
  await partition();
  const node = cluster.node(1);
  const promoteWith = (dr_operation_token: string) =>
    node.client.put(`/v1/${promote}`, { dr_operation_token, force: true });
  (await node.as(plain).delete(FAILOVER)).expect(403);
  (await node.as(token).delete(FAILOVER)).expect(204);
  (await node.client.put(`${FAILOVER}/with-keys`, { cancel: true, keys: ["00"] })).expect(400);
  for (const rejected of [plain, denied]) (await promoteWith(rejected)).expect(403);
  (await promoteWith(token)).expect(200);
});

test("a lost write's name is shown only if a list that exists shows it", async (t) => {
  const { geneva, zurich, ...sites } = await twoSites(t);
  await writeUntilTaken(geneva, "/v1/sys/namespaces/team", {});
  await writeUntilTaken(geneva, "/v1/team/sys/mounts/v2", { type: "kv-v2" });
  await writeUntilTaken(geneva, "/v1/sys/mounts/transit", { type: "transit" });
  await writeUntilTaken(geneva, "/v1/transit/keys/hidden", {});
  const policy = `path "sys/site/missing-writes" { capabilities = ["read", "sudo"] }
    path "*" { capabilities = ["list"] }
    path "transit/keys/" { capabilities = ["deny"] }
    path "team/v2/metadata/hr/*" { capabilities = ["deny"] }`;
  await writeUntilTaken(geneva, "/v1/sys/policies/acl/lists", { policy });
  const { auth } = (await geneva.put("/v1/auth/token/create", { policies: ["lists"] })).expect(200).json;
  await sites.partition();
  await writeUntilTaken(geneva, "/v1/team/v2/data/hr/hidden", { data: { a: 1 } });
  await writeUntilTaken(geneva, "/v1/transit/keys/hidden/rotate", {});
  await writeUntilTaken(geneva, "/v1/team/v2/data/shop/shown", { data: { a: 1 } });
  await writeUntilTaken(geneva, "/v1/kv/shown", { a: 1 });
  await sites.failOver();
  sites.heal();
  await sites.follows();
  const { writes } = await lostAt(sites.cluster.node(0).as(auth.client_token));
  assert.deepEqual(
    writes.map(({ path }) => path),
    ["…", "…", "team/v2/data/shop/shown", "kv/shown"],
  );
});

test("a lost write hides what needs sudo, or is denied in its stored spelling or by a parameter rule", async (t) => {
  const { geneva, zurich, ...sites } = await twoSites(t);
  await writeUntilTaken(geneva, "/v1/sys/auth/userpass", { type: "userpass" });
  const policy = `path "sys/site/missing-writes" { capabilities = ["read", "sudo"] }
    path "sys/config/*" { capabilities = ["read", "list"] }
    path "auth/userpass/users/*" { capabilities = ["read"] }
    path "auth/token/lookup-accessor" {
      capabilities = ["update"]
      allowed_parameters = { accessor = ["another"] }
    }
    path "auth/userpass/users/hidden" { capabilities = ["deny"] }`;
  await writeUntilTaken(geneva, "/v1/sys/policies/acl/reads", { policy });
  const { auth } = (await geneva.put("/v1/auth/token/create", { policies: ["reads"] })).expect(200).json;
  await sites.partition();
  await writeUntilTaken(geneva, "/v1/sys/config/ui/headers/X-Hidden", { values: ["a"] });
  for (const name of ["HIDDEN", "SHOWN"])
    await writeUntilTaken(geneva, `/v1/auth/userpass/users/${name}`, { password: "long-enough" });
  await sites.failOver();
  sites.heal();
  await sites.follows();
  const { writes } = await lostAt(sites.cluster.node(0).as(auth.client_token));
  assert.deepEqual(
    writes.map(({ path, accessor }) => `${path} by ${accessor}`),
    ["… by …", "… by …", "auth/userpass/users/SHOWN by …"],
  );
});

test("a node that joins after a failover learns which primary was replaced", async (t) => {
  const { cluster, ...sites } = await twoSites(t);
  await sites.partition();
  await sites.failOver();
  const joined = await cluster.add({
    storage: `site = "basel"\n${retryJoin(Number(new URL(cluster.node(1).address).port))}`,
  });
  await joined.start();
  await until("its own failover would demote geneva too", () => {
    const record = JSON.parse(readFileSync(join(joined.dataDirectory, "node.json"), "utf8"));
    return record.cluster?.replaced?.length === 1;
  });
});

async function recover(node: ClusterNode): Promise<void> {
  await node.end("SIGTERM");
  const { code } = await runCommand(`operator raft recover ${node.dataDirectory}`, {
    responses: [node.name],
  });
  assert.equal(code, 0);
  await node.start();
}

test("the old primary stops and saves its lost writes after a recovery at the new primary", async (t) => {
  const { cluster, geneva, ...sites } = await twoSites(t);
  await sites.partition();
  await writeUntilTaken(geneva, "/v1/kv/lost", { at: "geneva" });
  await writeUntilTaken(geneva, REMOVE, { server_id: "node2" });
  await sites.failOver();
  await recover(cluster.node(1));
  sites.heal();
  assert.ok((await lostAt(geneva)).writes.some(({ path }) => path === "kv/lost"));
  (await geneva.get("/v1/sys/health")).expect(472);
});

test("a node that joined the old primary after a recovery there is demoted too", async (t) => {
  const { cluster, ...sites } = await twoSites(t);
  await sites.partition();
  await sites.failOver();
  await recover(cluster.node(0));
  const joined = await cluster.add({
    storage: `site = "geneva"\n${retryJoin(Number(new URL(cluster.node(0).address).port))}`,
  });
  await joined.start();
  await until("it has joined", async () => (await cluster.root(joined).get("/v1/kv/before")).expect(200));
  sites.heal();
  await until("it is demoted", async () => (await joined.client.get("/v1/sys/health")).expect(472));
});
