// A cluster that guards other clusters. Its configuration unseals it.
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { ClusterNode } from "./cluster-node.ts";
import { startCluster, startNodes, type TestCluster } from "./start-cluster.ts";

const ROOT = join(import.meta.dirname, "../../..");
const USER = "cluster";
const PASSWORD = "a password that only files know";
const KEY = "/v1/transit/keys/autounseal";
const POLICY = `path "transit/encrypt/autounseal" { capabilities = ["update"] }
path "transit/decrypt/autounseal" { capabilities = ["update"] }`;

export interface SealOptions {
  /** HCL: a token, a token_file or an auth block. */
  readonly login?: string;
  readonly keyName?: string;
  /** Keys that it wrapped move to the other seal. */
  readonly isDisabled?: boolean;
}

export class UnsealPeer implements AsyncDisposable {
  readonly cluster: TestCluster;
  readonly #passwordFile: string;

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.#passwordFile = join(cluster.folder, "password");
    writeFileSync(this.#passwordFile, `${PASSWORD}\n`, { mode: 0o600 });
  }

  /** With a key, a policy for it, and a user. */
  static async start(nodes = 1): Promise<UnsealPeer> {
    const peer = new UnsealPeer(await startCluster({ nodes }));
    await peer.#prepare();
    return peer;
  }

  /** Loses all data, and is set up again with a new key and the same password. */
  async empty(): Promise<void> {
    const { nodes } = this.cluster;
    await Promise.all(nodes.map((node) => node.end("SIGKILL")));
    for (const node of nodes) node.loseDisk();
    await Promise.all(nodes.map((node) => node.start()));
    const made = await this.node.client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
    this.cluster.rootToken = made.expect(200).json.root_token;
    await this.cluster.whole();
    await this.#prepare();
  }

  async #prepare(): Promise<void> {
    for (const [path, body] of [
      ["sys/mounts/transit", { type: "transit" }],
      ["transit/keys/autounseal", {}],
      ["sys/policies/acl/autounseal", { policy: POLICY }],
      ["sys/auth/userpass", { type: "userpass" }],
      [`auth/userpass/users/${USER}`, { password: PASSWORD, token_policies: "autounseal", token_ttl: "1h" }],
    ] as const)
      (await this.root.put(`/v1/${path}`, body)).expect(200, 204);
  }

  /** The same, by the script of the compose file. */
  static async startByScript(): Promise<UnsealPeer> {
    const peer = new UnsealPeer(await startNodes({ nodes: 1 }));
    const initFile = join(peer.cluster.folder, "init.json");
    const script = join(ROOT, "deploy/docker/prepare-peer.sh");
    await promisify(execFile)(script, [USER, peer.#passwordFile, initFile], {
      env: {
        ...process.env,
        PATH: `${join(ROOT, "bin")}:${process.env.PATH}`,
        VAULT_ADDR: peer.node.address,
      },
    });
    peer.cluster.rootToken = JSON.parse(readFileSync(initFile, "utf8")).root_token;
    return peer;
  }

  get node(): ClusterNode {
    return this.cluster.node(0);
  }

  get root(): HttpClient {
    return this.cluster.root(this.node);
  }

  /** HCL of a seal that this peer guards; by default its user logs in. */
  seal({ login = this.#userLogin, keyName = "autounseal", isDisabled = false }: SealOptions = {}): string {
    return `seal "transit" {
  address  = "${this.cluster.nodes.map(({ address }) => address).join()}"
  key_name = "${keyName}"
  disabled = "${isDisabled}"
  ${login}
}`;
  }

  get #userLogin(): string {
    return `auth "userpass" {
    username      = "${USER}"
    password_file = "${this.#passwordFile}"
  }`;
  }

  /** One that may use the key and nothing else. @param life as `{ ttl: "1h" }` */
  async makeToken(life: { ttl?: string; period?: string } = { period: "1h" }): Promise<string> {
    const made = await this.root.put("/v1/auth/token/create-orphan", { policies: ["autounseal"], ...life });
    return made.expect(200).json.auth.client_token;
  }

  /** Another key of the same engine. @returns HCL of a login that may use it */
  async makeKey(name: string): Promise<string> {
    (await this.root.put(`/v1/transit/keys/${name}`, {})).expect(200, 204);
    const token = (await this.root.put("/v1/auth/token/create-orphan", { period: "1h" })).expect(200);
    return `token = "${token.json.auth.client_token}"`;
  }

  async revoke(token: string): Promise<void> {
    (await this.root.put("/v1/auth/token/revoke", { token })).expect(204);
  }

  async rotateKey(): Promise<void> {
    (await this.root.put(`${KEY}/rotate`)).expect(200, 204);
  }

  /** Versions before the newest no longer decrypt. */
  async forgetOldVersions(): Promise<void> {
    const { latest_version: latest } = (await this.root.get(KEY)).expect(200).data;
    (await this.root.put(`${KEY}/config`, { min_decryption_version: latest })).expect(200, 204);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}
