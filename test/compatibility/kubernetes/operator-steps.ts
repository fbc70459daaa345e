// What stories of the operator have in common: it runs with the permissions of its manifest, and its Secrets are looked at.
import type { KubernetesStage } from "#test/kubernetes/stage.ts";
import { freePort } from "#test/server/free-port.ts";
import type { PrintingProcess } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";

const SOON_MS = 60_000;
/** From a write at the server to the Secret: two seconds, unless the machine is busy. Without an event it would take a minute. */
export const CHANGE_MS = 20_000;

export class OperatorSteps {
  readonly #on: () => KubernetesStage;
  #process: PrintingProcess | undefined;

  constructor(on: () => KubernetesStage) {
    this.#on = on;
  }

  get output(): string {
    return this.#process?.output ?? "";
  }

  /** Another one beside those that run. */
  async another(env: Readonly<Record<string, string>> = {}): Promise<PrintingProcess> {
    const pod = await this.#on().cluster.podOf("vault-operator", "vault-secrets-operator");
    const flags = [`-service-account=${pod.folder}`, `-health-addr=127.0.0.1:${await freePort()}`];
    return this.#on().run(["secrets-operator", ...flags], { ...pod.env, ...env });
  }

  /** In place of the one before. */
  async start(env: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.end();
    this.#process = await this.another(env);
    await this.#process.printed("syncing Secrets");
  }

  async end(): Promise<void> {
    await this.#process?.end("SIGTERM");
  }

  /** The texts of a Secret; `undefined` while there is none. */
  async secret(name: string): Promise<Record<string, string> | undefined> {
    const found = await this.#on().cluster.kubectl(`get secret ${name} -n shop -o json --ignore-not-found`);
    if (found === "") return undefined;
    const entries = Object.entries<string>(JSON.parse(found).data ?? {});
    return Object.fromEntries(entries.map(([key, text]) => [key, Buffer.from(text, "base64").toString()]));
  }

  async shows(name: string, field: string, value: string, ms = SOON_MS): Promise<void> {
    const look = async () => (await this.secret(name))?.[field] === value || undefined;
    await until(`${name} with ${field}=${value}`, look, ms).catch((error) => {
      throw new Error(this.output, { cause: error });
    });
  }

  /** Waits until the resource says so. */
  condition(resource: string, pattern: RegExp): Promise<{ readonly message: string }> {
    const look = async () => {
      const { status } = await this.#on().cluster.get(`${resource} -n shop`);
      return status?.conditions?.find(({ message }: { message: string }) => pattern.test(message));
    };
    return until(`${resource}: ${pattern}`, look, SOON_MS);
  }
}
