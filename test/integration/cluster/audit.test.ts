// Each node writes audit entries to a disk of its own. One that cannot answers no request, and so must not lead.
import assert from "node:assert/strict";
import { lstatSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-audit-"));
const disk = (name: string) => join(folder, `audit-of-${name}`);
const cluster = await startCluster({
  nodes: 3,
  folder,
  configOf: (name) => `audit "file" "main" {
    options { file_path = "${disk(name)}/audit.log" }
  }`,
});
after(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

test("a leader whose audit disk is gone lets another node lead, and does not lead again while it is", async () => {
  const broken = await cluster.leader();
  await writeUntilTaken(cluster.root(broken), "/v1/cubbyhole/a", { value: "1" });
  rmSync(disk(broken.name), { recursive: true });
  writeFileSync(disk(broken.name), "no folder");
  const another = await until("another node leads", async () => {
    const leader = await cluster.leader();
    return leader === broken ? undefined : leader;
  });
  (await cluster.root(broken).get("/v1/cubbyhole/a")).expect(200);
  for (let round = 0; round < 3; round++) {
    (await cluster.root(another).put("/v1/sys/step-down")).expect(204);
    assert.notEqual(await cluster.leader(), broken);
  }
});

test("a user is found by the alias name that the events show", async () => {
  const root = cluster.root(await cluster.leader());
  (await root.put("/v1/auth/token/roles/staff", { allowed_entity_aliases: ["carla"] })).expect(204);
  const created = await root.put("/v1/auth/token/create/staff", {
    entity_alias: "carla",
    policies: ["default"],
  });
  await root.with({ token: created.expect(200).json.auth.client_token }).get("/v1/cubbyhole/a");
  const entity = await root.get(`/v1/identity/entity/id/${created.json.auth.entity_id}`);
  for (const name of ["carla", "carla @ token", `carla @ token (${entity.expect(200).json.data.name})`]) {
    const found = await root.get(`/v1/sys/internal/ui/activity?person=${encodeURIComponent(name)}`);
    assert.equal(found.expect(200).json.data.events[0]?.name, "carla", name);
  }
});

test("a user of a child namespace is found by name", async () => {
  const root = cluster.root(await cluster.leader());
  (await root.put("/v1/sys/namespaces/team")).expect(200);
  (await root.put("/v1/team/auth/token/roles/staff", { allowed_entity_aliases: ["dora"] })).expect(204);
  const created = await root.put("/v1/team/auth/token/create/staff", {
    entity_alias: "dora",
    policies: ["default"],
  });
  await root.with({ token: created.expect(200).json.auth.client_token }).get("/v1/team/cubbyhole/a");
  const found = await root.get("/v1/sys/internal/ui/activity?person=dora");
  assert.equal(found.expect(200).json.data.events[0]?.name, "dora");
});

test("one query searches all nodes, and names those that did not respond", async () => {
  const leader = await cluster.leader();
  (await cluster.root(leader).put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  (await cluster.root(leader).put("/v1/kv/a", { value: "1" })).expect(204);
  for (const node of cluster.nodes) (await cluster.root(node).get("/v1/kv/a")).expect(200);
  const ask = async (query: string) =>
    (await cluster.root(leader).get(`/v1/sys/internal/ui/activity?${query}`)).expect(200).json.data;
  const [without] = cluster.nodes.filter(({ name }) => !lstatSync(disk(name)).isDirectory());
  const { events, gaps } = await ask("path=kv/a");
  assert.deepEqual(
    events.map(({ kind, name, count }: Record<string, unknown>) => `${name} ${kind} ${count}`),
    ["root read 3", "root write 1"],
  );
  assert.deepEqual(
    gaps.map(({ node, reason }: Record<string, string>) => `${node} ${reason}`),
    [`${without?.name} unreadable`],
  );
  await without?.end("SIGKILL");
  assert.equal((await ask("path=kv/a")).gaps[0].reason, "unreachable");
});
