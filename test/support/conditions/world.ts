// A cluster with audit and snapshots, which reports no condition, and the means to change that.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { type ClusterOptions, startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { runCommand } from "#test/run-command.ts";
import type { World } from "./trial.ts";

export const SEAL = `seal "static" {\n current_key_id = "k"\n current_key = "${"0123456789abcdef".repeat(4)}"\n}\n`;
export const SCHEDULE = "/v1/sys/storage/raft/snapshot-auto/config/daily";

export class HealthyWorld implements World {
  /** Ends with the world, after the cluster. */
  readonly parts = new AsyncDisposableStack();
  readonly folder = this.parts.use(mkdtempDisposableSync(join(tmpdir(), "coffer-conditions-"))).path;
  readonly backups = join(this.folder, "backups");
  readonly schedule = {
    interval: "24h",
    storage_type: "local",
    path_prefix: this.backups,
    local_max_space: 1e8,
  };
  #cluster: TestCluster | undefined;

  get cluster(): TestCluster {
    assert.ok(this.#cluster, "the world has started");
    return this.#cluster;
  }

  get root(): HttpClient {
    return this.cluster.root(this.cluster.node(0));
  }

  async start(options: ClusterOptions): Promise<this> {
    try {
      const configOf = (name: string): string => this.audit(name);
      this.#cluster = this.parts.use(await startCluster({ seal: { hcl: SEAL }, configOf, ...options }));
      await writeUntilTaken(this.root, SCHEDULE, this.schedule);
      return this;
    } catch (error) {
      await this.parts.disposeAsync();
      throw error;
    }
  }

  /** An `audit` block whose file is in a folder of its own. */
  audit(node: string, device = "main", folder = join(this.folder, `${node}-${device}`)): string {
    mkdirSync(folder, { recursive: true });
    return `audit "file" "${device}" { options { file_path = "${folder}/${node}.log" } }\n`;
  }

  reload(node: ClusterNode, config: string): void {
    node.configure(config);
    node.signal("SIGHUP");
  }

  /** Restarts the node with a shell command before its program. @returns a function that undoes it */
  async restartAfter(node: ClusterNode, command: string): Promise<() => Promise<void>> {
    const { launcher } = node;
    node.launcher = join(this.folder, "launcher");
    writeFileSync(node.launcher, `#!/bin/sh\n${command}\nexec "${launcher}" "$@"\n`, { mode: 0o700 });
    await node.restart();
    node.launcher = launcher;
    return () => node.restart();
  }

  async run(command: string, node = this.cluster.node(0)): Promise<{ code: number; stdout: string }> {
    return await runCommand(command, {
      environment: { VAULT_ADDR: node.address, VAULT_TOKEN: this.cluster.rootToken },
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.parts.disposeAsync();
  }
}
