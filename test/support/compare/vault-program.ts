// HashiCorp's own program `vault`, found or absent, and a fresh server of it.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";

/** Where .ci/install puts it. A `vault` in the path may well be ours. */
const INSTALLED = join(homedir(), ".cache/coffer-tests/vault/bin/vault");
const START_MS = 60_000;
const LOOK_MS = 50;

/** `undefined`: it is not on this machine. @throws Error where the gate runs without it */
export function vaultProgram(): string | undefined {
  const program = process.env.VAULT_PROGRAM || INSTALLED;
  if (existsSync(program)) return program;
  if (process.env.COFFER_CI) throw new Error(`${program} is missing: CI needs it`);
  return undefined;
}

interface FreshOptions {
  /** Further blocks of the configuration. */
  readonly config?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** A server of `program`, uninitialised and with Raft. Takes Coffer's launcher as well. */
export class FreshServer implements AsyncDisposable {
  readonly address: string;
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(program: string, port: number, { config: more = "", env }: FreshOptions) {
    this.address = `http://127.0.0.1:${port}`;
    this.#folder = mkdtempSync(join(tmpdir(), "coffer-compare-"));
    const data = join(this.#folder, "data");
    mkdirSync(data);
    const config = join(this.#folder, "server.hcl");
    writeFileSync(
      config,
      `storage "raft" { path = "${data}" node_id = "n1" }
       listener "tcp" { address = "127.0.0.1:${port}" cluster_address = "127.0.0.1:${port + 1}" tls_disable = true }
       api_addr = "${this.address}"
       cluster_addr = "https://127.0.0.1:${port + 1}"
       disable_mlock = true
       ${more}`,
    );
    this.#process = new PrintingProcess(program, ["server", `-config=${config}`], { cwd: this.#folder, env });
  }

  static async start(program: string, options: FreshOptions = {}): Promise<FreshServer> {
    const server = new FreshServer(program, await freePort(), options);
    using client = new HttpClient({ address: server.address });
    const endsAt = Date.now() + START_MS;
    while (!(await client.get("/v1/sys/health").catch(() => undefined))) {
      if (server.#process.hasEnded || Date.now() > endsAt) {
        await server[Symbol.asyncDispose]();
        throw new Error(`${program} does not serve:\n${server.#process.output}`);
      }
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
    return server;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
