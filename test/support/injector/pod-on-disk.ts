// Runs the containers of agents that an injector gave to a pod, as processes of this machine: each volume is a folder, and
// the paths at which containers see volumes are replaced by those folders wherever they stand.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { applyPatch, type Operation } from "rfc6902";
import { PrintingProcess } from "#test/server/printing-process.ts";
import type { RunningInjector } from "./running-injector.ts";

export interface AgentContainer {
  readonly name: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

interface PatchedPod {
  readonly spec: {
    readonly containers: readonly AgentContainer[];
    readonly initContainers?: readonly AgentContainer[];
  };
}

export interface PodOptions {
  readonly namespace: string;
  /** Also the name of its service account. */
  readonly name: string;
  /** After `vault.hashicorp.com/`. */
  readonly annotations: Readonly<Record<string, string>>;
  /** Of the service account. */
  readonly token: string;
  /** The files of the configmap that the annotations name. */
  readonly configMap?: Readonly<Record<string, string>>;
}

const BIN = join(import.meta.dirname, "../../../bin");
const TOKEN_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";

export class PodOnDisk implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "coffer-pod-"));
  readonly #containers: readonly AgentContainer[];
  readonly #running: PrintingProcess[] = [];

  private constructor({ spec }: PatchedPod, { token, configMap = {} }: PodOptions) {
    this.#containers = [...(spec.initContainers ?? []), ...spec.containers];
    for (const { volumeMounts } of this.#containers) {
      for (const { name } of volumeMounts) mkdirSync(join(this.#folder, name), { recursive: true });
    }
    writeFileSync(join(this.#folder, "kube-api-access", "token"), token);
    for (const [name, text] of Object.entries(configMap)) {
      writeFileSync(join(this.#folder, "vault-config", name), this.#onDisk(this.#agent("vault-agent"), text));
    }
  }

  /** Has a pod made: the injector patches it. @throws Error with the rejection */
  static async make(injector: RunningInjector, options: PodOptions): Promise<PodOnDisk> {
    const { namespace, name, annotations } = options;
    const prefixed = Object.entries({ "agent-inject": "true", ...annotations }).map(([key, text]) => [
      `vault.hashicorp.com/${key}`,
      text,
    ]);
    const mount = { name: "kube-api-access", mountPath: TOKEN_FOLDER, readOnly: true };
    const pod = {
      metadata: { generateName: `${name}-`, annotations: Object.fromEntries(prefixed) },
      spec: {
        serviceAccountName: name,
        volumes: [{ name: "kube-api-access" }],
        containers: [{ name, volumeMounts: [mount] }],
      },
    };
    const { text } = await injector.review({ request: { uid: "1", namespace, object: pod } });
    const { allowed, patch, status } = JSON.parse(text).response;
    if (!allowed) throw new Error(status.message);
    applyPatch(pod, JSON.parse(Buffer.from(patch, "base64").toString()) as Operation[]);
    return new PodOnDisk(pod as unknown as PatchedPod, options);
  }

  /** Runs an injected container's own command. */
  start(name: "vault-agent-init" | "vault-agent"): PrintingProcess {
    const agent = this.#agent(name);
    const [program = "", ...flags] = agent.command;
    const env = agent.env.flatMap((variable) => {
      const value = variable.value ?? "";
      if (variable.name !== "VAULT_CONFIG") return [[variable.name, value]];
      const config = this.#onDisk(agent, Buffer.from(value, "base64").toString());
      return [[variable.name, Buffer.from(config).toString("base64")]];
    });
    const args = [...flags, ...agent.args.map((text) => this.#onDisk(agent, text))];
    const running = new PrintingProcess(program, args, {
      isGroup: true,
      env: { ...Object.fromEntries(env), PATH: `${BIN}:${process.env.PATH}` },
    });
    this.#running.push(running);
    return running;
  }

  /** A file as the pod's own containers see it; `undefined` while it is not there. */
  read(path: string): string | undefined {
    try {
      return readFileSync(this.#onDisk(this.#agent("vault-agent"), path), "utf8");
    } catch {
      return undefined;
    }
  }

  write(path: string, text: string): void {
    const place = this.#onDisk(this.#agent("vault-agent"), path);
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, text);
  }

  #agent(name: string): AgentContainer {
    const found = this.#containers.find((container) => container.name === name);
    if (!found) throw new Error(`the pod has no container ${name}`);
    return found;
  }

  #onDisk({ volumeMounts }: AgentContainer, text: string): string {
    return volumeMounts.reduce(
      (changed, { name, mountPath }) => changed.replaceAll(mountPath, join(this.#folder, name)),
      text,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map((agent) => agent.end("SIGKILL")));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
