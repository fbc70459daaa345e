// Snapshots of three real nodes: saved while they work, what restoring makes of them, and what is no snapshot of theirs.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, rmSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { type OwnSeal, startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { runCommand } from "#test/run-command.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const PATH = "/v1/sys/storage/raft/snapshot";
const archive = join(cluster.folder, "backup.snap");

async function anyNode(): Promise<Record<string, string>> {
  const [follower] = await cluster.followers();
  return { VAULT_ADDR: follower?.address ?? "", VAULT_TOKEN: cluster.rootToken };
}

async function upload(content: Uint8Array, path = PATH, token = cluster.rootToken): Promise<HttpResponse> {
  const [follower] = await cluster.followers();
  assert.ok(follower);
  return follower.as(token).send({ method: "POST", path, body: content });
}

async function write(path: string, body: unknown): Promise<void> {
  await writeUntilTaken(cluster.root(await cluster.leader()), `/v1/${path}`, body);
}

/** By each node, as soon as it knows a leader. */
async function readEverywhere(of: TestCluster, path: string, token = of.rootToken): Promise<unknown[]> {
  const read = (at: number) =>
    until(`node ${at} answers`, async () => {
      const response = await of.node(at).as(token).get(`/v1/${path}`);
      return response.status === 200 || response.status === 404 ? { value: response.data?.value } : undefined;
    });
  return Promise.all(of.nodes.map(async (_, at) => (await read(at)).value));
}

test("a snapshot is saved and checked from the command line, through any node", async () => {
  await write("sys/mounts/kv", { type: "kv" });
  await write("kv/kept", { value: "of the snapshot" });
  const save = await runCommand(`operator raft snapshot save ${archive}`, { environment: await anyNode() });
  assert.equal(save.code, 0, save.stderr);
  const inspect = await runCommand(`operator raft snapshot inspect -format=json ${archive}`);
  assert.equal(inspect.code, 0, inspect.stderr);
  assert.equal(JSON.parse(inspect.stdout).Format, "coffer-state/2");
});

test("a standby gives the archive itself, to those whom the leader allows it: Go's client gets nowhere with a redirect", async () => {
  const [follower] = await cluster.followers();
  assert.ok(follower);
  const { status, headers, bytes } = await follower.as(cluster.rootToken).get(PATH);
  assert.deepEqual([status, headers["content-type"]], [200, "application/gzip"]);
  assert.ok(bytes.length > 1000);
  assertRejected(await follower.as("hvs.nobody").get(PATH), 403, /invalid token/);
});

test("scheduled snapshots are taken, listed and fetched through every node", async () => {
  const schedule = { interval: "24h", storage_type: "local", retain: 2, local_max_space: 1e8 };
  await write("sys/storage/raft/snapshot-auto/config/daily", {
    ...schedule,
    path_prefix: join(cluster.folder, "daily"),
  });
  const taken = await runCommand("operator raft snapshot take", { environment: await anyNode() });
  const [, url = ""] = /daily: (\S+)/.exec(taken.stdout) ?? assert.fail(taken.stderr);
  const listed = await runCommand("operator raft snapshot list -format=json", {
    environment: await anyNode(),
  });
  assert.equal(JSON.parse(listed.stdout)[0].url, url);
  // The list names one node for the file, so the two others get it from that one.
  for (const { address } of cluster.nodes) {
    const environment = { VAULT_ADDR: address, VAULT_TOKEN: cluster.rootToken };
    const { stdout, stderr } = await runCommand(
      `operator raft snapshot fetch -url=${url} ${archive}.fetched`,
      { environment },
    );
    assert.match(stdout, /^Success! Saved the snapshot of \S+Z \(\w+ old\)/, stderr);
    assert.deepEqual(readFileSync(`${archive}.fetched`), readFileSync(new URL(url)));
  }
  await cluster.root(await cluster.leader()).delete(`${PATH}-auto/config/daily`);
});

test("a drill tells a snapshot that can be restored from one that cannot, without the cluster", async () => {
  const { configPath } = cluster.node(0);
  const drill = (...words: string[]) => runCommand(`operator drill ${words.join(" ")} ${archive}`);
  const good = await drill(`-config=${configPath}`);
  assert.equal(good.code, 0, good.stderr);
  assert.match(good.stdout, /^Success! All \d+ records decrypt/m);
  const withoutSeal = await drill();
  assert.match(
    withoutSeal.stderr,
    /the snapshot uses auto-unseal: pass the server's configuration with -config/,
  );
  const misspelt = await drill("-config=nowhere.hcl");
  assert.match(misspelt.stderr, /^Error reading the configuration: nowhere.hcl: does not exist/);
  const otherSeal = join(cluster.folder, "other-seal.hcl");
  const config = readFileSync(configPath, "utf8").replace(
    /current_key +=.*/,
    `current_key = "${"ab".repeat(32)}"`,
  );
  writeFileSync(otherSeal, config, { mode: 0o600 });
  const wrongSeal = await drill(`-config=${otherSeal}`);
  assert.deepEqual([wrongSeal.code, wrongSeal.stdout.includes("Success")], [1, false]);
  assert.match(wrongSeal.stderr, /the static seal cannot decrypt its root key/);
});

