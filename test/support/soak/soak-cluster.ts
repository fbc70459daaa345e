// Three nodes configured as in production (TLS, an audit file, transit unseal), and a load whose data stays bounded.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";
import { HeapProbes, type Sample } from "./resource-use.ts";

/** Enough for requests to share syncs and read confirmations, which makes each cheaper. */
const CONCURRENT_CLIENTS = 128;
/** As on an ordinary day, about two thirds of the requests are KV reads. */
const READS_PER_CLIENT = 13;
const SECRETS_PER_CLIENT = 10;
const VALUE_BYTES = 1024;
/** A request thread caches this many records, including absent ones. */
const CACHED_RECORDS = 65_536;
const POLICY = `path "kv/*" { capabilities = ["create", "update", "read"] }
path "transit/*" { capabilities = ["update"] }
path "ssh/creds/*" { capabilities = ["update"] }`;
const ROLE = { role_id: "app", bind_secret_id: false, secret_id_bound_cidrs: "127.0.0.0/8" };

export class SoakCluster {
  readonly nodes: ServerProcess[] = [];
  /** Sent by the clients. */
  requests = 0;
  readonly #roots: HttpClient[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "coffer-soak-"));
  readonly #probes = new HeapProbes(this.#folder);
  #clients = 0;
  #failovers = 0;

  /** @param plantsLeak in the first node */
  async start(cleanup: AsyncDisposableStack, plantsLeak: boolean): Promise<void> {
    cleanup.defer(() => rmSync(this.#folder, { recursive: true }));
    const peer = cleanup.use(await UnsealPeer.start());
    let token: string | undefined;
    for (const name of ["node1", "node2", "node3"]) {
      const joins = this.nodes.map(
        ({ address, caFile }) =>
          `retry_join {\nleader_api_addr = "${address}"\nleader_ca_cert_file = "${caFile}"\n}`,
      );
      const storageKeys = [`node_id = "${name}"`, ...joins].join("\n");
      const env = this.#probes.env(plantsLeak && this.nodes.length === 0);
      const node = cleanup.use(await ServerProcess.start({ storageKeys, config: peer.seal(), env }));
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
      "sys/mounts/ssh": { type: "ssh" },
      "ssh/roles/app": { key_type: "otp", default_user: "app", cidr_list: "127.0.0.0/8" },
      "sys/auth/approle": { type: "approle" },
      "auth/approle/role/app": { ...ROLE, token_policies: "app", token_ttl: "5m" },
      "sys/policies/acl/app": { policy: POLICY },
    }))
      (await this.#root(0).put(`/v1/${path}`, body)).expect(200, 204);
  }

  #root(turn: number): HttpClient {
    return this.#roots[turn % this.#roots.length] as HttpClient;
  }

  /** Each client adds only one absent path to a cache, so the load alone would fill it too late. */
  async fillCaches(): Promise<void> {
    for (const root of this.#roots) {
      let left = CACHED_RECORDS;
      const lanes = Array.from({ length: CONCURRENT_CLIENTS }, async () => {
        while (left > 0) (await root.get(`/v1/absent/-${left--}`)).expect(404);
      });
      await Promise.all(lanes);
    }
  }

  /** Runs clients until they have sent `count` more requests. */
  async load(count: number): Promise<void> {
    const end = this.requests + count;
    const lanes = Array.from({ length: CONCURRENT_CLIENTS }, async (_, lane) => {
      while (this.requests < end) await this.#runClient(this.#clients++, lane);
    });
    await Promise.all(lanes);
  }

  /** A short-lived client with a new token and TLS connection. Another node reads its write back. */
  async #runClient(turn: number, lane: number): Promise<void> {
    const expect = async (status: number, sending: Promise<HttpResponse>): Promise<HttpResponse> => {
      this.requests++;
      return (await sending).expect(status);
    };
    const root = this.#root(turn);
    const login = await expect(
      200,
      turn % 4 < 2
        ? root.put("/v1/auth/approle/login", { role_id: ROLE.role_id })
        : root.put("/v1/auth/token/create", { policies: ["app"], ttl: "5m" }),
    );
    using client = root.with({ token: login.json.auth.client_token });
    const path = `/v1/kv/data/${lane}/${turn % SECRETS_PER_CLIENT}`;
    const value = randomBytes(VALUE_BYTES / 2).toHex();
    await expect(200, client.put(path, { data: { value } }));
    const read = await expect(200, this.#root(turn + 1).get(path));
    assert.ok(read.data.data.value === value, `${path} is stale`);
    for (let count = 0; count < READS_PER_CLIENT; count++) await expect(200, client.get(path));
    await expect(200, client.put("/v1/transit/encrypt/app", { plaintext: "c29haw==" }));
    await expect(200, client.put("/v1/ssh/creds/app", { ip: "127.0.0.1" }));
    await expect(403, client.get(`/v1/absent/${turn}`));
    if (turn % 2 === 0) await expect(204, client.put("/v1/auth/token/revoke-self"));
    else await expect(200, client.put("/v1/auth/token/renew-self", { increment: "1s" }));
  }

  /** One for each node. */
  async sample(): Promise<Sample[]> {
    this.#probes.ask();
    return await Array.fromAsync(this.nodes, async (node, at) => {
      const sample = await this.#probes.sampleOf(node);
      const { text } = (await this.#root(at).get("/v1/sys/metrics?format=prometheus")).expect(200);
      return { ...sample, series: text.match(/^\w/gm)?.length ?? 0 };
    });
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
    // A TLS connection keeps its largest write buffers, so each download would enlarge another pooled one.
    using backup = leader.with({});
    (await backup.get("/v1/sys/storage/raft/snapshot")).expect(200);
    if (this.#failovers++ % 2 === 0) {
      (await leader.put("/v1/sys/step-down")).expect(204);
      await until("another leader", async () => (await this.#leader()) !== leader);
    } else await this.#freeze(leader);
  }

  /** The others see a lost host. Killing the leader would also free what it has leaked. */
  async #freeze(leader: HttpClient): Promise<void> {
    const node = this.nodes[this.#roots.indexOf(leader)];
    const others = this.#roots.filter((root) => root !== leader);
    node?.signal("SIGSTOP");
    await until("another leader", async () => {
      const healths = await Promise.all(others.map((root) => root.get("/v1/sys/health")));
      return healths.some(({ status }) => status === 200);
    });
    node?.signal("SIGCONT");
    await this.#leader();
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
