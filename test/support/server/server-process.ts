// The real server as a process of its own, for tests that talk to it from outside.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { freePort } from "./free-port.ts";
import { NodeProcess } from "./node-process.ts";

export interface ServerOptions {
  /** TLS with a certificate made for it, unless false. */
  tls?: boolean;
  /** Kept, and used again by a restart. A folder of its own by default. */
  folder?: string;
  /** A free one by default. */
  port?: number;
  /** Kind of storage; "raft" by default. */
  storage?: "raft" | "file";
  /** More of the storage, HCL. */
  storageKeys?: string;
  /** 1 by default, since each further one takes a quarter of a start's time. 0: as a server decides itself. */
  requestThreads?: number;
  /** More configuration, HCL. */
  config?: string;
  /** More of the listener, HCL. */
  listener?: string;
  /** Instead of `storage "raft"` and the listener: flags of -dev. */
  dev?: readonly string[];
  env?: Readonly<Record<string, string>>;
}

/** A running server process; its folder goes with it unless the test brought its own. */
export class ServerProcess extends NodeProcess implements AsyncDisposable {
  readonly address: string;
  readonly folder: string;
  /** PEM file to trust; undefined without TLS. */
  readonly caFile: string | undefined;
  readonly #options: ServerOptions;
  readonly #port: number;

  private constructor(options: ServerOptions, { folder, port, caFile }: ProcessFiles) {
    const { dev, env } = options;
    const flags = dev
      ? ["-dev", `-dev-listen-address=127.0.0.1:${port}`, "-dev-no-store-token", ...dev]
      : [`-config=${join(folder, "server.hcl")}`];
    super({ flags, cwd: folder, env, ...(dev && { greeting: /Root Token: / }) });
    this.#options = options;
    this.folder = folder;
    this.caFile = caFile;
    this.#port = port;
    this.address = `${caFile ? "https" : "http"}://127.0.0.1:${port}`;
  }

  /** @throws Error with what the server said when it does not start */
  static async start(options: ServerOptions = {}): Promise<ServerProcess> {
    const folder = options.folder ?? mkdtempSync(join(tmpdir(), "coffer-test-"));
    const port = options.port ?? (await freePort());
    const caFile = options.dev || options.tls === false ? undefined : await writeTls(folder);
    const server = new ServerProcess(options, { folder, port, caFile });
    if (!options.dev) server.configure(options.config);
    try {
      await server.start();
      return server;
    } catch (error) {
      // Left alone it would keep the test's process alive forever.
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  get dataDirectory(): string {
    return join(this.folder, "data");
  }

  /** Writes the configuration again, with other additions; SIGHUP or a restart reads it. */
  configure(config = ""): void {
    const { folder, caFile } = this;
    const text = configText({ folder, caFile, port: this.#port }, { ...this.#options, config });
    writeFileSync(join(folder, "server.hcl"), text);
  }

  /** Runs `look` on a copy of the folder, as the disk is now, while the process lives on. */
  whileCopied<T>(look: (copy: string) => Promise<T>): Promise<T> {
    return this.copied(this.folder, look);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
    if (this.#options.folder === undefined) rmSync(this.folder, { recursive: true, force: true });
  }
}

/** A new key and certificate in the folder. @returns the file to trust */
export async function writeTls(folder: string): Promise<string> {
  const made = await makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
  writeFileSync(join(folder, "tls.key"), made.keyPem, { mode: 0o600 });
  writeFileSync(join(folder, "tls.pem"), made.certificatePem);
  return join(folder, "tls.pem");
}

interface ProcessFiles {
  folder: string;
  port: number;
  caFile: string | undefined;
}

function configText({ folder, port, caFile }: ProcessFiles, options: ServerOptions): string {
  const { config = "", listener = "", storage = "raft", storageKeys = "", requestThreads = 1 } = options;
  const tls = caFile
    ? `tls_cert_file = "${caFile}"\n  tls_key_file = "${join(folder, "tls.key")}"`
    : "tls_disable = true";
  return `storage "${storage}" {
  path = "${join(folder, "data")}"
  ${storageKeys}
}
listener "tcp" {
  address = "127.0.0.1:${port}"
  cluster_address = "127.0.0.1:${port + 1}"
  ${tls}
  ${listener}
}
api_addr = "${caFile ? "https" : "http"}://127.0.0.1:${port}"
cluster_addr = "127.0.0.1:${port + 1}"
${requestThreads === 0 ? "" : `request_threads = ${requestThreads}`}
${config}
`;
}