test("a drill with another type of seal does not blame the snapshot", async () => {
  const file = join(cluster.folder, "other-type.hcl");
  const { address } = cluster.node(0);
  const transit = `seal "transit" {\naddress = "${address}"\ntoken = "t"\nkey_name = "k"\nmount_path = "transit/"\n}`;
  const config = readFileSync(cluster.node(0).configPath, "utf8").replace(/seal "static" \{[^}]*\}/, transit);
  writeFileSync(file, config, { mode: 0o600 });
  const { code, stderr } = await runCommand(`operator drill -config=${file} ${archive}`);
  assert.deepEqual(
    [code, /^Cannot test the snapshot: .* created by a static/.test(stderr)],
    [2, true],
    stderr,
  );
});

test("restoring brings all nodes back to what was saved, also behind a rotated key, and they go on from there", async () => {
  await write("kv/kept", { value: "changed since" });
  await write("kv/younger", { value: "written since" });
  await write("sys/rotate", {});
  const environment = await anyNode();
  const restore = await runCommand(`operator raft snapshot restore ${archive}`, { environment });
  assert.equal(restore.code, 0, restore.stderr);
  assert.deepEqual(await readEverywhere(cluster, "kv/kept"), Array(3).fill("of the snapshot"));
  assert.deepEqual(await readEverywhere(cluster, "kv/younger"), Array(3).fill(undefined));
  for (const node of cluster.nodes) await writeUntilTaken(cluster.root(node), "/v1/kv/after", { value: "1" });
});

test("a loaded snapshot is readable through any node, and is loaded again after a leader change", async () => {
  const load = async () => {
    const { data } = (await upload(readFileSync(archive), "/v1/sys/storage/raft/snapshot-load")).expect(200);
    return String(data.snapshot_id);
  };
  const readBy = (node: TestCluster["nodes"][number], id: string) =>
    node.as(cluster.rootToken).get(`/v1/kv/kept?read_snapshot_id=${id}`);
  const [leader, [follower]] = [await cluster.leader(), await cluster.followers()];
  assert.ok(follower);
  const id = await load();
  assert.equal((await readBy(follower, id)).expect(200).data.value, "of the snapshot");
  (await cluster.root(leader).put("/v1/sys/step-down")).expect(204);
  const rejected = await until("the next leader has no copy", async () => {
    const response = await readBy(leader, id);
    return response.status === 400 ? response : undefined;
  });
  assertRejected(rejected, 400, /^the snapshot was loaded on .+ no longer the active node: load it again/);
  assert.equal((await readBy(follower, await load())).expect(200).data.value, "of the snapshot");
});

test("an incomplete snapshot is rejected with the reason, and nothing changes", async () => {
  const good = readFileSync(archive);
  const integrity = "failed checking integrity of snapshot: ";
  for (const [content, reason] of [
    [new Uint8Array(0), /unexpected end/],
    [Buffer.from("no archive at all"), /not a complete gzip stream/],
    [good.subarray(0, 700), /not a complete gzip stream|is truncated/],
    [good.subarray(0, -700), /not a complete gzip stream|is truncated/],
  ] as const) {
    const response = await upload(content);
    assertRejected(response, 400, reason);
    assert.ok(response.json.errors[0].startsWith(integrity), response.text);
  }
  assert.deepEqual(await readEverywhere(cluster, "kv/kept"), Array(3).fill("of the snapshot"));
});

test("GHSA-j6wc-jpvg-xfxq, CVE-2026-104090: to force a restore takes sudo, not only the right to restore", async () => {
  const policy = `path "sys/storage/raft/*" { capabilities = ["create", "read", "update"] }`;
  await write("sys/policies/acl/backup", { policy });
  const made = await cluster
    .root(await cluster.leader())
    .put("/v1/auth/token/create", { policies: ["backup"] });
  const token = made.expect(200).json.auth.client_token;
  assertRejected(await upload(Buffer.from("x"), PATH, token), 400, /not a complete gzip stream/);
  assertRejected(await upload(Buffer.from("x"), `${PATH}-force`, token), 403, /permission denied/);
});

