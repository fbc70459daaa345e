// Three nodes whose root key moves from users with keys to another cluster, on to another key there, and back, while
// clients write. Nodes are restarted one by one with the new configuration; each step can be left half done, continued,
// or undone.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const BIN = join(import.meta.dirname, "../../../bin");
const peer = await UnsealPeer.start();
after(() => peer[Symbol.asyncDispose]());
const cluster = await startNodes({ nodes: 3, seal: "shamir" });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const secondKey = { keyName: "second", login: await peer.makeKey("second") };
const toFirst = peer.seal();
const toSecond = `${peer.seal(secondKey)}\n${peer.seal({ isDisabled: true })}`;
const toShares = peer.seal({ ...secondKey, isDisabled: true });
let writes = 0;

/** Runs a script as operators have them. @returns what it printed */
async function script(text: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PATH: `${BIN}:${process.env.PATH}` };
  return (await promisify(execFile)("sh", ["-euc", text, "sh", ...args], { env })).stdout;
}

/** Enters all keys, as operators do. */
async function enterByScript(node: ClusterNode, flag = ""): Promise<void> {
  const text = `address=$1 flag=$2; shift 2
    for key in "$@"; do printf %s "$key" | vault operator unseal -address="$address" $flag -; done`;
  await script(text, node.address, flag, ...cluster.keys);
}

/** The same without a process for each key. */
async function enterKeys(node: ClusterNode, migrate = false): Promise<void> {
  for (const key of cluster.keys) (await node.client.put("/v1/sys/unseal", { key, migrate })).expect(200);
}

async function statusOf(node: ClusterNode) {
  return (await node.client.get("/v1/sys/seal-status")).expect(200).json;
}

/** The cluster serves, whatever becomes of `except`. */
async function serves(except?: ClusterNode): Promise<void> {
  const node = cluster.running.find((each) => each !== except);
  assert.ok(node);
  await writeUntilTaken(cluster.root(node), `/v1/kv/${writes++}`, { written: true });
}

/** Restarts a node with another seal. */
async function reconfigure(node: ClusterNode, config: string): Promise<void> {
  node.configure(config);
  await node.restart();
  await serves(node);
}

/** The leader comes last, so that its successor knows the new seal and migrates the root key. */
async function migrate(config: string): Promise<void> {
  const leader = await cluster.leader();
  for (const node of await cluster.followers()) {
    await reconfigure(node, config);
    await enterKeys(node, true);
    assert.equal((await statusOf(node)).sealed, false);
  }
  await reconfigure(leader, config);
}

test("three nodes by shares: three keys for each, entered by a script", async () => {
  const init = "vault operator init -address=$1 -key-shares=3 -key-threshold=3 -format=json";
  const made = JSON.parse(await script(init, cluster.node(0).address));
  cluster.rootToken = made.root_token;
  cluster.keys = made.unseal_keys_b64;
  for (const node of cluster.nodes) {
    await until(`${node.name} waits for keys`, async () => (await statusOf(node)).t === 3 || undefined);
    await enterByScript(node);
  }
  await cluster.whole();
  await writeUntilTaken(cluster.root(cluster.node(0)), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(cluster.node(1)), "/v1/kv/a", { n: 1 });
});

test("half the way to a peer's transit: killed, undone, begun again and finished", async () => {
  const [first, second] = await cluster.followers();
  assert.ok(first && second);
  await reconfigure(first, toFirst);
  const { sealed, migration, type } = await statusOf(first);
  assert.deepEqual({ sealed, migration, type }, { sealed: true, migration: true, type: "shamir" });
  await enterByScript(first, "-migrate");
  await first.restart("SIGKILL");
  assert.equal((await statusOf(first)).progress, 0, "its keys are to be entered again");
  await reconfigure(first, "");
  await enterKeys(first);
  await cluster.whole();

  await migrate(toFirst);
  await cluster.whole();
  for (const node of cluster.nodes) {
    const { type, migration, t, n } = await statusOf(node);
    assert.deepEqual({ type, migration, t, n }, { type: "transit", migration: false, t: 3, n: 3 });
  }
  await first.restart("SIGKILL");
  await cluster.whole();
});

test("on to another key: a leader that was not told yet does not take the root key back", async () => {
  const [told, ...others] = [await cluster.leader(), ...(await cluster.followers())].reverse();
  assert.ok(told);
  const before = new Map(cluster.nodes.map((node) => [node, node.output.length]));
  await reconfigure(told, toSecond);
  await enterKeys(told, true);
  const from = told.output.length;
  await lead((leader) => leader === told);
  await told.printed(/moved the root key to the new seal/, from);

  // Its first seal's key is newer now than what the second one has wrapped, which is not its to wrap again.
  await peer.rotateKey();
  const untold = await lead((leader) => leader !== told);
  untold.signal("SIGHUP");
  // It may have looked automatically since the root key moved, and says so once.
  await untold.printed(/the configured seal cannot decrypt the root key/, before.get(untold));

  for (const node of others) await reconfigure(node, toSecond);
  await cluster.whole();
  for (const node of cluster.nodes)
    assert.doesNotMatch(node.output, /wrapped the root key with the seal's latest key/);
});

test("back to shares: the keys are the same as ever", async () => {
  await migrate(toShares);
  const waiting = cluster.nodes.map(async (node) => ((await statusOf(node)).sealed ? [node] : []));
  // The last one is restarted as all others were, though the root key has moved by then.
  for (const node of (await Promise.all(waiting)).flat()) await enterKeys(node, true);
  await cluster.whole();
  for (const node of cluster.nodes) {
    const { type, migration } = await statusOf(node);
    assert.deepEqual({ type, migration }, { type: "shamir", migration: false });
    node.configure("");
  }
  await peer.node.end("SIGTERM");
  const [last] = await cluster.followers();
  assert.ok(last);
  await last.restart();
  await enterKeys(last);
  await cluster.whole();
  assert.equal((await cluster.root(last).get("/v1/kv/a")).expect(200).data.n, 1);
});

/** Leaders step down until one is as wished. */
function lead(isWished: (leader: ClusterNode) => boolean): Promise<ClusterNode> {
  return until(
    "the wished leader",
    async () => {
      const leader = await cluster.leader();
      if (isWished(leader)) return leader;
      await cluster.root(leader).put("/v1/sys/step-down");
      return undefined;
    },
    60_000,
  );
}
