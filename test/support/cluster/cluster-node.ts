// One node of a test's cluster, as a process with a configuration file of its own.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HttpClient } from "#test/http-client/http-client.ts";
import { NodeProcess } from "#test/server/node-process.ts";

/** What all nodes of a cluster have in common. */
export interface SharedNodeOptions {
  /** The program, if not this checkout's: another release, Vault or OpenBao. */
  readonly launcher?: string | undefined;
  /** Of `server`. */
  readonly flags?: readonly string[] | undefined;
  /** The listeners use the self-signed `tls.crt` and `tls.key` in the cluster's folder. */
  readonly hasTls?: boolean | undefined;
  /** Members address each other by names in this domain, which must resolve to their host. */
  readonly domain?: string | undefined;
  readonly maxOutputLength?: number | undefined;
}

export interface ClusterNodeOptions extends SharedNodeOptions {
  readonly name: string;
  readonly folder: string;
  readonly port: number;
  /** HCL of everything but storage, listener and addresses: the seal above all. */
  readonly config: string;
  /** HCL inside of `storage "raft"`. */
  readonly storage: string;
  /** A whole block in place of that. */
  readonly sharedStorage?: string | undefined;
  /** Where other members reach its two ports for them; by default where they are. */
  readonly reachedAt?: number | undefined;
  /** What it advertises, if not the address of its own listener. */
  readonly apiAddress?: string | undefined;
  readonly env?: Readonly<Record<string, string>>;
  /** By default this machine's own network, where it listens on loopback. */
  readonly place?: Place | undefined;
}

export interface Place {
  /** Where its programs listen. */
  readonly host: string;
  /** The command that starts a program there. */
  readonly enter: readonly string[];
}

export const HERE: Place = { host: "127.0.0.1", enter: [] };

export class ClusterNode extends NodeProcess {
  readonly name: string;
  readonly address: string;
  readonly configPath: string;
  /** Its data; emptied, it is a node that has lost its disk. */
  readonly dataDirectory: string;
  /** Without a token. */
  readonly client: HttpClient;
  readonly #options: ClusterNodeOptions;

  constructor(options: ClusterNodeOptions) {
    const { name, folder, port, config, flags = [], hasTls, place = HERE } = options;
    const configPath = join(folder, `${name}.hcl`);
    super({ ...options, flags: [`-config=${configPath}`, ...flags], enter: place.enter });
    this.#options = options;
    this.name = name;
    this.address = addressOf(port, place.host, hasTls);
    this.configPath = configPath;
    this.dataDirectory = join(folder, name);
    this.client = new HttpClient({
      address: this.address,
      ca: hasTls ? readFileSync(join(folder, "tls.crt"), "utf8") : undefined,
    });
    mkdirSync(folder, { recursive: true });
    this.configure(config);
  }

  /** Another seal, or other additions; the next start reads them. */
  configure(config: string): void {
    const text = configText({ ...this.#options, config }, this.dataDirectory);
    writeFileSync(this.configPath, text, { mode: 0o600 });
  }

  /** Runs `look` on a copy of its data, as they are now, while it lives on. */
  whileCopied<T>(look: (dataDirectory: string) => Promise<T>): Promise<T> {
    return this.copied(this.dataDirectory, look);
  }

  /** All that it kept is gone. */
  loseDisk(): void {
    // The folder stays: it may be where a disk is mounted.
    for (const name of readdirSync(this.dataDirectory)) {
      rmSync(join(this.dataDirectory, name), { recursive: true, force: true });
    }
  }

  as(token: string): HttpClient {
    return this.client.with({ token });
  }
}

export function addressOf(port: number, host: string, hasTls?: boolean): string {
  return `${hasTls ? "https" : "http"}://${host}:${port}`;
}

function configText(options: ClusterNodeOptions, dataDirectory: string): string {
  const {
    name,
    folder,
    port,
    config,
    storage,
    sharedStorage,
    hasTls,
    domain,
    reachedAt = port + 1,
  } = options;
  const { host } = options.place ?? HERE;
  const tls = `tls_cert_file = "${folder}/tls.crt"\n  tls_key_file = "${folder}/tls.key"`;
  const raft = `storage "raft" {
  path    = "${dataDirectory}"
  node_id = "${name}"
  ${storage}
}`;
  return `${sharedStorage ?? raft}
listener "tcp" {
  address         = "${host}:${port}"
  cluster_address = "${host}:${port + 1}"
  ${hasTls ? tls : "tls_disable     = true"}
}
api_addr     = "${options.apiAddress ?? addressOf(port, host, hasTls)}"
cluster_addr = "https://${domain ? `${name}.${domain}` : host}:${reachedAt}"
${config}
`;
}
