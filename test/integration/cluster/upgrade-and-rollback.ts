// `npm test -- --upgrade`: upgrades a cluster of the previous release node by node, and rolls it back, while
// clients write.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";
import { checkOut } from "../../../bench/beside/commit-tree.ts";
import { RELEASED } from "../../../scripts/release/previous-release.ts";

const WRITERS = 4;
const WRITES_BETWEEN = 200;
const PAUSE_MS = 5;

/** Writes secrets through all nodes in turn until it is stopped, and remembers those that were confirmed. */
class SteadyWriters {
  readonly confirmed: string[] = [];
  readonly #cluster: TestCluster;
  readonly #ends: Promise<void>[];
  #isStopped = false;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#ends = Array.from({ length: WRITERS }, (_, writer) => this.#write(writer));
  }

  async #write(writer: number): Promise<void> {
    for (let at = 0; !this.#isStopped; at++) {
      const name = `w${writer}-${at}`;
      const node = this.#cluster.node((writer + at) % this.#cluster.nodes.length);
      try {
        const { isDone } = await this.#cluster.root(node).put(`/v1/secret/${name}`, { name });
        if (isDone) this.confirmed.push(name);
      } catch {
        // This node is being replaced.
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  /** Waits for as many more. */
  async more(): Promise<void> {
    const enough = this.confirmed.length + WRITES_BETWEEN;
    await until("writes go on", () => this.confirmed.length >= enough);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#ends);
  }
}

test("an upgrade and its rollback lose no confirmed write", { timeout: 600_000 }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-upgrade-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const launcher = join(import.meta.dirname, "../../../bin/coffer");
  const released = checkOut(RELEASED, join(folder, "old"));
  await using cluster = await startCluster({ nodes: 3, launcher: released });
  const leader = await cluster.leader();
  const root = cluster.root(leader);
  (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(200, 204);
  const check = () => {
    const env = { ...process.env, VAULT_ADDR: leader.address, VAULT_TOKEN: cluster.rootToken };
    return execFileSync(launcher, ["operator", "upgrade-check"], { env, encoding: "utf8" });
  };
  const followers = await cluster.followers();
  const order = [...followers, leader];
  assert.match(check(), new RegExp(`then upgrade ${order.map(({ name }) => name).join(", then ")}\\n`));

  const writers = new SteadyWriters(cluster);
  const replaceAllWith = async (program: string): Promise<void> => {
    for (const node of [...(await cluster.followers()), await cluster.leader()]) {
      await writers.more();
      node.launcher = program;
      await node.restart("SIGTERM");
      await cluster.whole();
    }
    await writers.more();
  };
  try {
    await replaceAllWith(launcher);
    assert.match(check(), new RegExp(RegExp.escape(`all members run ${COFFER_VERSION}+`)));
    await replaceAllWith(released);
  } finally {
    await writers.stop();
  }
  const reader = cluster.root(await cluster.leader());
  const { keys } = (await reader.list("/v1/secret")).expect(200).data as { keys: string[] };
  const present = new Set(keys);
  t.diagnostic(`${writers.confirmed.length} confirmed writes`);
  assert.deepEqual(
    writers.confirmed.filter((name) => !present.has(name)),
    [],
  );
  for (const name of writers.confirmed.slice(-WRITES_BETWEEN))
    assert.deepEqual((await reader.get(`/v1/secret/${name}`)).expect(200).data, { name });
});
