// The Helm release `vault` of one namespace, as its administrator sees it from the cluster's network.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";
import { CheckedWriter, type WriteReport } from "./checked-writer.ts";

export const ROOT = join(import.meta.dirname, "../../../..");
const PATIENCE_MS = 300_000;
/** For operations that take minutes, so that several can run side by side. */
const SLOW_WRITES_MS = 1000;
const SCRIPT_MS = 900_000;
/** Allows for an election on a busy machine, but not for a pod's restart. */
const MAX_GAP_MS = 5000;

/** @throws Error with the script's output */
export async function run(script: string, cwd = ROOT): Promise<string> {
  return (await promisify(execFile)("sh", ["-ec", script], { cwd, timeout: SCRIPT_MS })).stdout.trim();
}

export function eventually<T>(what: string, look: () => Promise<T | undefined>): Promise<T> {
  return until(what, look, PATIENCE_MS, 3000);
}

/** Several such releases fit on a small node. */
export const SMALL =
  "injector.enabled=false,server.spread=preferred,server.resources.requests.cpu=10m,server.resources.requests.memory=64Mi";

interface ServerPod {
  readonly metadata: { readonly name: string };
  readonly status: { readonly containerStatuses?: readonly { readonly ready: boolean }[] };
}

interface OperationOptions {
  readonly replicas?: number;
  /** The Service that the clients use. */
  readonly service?: string;
  readonly maxGapMs?: number;
}

export class ChartRelease {
  readonly #namespace: string;
  readonly #writePauseMs: number | undefined;

  constructor(namespace: string, writePauseMs?: number) {
    this.#namespace = namespace;
    this.#writePauseMs = writePauseMs;
  }

  /** Installs a release that initializes itself, without the injector. @param source of the chart */
  static async install(namespace: string, flags: string, source = ROOT): Promise<ChartRelease> {
    const helm = `helm install vault deploy/helm/coffer -n ${namespace} --create-namespace --wait --timeout=10m`;
    await run(`${helm} --set ${SMALL} --set server.initialize.enabled=true ${flags}`, source);
    return new ChartRelease(namespace, SLOW_WRITES_MS);
  }

  async remove(): Promise<void> {
    await this.helm("uninstall vault --wait");
    await run(`kubectl delete namespace ${this.#namespace}`);
  }

  helm(words: string): Promise<string> {
    return run(`helm -n ${this.#namespace} ${words}`);
  }

  async revision(): Promise<number> {
    return JSON.parse(await this.helm("status vault -o json")).version;
  }

  /** The names of the servers that are ready. */
  async readyPods(): Promise<string[]> {
    const { items } = JSON.parse(
      await this.kubectl("get pods -l component=server,app.kubernetes.io/instance=vault -o json"),
    );
    return (items as ServerPod[])
      .filter(({ status }) => status.containerStatuses?.every(({ ready }) => ready))
      .map(({ metadata }) => metadata.name);
  }

  /** Deletes a pod, and waits until the server of its replacement listens. */
  async restart(pod: string): Promise<void> {
    await this.kubectl(`delete pod ${pod}`);
    await this.started(pod);
  }

  async started(pod: string): Promise<void> {
    const path = '{.status.containerStatuses[?(@.name=="vault")].started}';
    await eventually(`${pod} to start`, async () => {
      return (await this.kubectl(`get pod ${pod} -o jsonpath='${path}'`)) === "true";
    });
  }

  /** After a rollback, `rollout status` succeeds as soon as all pods are ready, whatever their revision. */
  async restored(): Promise<void> {
    await this.rolledOut();
    await this.kubectl("wait --for=jsonpath={.status.updatedReplicas}=3 statefulset/vault --timeout=300s");
    await this.rolledOut();
  }

  kubectl(words: string): Promise<string> {
    return run(`kubectl -n ${this.#namespace} ${words}`);
  }

  upgrade(flags = ""): Promise<string> {
    return run(`helm upgrade vault deploy/helm/coffer -n ${this.#namespace} --reuse-values ${flags}`);
  }

  rolledOut(): Promise<string> {
    return this.kubectl("rollout status statefulset/vault --timeout=600s");
  }

  leader(): Promise<string> {
    return this.kubectl(
      "get pods -l vault-active=true,app.kubernetes.io/instance=vault -o jsonpath='{.items[0].metadata.name}'",
    );
  }

  /** Changes when one of the pods restarts or is deleted. */
  containers(pods: string): Promise<string> {
    return this.kubectl(
      `get pods ${pods} -o jsonpath='{..containerStatuses[*].containerID}{..deletionTimestamp}'`,
    );
  }

  tlsFile(name: "ca" | "tls"): Promise<string> {
    return this.kubectl(`get secret vault-tls -o jsonpath='{.data.${name}\\.crt}' | base64 -d`);
  }

  /** @throws if the login fails */
  async logIn(mount = "kubernetes", service = "vault"): Promise<HttpClient> {
    const jwt = await this.kubectl(`create token vault-admin --audience=vault.${this.#namespace}`);
    const address = await this.kubectl(`get service ${service} -o jsonpath={.spec.clusterIP}`);
    using client = new HttpClient({ address: `https://${address}:8200` });
    const { auth } = (await client.put(`/v1/auth/${mount}/login`, { role: "admin", jwt })).expect(200).json;
    return client.with({ token: auth.client_token });
  }

  /** Runs the operation while clients write. @throws if it loses a write or causes an outage */
  async operate(
    name: string,
    operation: () => Promise<unknown>,
    { replicas = 3, service, maxGapMs = MAX_GAP_MS }: OperationOptions = {},
  ): Promise<WriteReport> {
    using admin = await this.logIn("kubernetes", service);
    const writer = new CheckedWriter(admin, this.#writePauseMs);
    const report = await writer.during(async () => {
      await operation();
      await eventually(`${replicas} healthy voters`, async () => {
        const { healthy, voters, servers } = (await admin.get("/v1/sys/storage/raft/autopilot/state")).data;
        return healthy && voters.length === replicas && Object.keys(servers).length === replicas;
      });
    });
    await writer.check();
    console.log(`${name}: ${JSON.stringify(report)}`);
    // A gap includes the writers' own pause.
    assert.ok(report.longestGapMs < maxGapMs + (this.#writePauseMs ?? 0), `${name} caused an outage`);
    return report;
  }
}
