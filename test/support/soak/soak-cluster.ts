// Three nodes configured as in production (TLS, an audit file, transit unseal), and a load whose data stays bounded.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const SECRETS = 200;
/** Large enough that the log reaches its retention limit in the first third of a full run. */
const VALUE_BYTES = 24 * 1024;
const POLICY = `path "kv/*" { capabilities = ["create", "update", "read"] }
path "transit/*" { capabilities = ["update"] }`;

export class SoakCluster {
  readonly nodes: ServerProcess[] = [];
  readonly #roots: HttpClient[] = [];

  async start(cleanup: AsyncDisposableStack): Promise<void> {
    const peer = cleanup.use(await UnsealPeer.start());
    let token: string | undefined;
    for (const name of ["node1", "node2", "node3"]) {
      const joins = this.nodes.map(
        ({ address, caFile }) =>
          `retry_join {\nleader_api_addr = "${address}"\nleader_ca_cert_file = "${caFile}"\n}`,
      );
      const storageKeys = [`node_id = "${name}"`, ...joins].join("\n");
      const node = cleanup.use(await ServerProcess.start({ storageKeys, config: peer.seal() }));
      using anonymous = clientOf(node);
      token ??= (await anonymous.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 })).expect(
        200,
      ).json.root_token;
      this.nodes.push(node);
      this.#roots.push(cleanup.use(anonymous.with({ token })));
    }
    await until("three voters", async () => {
      const { servers } = (await this.#root(0).get("/v1/sys/storage/raft/configuration")).data.config;
      return servers.filter(({ voter }: { voter: boolean }) => voter).length === 3;
    });
    for (const [path, body] of Object.entries({
      // Each node resolves this path in its own working directory.
      "sys/audit/file": { type: "file", options: { file_path: "audit.log" } },
      "sys/mounts/kv": { type: "kv-v2" },
      "sys/mounts/transit": { type: "transit" },
      "transit/keys/app": {},
      "sys/policies/acl/app": { policy: POLICY },
    }))
      (await this.#root(0).put(`/v1/${path}`, body)).expect(200, 204);
  }

  #root(turn: number): HttpClient {
    return this.#roots[turn % this.#roots.length] as HttpClient;
  }

  /** A short-lived client: a new token and TLS connection, a write that another node reads back, and transit. */
  async runClient(turn: number): Promise<void> {
    const login = await this.#root(turn).put("/v1/auth/token/create", { policies: ["app"], ttl: "30s" });
    using client = this.#root(turn).with({ token: login.expect(200).json.auth.client_token });
    const path = `/v1/kv/data/${turn % SECRETS}`;
    const value = randomBytes(VALUE_BYTES / 2).toHex();
    (await client.put(path, { data: { value } })).expect(200);
    assert.ok(
      (await this.#root(turn + 1).get(path)).expect(200).data.data.value === value,
      `${path} is stale`,
    );
    (await client.put("/v1/transit/encrypt/app", { plaintext: "c29haw==" })).expect(200);
    (await client.get("/v1/sys/mounts")).expect(403);
    // The other tokens expire.
    if (turn % 2 === 0) (await client.put("/v1/auth/token/revoke-self")).expect(204);
  }

  /** Rotates the audit files, takes a snapshot and moves the leadership. */
  async maintain(): Promise<void> {
    for (const node of this.nodes) {
      const file = join(node.folder, "audit.log");
      renameSync(file, `${file}.1`);
      node.signal("SIGHUP");
      await until("a new audit file", () => existsSync(file));
    }
    const leader = await this.#leader();
    (await leader.get("/v1/sys/storage/raft/snapshot")).expect(200);
    (await leader.put("/v1/sys/step-down")).expect(204);
    await until("another leader", async () => (await this.#leader()) !== leader);
  }

  #leader(): Promise<HttpClient> {
    return until("a leader and two standbys", async () => {
      const codes = await Promise.all(
        this.#roots.map(async (root) => (await root.get("/v1/sys/health")).status),
      );
      return codes.toSorted().join() === "200,429,429" ? this.#roots[codes.indexOf(200)] : undefined;
    });
  }
}
