// A node that has served a cluster meets empty or foreign storage, by mistake and on purpose.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { ClusterNode } from "#test/cluster/cluster-node.ts";
import { logIn, SELF_INIT_ENV, selfInitConfig } from "#test/cluster/self-init.ts";
import { SEAL } from "#test/conditions/world.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const skip = postgresqlMissing();
const database = skip ? undefined : await Postgresql.start();
const scratch = mkdtempDisposableSync(join(tmpdir(), "coffer-wrong-storage-"));
const KEY_FILE = join(scratch.path, "key");
writeFileSync(KEY_FILE, "key of the saved configuration");
after(async () => {
  await database?.[Symbol.asyncDispose]();
  scratch.remove();
});

let names = 0;
const newName = (): string => `n${++names}`;
const newTable = (): string =>
  `"postgresql" {\nconnection_url = "postgres://postgres:root-pw@127.0.0.1:${database?.port}/postgres"\ntable = "${newName()}"\n}`;
const newDirectory = (): string => `"raft" { path = "${join(scratch.path, newName())}" }`;

/** A server with the chart's variables and volume. */
class Pod {
  readonly volume = join(scratch.path, newName());
  readonly #t: TestContext;
  node: ClusterNode | undefined;
  initialize = selfInitConfig();

  constructor(t: TestContext) {
    this.#t = t;
    mkdirSync(this.volume);
  }

  async start(storage: string): Promise<ClusterNode> {
    await this.stop();
    const node = new ClusterNode({
      name: newName(),
      folder: scratch.path,
      port: await freePort(),
      config: SEAL + this.initialize,
      storage: "",
      sharedStorage: `storage ${storage}`,
      env: {
        ...SELF_INIT_ENV,
        COFFER_SAVED_CONFIG: join(this.volume, "saved-config"),
        COFFER_SAVED_CONFIG_KEY_FILE: KEY_FILE,
      },
    });
    this.node = node;
    this.#t.after(() => node.end("SIGKILL"));
    await node.start();
    return node;
  }

  async stop(): Promise<void> {
    await this.node?.end("SIGTERM");
  }

  /** @returns the ID of the cluster's data */
  async serves(storage?: string): Promise<string> {
    const node = storage === undefined ? this.node : await this.start(storage);
    if (node && storage?.includes("postgresql") && this.initialize !== "" && !this.has("served-cluster")) {
      const { stdout, stderr } = await runCommand("operator init", {
        environment: { VAULT_ADDR: node.address },
      });
      assert.match(stdout + stderr, /has no root token|already initialized/);
    }
    const health = await until("readiness", async () =>
      (await node?.client.get("/v1/sys/health"))?.expect(200),
    );
    await until("the records", () => this.has("served-cluster") && this.has("saved-config"));
    return health.json.cluster_id;
  }

  async refuses(storage: string, cause: RegExp): Promise<ClusterNode> {
    const node = await this.start(storage);
    await node.printed(cause);
    const { stdout } = await runCommand("operator health -format=json", {
      environment: { VAULT_ADDR: node.address },
    });
    assert.deepEqual(
      JSON.parse(stdout).conditions.map(({ name }: { name: string }) => name),
      ["wrong-storage"],
    );
    assert.equal((await node.client.get("/v1/sys/health")).json.sealed, true);
    assert.doesNotMatch(node.output, /initialized the cluster|is unsealed|this node is new/);
    return node;
  }

  has(file: string): boolean {
    return existsSync(join(this.volume, file));
  }

  async delete(...files: string[]): Promise<void> {
    await this.stop();
    for (const file of files) rmSync(join(this.volume, file));
  }
}

const EMPTY = /has served a cluster, but its storage is empty, so it is not ready/;
const FOREIGN = /has served another cluster than the one in its storage, so it is not ready/;
const RECORDS = ["served-cluster", "saved-config"];

async function served(
  t: TestContext,
  storage = newTable(),
): Promise<{ pod: Pod; storage: string; id: string }> {
  const pod = new Pod(t);
  return { pod, storage, id: await pod.serves(storage) };
}

for (const [name, newStorage] of Object.entries({ table: newTable, directory: newDirectory }))
  test(`a node stays unready on an empty ${name}, and serves again after a rollback`, { skip }, async (t) => {
    const { pod, storage, id } = await served(t, newStorage());
    await pod.refuses(newStorage(), EMPTY);
    assert.equal(await pod.serves(storage), id);
  });

test("a node without a record initializes external storage only when asked", { skip }, async (t) => {
  const node = await new Pod(t).start(newTable());
  await node.printed(/the external storage is empty/);
  assert.equal((await node.client.get("/v1/sys/init")).json.initialized, false);
});

test("a node stays sealed on another cluster's table, although it has the seal", { skip }, async (t) => {
  const [{ pod }, other] = [await served(t), await served(t)];
  await pod.refuses(other.storage, FOREIGN);
  assert.doesNotMatch(other.pod.node?.output ?? "", /a node has joined/);
});

test("a waiting node stays sealed when a new node initializes the wrong table", { skip }, async (t) => {
  const [{ pod }, wrong] = [await served(t), newTable()];
  const node = await pod.refuses(wrong, EMPTY);
  await served(t, wrong);
  await node.printed(/cannot unseal automatically.*another cluster/);
});

test("the saved configuration of an earlier release stands in for the record", { skip }, async (t) => {
  const { pod, storage, id } = await served(t);
  await pod.delete("served-cluster");
  await pod.refuses(newTable(), EMPTY);
  assert.equal(await pod.serves(storage.replace("table", "max_parallel = 9\ntable")), id);
});

test("an operator can initialize empty storage, which the node then serves", { skip }, async (t) => {
  const [{ pod }, storage] = [await served(t), newTable()];
  pod.initialize = "";
  const node = await pod.refuses(storage, EMPTY);
  (await node.client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 })).expect(200);
  const id = await pod.serves();
  assert.equal(await pod.serves(storage), id);
});

test("without its records, a node starts over, and accepts a restore", { skip }, async (t) => {
  const { pod, id } = await served(t);
  const snapshot = join(scratch.path, newName());
  const run = async (command: string): Promise<void> => {
    const node = pod.node as ClusterNode;
    const VAULT_TOKEN = (await logIn(node)).expect(200).json.auth.client_token;
    const { code, stderr } = await runCommand(command, {
      environment: { VAULT_ADDR: node.address, VAULT_TOKEN },
    });
    assert.equal(code, 0, stderr);
  };
  await run(`operator raft snapshot save ${snapshot}`);
  await pod.delete(...RECORDS);
  const storage = newTable();
  assert.notEqual(await pod.serves(storage), id);
  await run(`operator raft snapshot restore -force ${snapshot}`);
  await until("the restored data", async () => (await pod.serves()) === id);
  assert.equal(await pod.serves(storage), id);
});

test("without its records, a node serves migrated data", { skip }, async (t) => {
  const [{ pod, storage, id }, destination] = [await served(t), newTable()];
  await pod.delete(...RECORDS);
  const file = join(scratch.path, "migrate.hcl");
  writeFileSync(file, `storage_source ${storage}\nstorage_destination ${destination}\n`);
  assert.equal((await runCommand(`operator migrate -config=${file}`)).code, 0);
  assert.equal(await pod.serves(destination), id);
});
