// The API of a real Kubernetes, with its admission, accounts, roles and controllers. Alone it has no nodes: pods exist, but do not run.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { freePort } from "#test/server/free-port.ts";
import { LoggedProcesses } from "./logged-processes.ts";
import { findProgram, programPath } from "./programs.ts";

export const SERVICE_ADDRESSES = "10.96.0.0/16";
const PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl"];

/** For a cluster whose nodes run in the network of this process. */
export interface PlaceOfNodes {
  readonly folder: string;
  /** Of this machine, as pods reach it: the Service `kubernetes` cannot lead to 127.0.0.1. */
  readonly address: string;
}

/** Why there can be none here; `false` if there can. In the gate its absence is a failure. */
export function kubernetesMissing(): string | false {
  const missing = PROGRAMS.filter((program) => findProgram(program) === undefined);
  if (missing.length === 0) return false;
  const reason = `there is no ${missing.join(", ")}: install conda-forge's kubernetes-server, kubernetes-client and etcd`;
  if (process.env.COFFER_CI) throw new Error(reason);
  return reason;
}

export class ControlPlane implements AsyncDisposable {
  readonly folder: string;
  readonly port: number;
  readonly #nodes: PlaceOfNodes | undefined;
  readonly #processes: LoggedProcesses;

  private constructor(port: number, nodes: PlaceOfNodes | undefined) {
    this.port = port;
    this.#nodes = nodes;
    this.folder = nodes?.folder ?? mkdtempSync(join(tmpdir(), "coffer-kubernetes-"));
    this.#processes = new LoggedProcesses(join(this.folder, "log"));
  }

  /** @param nodes without it the API is for this machine alone */
  static async start(nodes?: PlaceOfNodes): Promise<ControlPlane> {
    const plane = new ControlPlane(await freePort(), nodes);
    try {
      await plane.#start();
      return plane;
    } catch (error) {
      await plane[Symbol.asyncDispose]();
      throw error;
    }
  }

  get url(): string {
    return `https://${this.#address}:${this.port}`;
  }

  /** PEM. The API server signs its certificate itself. */
  get ca(): string {
    return readFileSync(join(this.folder, "apiserver.crt"), "utf8");
  }

  get #address(): string {
    return this.#nodes?.address ?? "127.0.0.1";
  }

  get kubeconfig(): string {
    return join(this.folder, "kubeconfig");
  }

  /** @param input for `-f -`. @returns what it printed. @throws Error with its message */
  async kubectl(line: string | readonly string[], input = ""): Promise<string> {
    const words = typeof line === "string" ? line.split(" ") : line;
    // Its own cache: that in the home folder goes by address, and would know the resources of an earlier API with this port.
    const files = [`--kubeconfig=${this.kubeconfig}`, `--cache-dir=${join(this.folder, "kubectl")}`];
    const run = promisify(execFile)(programPath("kubectl"), [...files, ...words], {
      maxBuffer: 16 * 1024 * 1024,
    });
    run.child.stdin?.end(input);
    return (await run).stdout;
  }

  apply(manifests: string): Promise<string> {
    return this.kubectl("apply -f -", manifests);
  }

  // biome-ignore lint/suspicious/noExplicitAny: objects of every kind
  async get(line: string): Promise<any> {
    return JSON.parse(await this.kubectl(`get ${line} -o json`));
  }

  /** What a pod of this account finds in its environment and its folder. */
  async podOf(namespace: string, account: string) {
    const folder = mkdtempSync(join(this.folder, "pod-"));
    const token = await this.kubectl(`create token ${account} -n ${namespace}`);
    writeFileSync(join(folder, "token"), token.trim());
    writeFileSync(join(folder, "ca.crt"), this.ca);
    writeFileSync(join(folder, "namespace"), namespace);
    const env = { KUBERNETES_SERVICE_HOST: this.#address, KUBERNETES_SERVICE_PORT: String(this.port) };
    return { folder, env };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#processes.end();
    rmSync(this.folder, { recursive: true, force: true });
  }

  async #start(): Promise<void> {
    const { folder, port } = this;
    const [client, peer] = [await freePort(), await freePort()];
    const token = randomBytes(16).toHex();
    const accountKey = join(folder, "accounts.key");
    mkdirSync(join(folder, "etcd"));
    writeFileSync(accountKey, await privateKeyPem());
    writeFileSync(join(folder, "tokens.csv"), `${token},admin,admin,system:masters\n`);
    const config = {
      apiVersion: "v1",
      kind: "Config",
      "current-context": "test",
      contexts: [{ name: "test", context: { cluster: "test", user: "admin" } }],
      clusters: [
        {
          name: "test",
          cluster: { server: this.url, "certificate-authority": join(folder, "apiserver.crt") },
        },
      ],
      users: [{ name: "admin", user: { token } }],
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config));
    const [etcd, peers] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
    this.#processes.run("etcd", {
      "data-dir": join(folder, "etcd"),
      "listen-client-urls": etcd,
      "advertise-client-urls": etcd,
      "listen-peer-urls": peers,
      "initial-advertise-peer-urls": peers,
      "initial-cluster": `default=${peers}`,
      "unsafe-no-fsync": "true",
    });
    const issuer = "https://kubernetes.default.svc.cluster.local";
    this.#processes.run("kube-apiserver", {
      "etcd-servers": etcd,
      "secure-port": String(port),
      "advertise-address": this.#address,
      "service-cluster-ip-range": SERVICE_ADDRESSES,
      "cert-dir": folder,
      "token-auth-file": join(folder, "tokens.csv"),
      "authorization-mode": "Node,RBAC",
      "service-account-issuer": issuer,
      "service-account-key-file": accountKey,
      "service-account-signing-key-file": accountKey,
      ...(this.#nodes
        ? { "allow-privileged": "true", "kubelet-preferred-address-types": "InternalIP" }
        : { "bind-address": "127.0.0.1", "endpoint-reconciler-type": "none" }),
    });
    await this.#processes.soon("the API server", () => this.kubectl("get --raw /readyz"));
    this.#processes.run("kube-controller-manager", {
      kubeconfig: this.kubeconfig,
      "secure-port": "0",
      "leader-elect": "false",
      "use-service-account-credentials": "true",
      "service-account-private-key-file": accountKey,
      "root-ca-file": join(folder, "apiserver.crt"),
    });
    if (this.#nodes)
      this.#processes.run("kube-scheduler", {
        kubeconfig: this.kubeconfig,
        "secure-port": "0",
        "leader-elect": "false",
      });
    await this.#processes.soon("the controllers", () => this.kubectl("get serviceaccount default"));
  }
}

async function privateKeyPem(): Promise<string> {
  const der = Buffer.from((await generateKeyBytes({ type: "rsa", bits: 2048 })).secret).toString("base64");
  return `-----BEGIN PRIVATE KEY-----\n${der.replace(/(.{64})/g, "$1\n")}\n-----END PRIVATE KEY-----\n`;
}