test("S12: nodes that are killed while all data are replaced have the old ones or the new, never some of both", async (t) => {
  const keys = Array.from({ length: 24 }, (_, at) => `kv/many-${at}`);
  const fill = "x".repeat(250_000);
  const writeAll = (value: string) => Promise.all(keys.map((key) => write(key, { value, fill })));
  const found = async () => {
    const values = await Promise.all(keys.map((key) => readEverywhere(cluster, key)));
    return [...new Set(values.flat())];
  };
  await writeAll("then");
  const many = join(cluster.folder, "many.snap");
  const save = await runCommand(`operator raft snapshot save ${many}`, { environment: await anyNode() });
  assert.equal(save.code, 0, save.stderr);
  const content = readFileSync(many);

  /** @returns whether the restore was not over yet */
  const killAt = async (pattern: RegExp, kills: number): Promise<boolean> => {
    const leader = await cluster.leader();
    const isTime = shown(leader.dataDirectory, pattern);
    const restored = cluster
      .root(leader)
      .send({ method: "POST", path: PATH, body: content })
      .then(
        ({ status }) => status === 204,
        () => false,
      );
    const killed = kills === 1 ? [leader] : cluster.nodes;
    await isTime;
    await Promise.all(killed.map((node) => node.end("SIGKILL")));
    const isInTheMiddle = !(await restored);
    await Promise.all(killed.map((node) => node.start()));
    await cluster.whole();
    return isInTheMiddle;
  };

  for (const [moment, pattern, kills, expected] of [
    ["the archive is on its way", /^restore-/, 1, ["now"]],
    ["the leader switches", /^state\.json\.new$/, 1, ["then"]],
    ["all nodes switch", /^state\.json\.new$/, 3, ["then"]],
  ] as const) {
    // On a busy machine this process may hear of the moment when it is over.
    do await writeAll("now");
    while (!(await killAt(pattern, kills)));
    t.diagnostic(`${kills} killed while ${moment}`);
    assert.deepEqual(await found(), expected);
  }

  await t.test("a restore succeeds although a standby is killed while it receives the archive", async () => {
    await writeAll("now");
    const [leader, [standby = leader]] = [await cluster.leader(), await cluster.followers()];
    const killed = shown(standby.dataDirectory, /^restore-/).then(() => standby.end("SIGKILL"));
    (await cluster.root(leader).send({ method: "POST", path: PATH, body: content })).expect(204);
    await killed;
    await standby.start();
    await cluster.whole();
    assert.deepEqual(await found(), ["then"]);
  });

  await t.test("a standby that has lost its copy of the archive fetches the restored state", async () => {
    await writeAll("now");
    const [leader, [standby = leader]] = [await cluster.leader(), await cluster.followers()];
    const killed = shown(leader.dataDirectory, /^state\.json\.new$/).then(() => standby.end("SIGKILL"));
    // The standby cannot switch, since it has no way to record its new state.
    mkdirSync(join(standby.dataDirectory, "state.json.new"));
    (await cluster.root(leader).send({ method: "POST", path: PATH, body: content })).expect(204);
    await killed;
    for (const name of readdirSync(standby.dataDirectory).filter((one) => /^restore-|\.new$/.test(one)))
      rmSync(join(standby.dataDirectory, name), { recursive: true });
    await standby.start();
    await standby.printed(/this node lacks the snapshot that was restored/);
    await cluster.whole();
    assert.deepEqual(await found(), ["then"]);
  });

  await until("no node keeps a copy or a second state", () =>
    cluster.nodes.every(
      ({ dataDirectory }) =>
        readdirSync(dataDirectory).filter((one) => /^(restore|state)-/.test(one)).length === 1,
    ),
  );
});

/** Resolves at the moment when such a file comes to be in a folder. */
function shown(folder: string, pattern: RegExp): Promise<void> {
  return new Promise((resolve) => {
    const watcher = watch(folder, (_event, name) => {
      if (name === null || !pattern.test(name)) return;
      watcher.close();
      resolve();
    });
  });
}

test("S9, S10: another cluster's snapshot needs force, and then that cluster's keys", async () => {
  const other = await startCluster({ nodes: 1 });
  const token = other.rootToken;
  let content: Uint8Array;
  let seal: OwnSeal;
  try {
    const root = other.root(other.node(0));
    await writeUntilTaken(root, "/v1/sys/mounts/theirs", { type: "kv" });
    await writeUntilTaken(root, "/v1/theirs/a", { value: "theirs" });
    const path = join(cluster.folder, "theirs.snap");
    const environment = { VAULT_ADDR: other.node(0).address, VAULT_TOKEN: token };
    assert.equal((await runCommand(`operator raft snapshot save ${path}`, { environment })).code, 0);
    content = readFileSync(path);
    const key = join(cluster.folder, "their.key");
    writeFileSync(key, readFileSync(join(other.folder, "seal.key")), { mode: 0o600 });
    seal = { hcl: `seal "static" {\n current_key_id = "test"\n current_key = "file://${key}"\n}` };
  } finally {
    await other[Symbol.asyncDispose]();
  }
  assertRejected(await upload(content), 400, /^could not verify hash file, possibly the snapshot is using/);
  assert.deepEqual(await readEverywhere(cluster, "kv/kept"), Array(3).fill("of the snapshot"));
  await write("sys/audit/file", {
    type: "file",
    options: { file_path: join(cluster.folder, "audit.log") },
  });
  (await upload(content, `${PATH}-force`)).expect(204);
  await until("all are sealed", async () => {
    const states = await Promise.all(cluster.nodes.map(({ client }) => client.get("/v1/sys/seal-status")));
    return states.every(({ json }) => json.sealed === true) || undefined;
  });
  for (const node of cluster.nodes) node.configure(seal.hcl);
  await Promise.all(cluster.nodes.map((node) => node.restart()));
  cluster.rootToken = token;
  await cluster.whole();
  assert.deepEqual(await readEverywhere(cluster, "theirs/a"), Array(3).fill("theirs"));
  assert.doesNotMatch(cluster.output, /planted or altered/);
});
