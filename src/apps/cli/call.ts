// One run of a command: its flags and arguments, the terminal, and requests to the server.
import type { FlagSet, FlagValues } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { setting } from "#lib/client/environment.ts";
import type { HeldRequestError } from "#lib/client/held-request.ts";
import type { Json } from "#lib/client/json-text.ts";
import type { Query } from "#lib/client/server-address.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "./cli-error.ts";
import type { SharedFlags } from "./flags/shared-flags.ts";
import { Progress } from "./output/progress.ts";
import type { Terminal } from "./terminal.ts";

export type OutputFormat = "table" | "json" | "yaml" | "pretty" | "raw";

const FORMATS: Readonly<Record<string, OutputFormat>> = {
  table: "table",
  json: "json",
  yaml: "yaml",
  yml: "yaml",
  pretty: "pretty",
  raw: "raw",
};

export class Call<F extends FlagSet> {
  readonly program: string;
  readonly terminal: Terminal;
  readonly flags: FlagValues<F>;
  readonly shared: SharedFlags;
  readonly args: readonly string[];
  /** Flags that were given, by name. */
  readonly given: ReadonlySet<string>;
  /** Requests that a control group holds, until their wrapping token has been shown. */
  readonly held = new Set<HeldRequestError>();
  #client: Promise<VaultClient> | undefined;
  #needsToken = false;
  #preflightClient: Promise<VaultClient> | undefined;

  constructor(parts: Pick<Call<F>, "program" | "terminal" | "flags" | "shared" | "args" | "given">) {
    this.program = parts.program;
    this.terminal = parts.terminal;
    this.flags = parts.flags;
    this.shared = parts.shared;
    this.args = parts.args;
    this.given = parts.given;
  }

  /** The flags that a suggested command needs to reach the same server and namespace. */
  get target(): Readonly<Record<"address" | "namespace", string | undefined>> {
    return { address: this.shared.address, namespace: this.shared.namespace };
  }

  /** An argument that the command's `minArguments` requires. */
  argument(index: number): string {
    return this.args[index] ?? "";
  }

  /** @throws CliError for an unknown format */
  get format(): OutputFormat {
    const text = this.shared.format ?? setting(this.terminal.environment, "FORMAT") ?? "table";
    const format = FORMATS[text.toLowerCase()];
    if (format === undefined)
      throw new CliError(`Invalid output format: ${text} (table, json, yaml, pretty or raw)`);
    return format;
  }

  get field(): string | undefined {
    return this.shared.field === "" ? undefined : this.shared.field;
  }

  /** Whether neither -field nor a machine-readable format is requested. */
  get isHumanReadable(): boolean {
    return this.format === "table" && this.field === undefined;
  }

  /** To stdout. */
  say(line: string): void {
    this.terminal.out(`${line}\n`);
  }

  /** To stderr. */
  warn(line: string): void {
    this.terminal.err(`${/^warning!/i.test(line) ? this.terminal.styled(line, "warning", "err") : line}\n`);
  }

  /** Cached. @throws CliError for invalid settings or files, or a failing token helper */
  client(): Promise<VaultClient> {
    this.#needsToken = true;
    this.#client ??= this.#open("with token");
    return this.#client;
  }

  /** For paths that need no token: `status` must work while the token helper fails. */
  clientWithoutToken(): Promise<VaultClient> {
    this.#client ??= this.#open("without token");
    return this.#client;
  }

  /**
   * For requests whose response decides which request is sent next. They are sent even with
   * -output-curl-string, and never wrapped.
   */
  preflightClient(token: "with token" | "without token" = "with token"): Promise<VaultClient> {
    if (!this.#showsRequest && !this.#isWrapped) {
      return token === "with token" ? this.client() : this.clientWithoutToken();
    }
    const shared = { ...this.shared, "output-curl-string": false, "output-policy": false, "wrap-ttl": "" };
    this.#preflightClient ??= this.#open(token, shared);
    return this.#preflightClient;
  }

  /** For data that the command reads and writes back: never wrapped. */
  unwrappedClient(): Promise<VaultClient> {
    return this.#isWrapped && !this.#showsRequest ? this.preflightClient() : this.client();
  }

  get #showsRequest(): boolean {
    return this.shared["output-curl-string"] === true || this.shared["output-policy"] === true;
  }

  get #isWrapped(): boolean {
    return (this.shared["wrap-ttl"] ?? setting(this.terminal.environment, "WRAP_TTL") ?? "") !== "";
  }

  async #open(token: "with token" | "without token", shared = this.shared): Promise<VaultClient> {
    const { openClient } = await import("./open-client.ts");
    return await openClient(this.terminal, shared, token, (held) => this.held.add(held));
  }

  /** Sends a request with the token in use. @throws CliError (exit 2): server or network failed */
  async request<T>(what: string, send: (client: VaultClient) => Promise<T>): Promise<T> {
    return await this.attempt(what, send(await this.client()));
  }

  read(what: string, path: string, query?: Query): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.read(path, query));
  }

  list(what: string, path: string, query?: Query): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.list(path, query));
  }

  write(what: string, path: string, data?: Json): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.write(path, data));
  }

  post(what: string, path: string, data: Json): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.post(path, data));
  }

  patch(what: string, path: string, data: Json): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.patch(path, data));
  }

  delete(what: string, path: string, query?: Query): Promise<Envelope | undefined> {
    return this.request(what, (client) => client.delete(path, query));
  }

  /** Like `request`, but an empty response is an error. */
  async requestResponse<T>(what: string, send: (client: VaultClient) => Promise<T | undefined>): Promise<T> {
    const response = await this.request(what, send);
    if (response === undefined) throw new CliError(`${what}: the server's response is empty`, 2);
    return response;
  }

  /** Reads a path that every server has: a 404 then means a wrong address, not an empty list. */
  async readExisting(what: string, path: string): Promise<Envelope | undefined> {
    return await this.request(what, (client) => client.envelope({ method: "GET", path }));
  }

  /** Puts `what` before the message of a failed request. Any other error is a bug and is thrown unchanged. */
  async attempt<T>(what: string, request: Promise<T>): Promise<T> {
    using _progress = new Progress(this.terminal, () => "Waiting for the server");
    try {
      return await request;
    } catch (error) {
      // Loaded only on failure, to keep startup fast.
      const { describeFailure, isFailure } = await import("./describe-failure.ts");
      if (!isFailure(error)) throw error;
      const { program, target } = this;
      const why = describeFailure(error, { program, target, lacksToken: await this.lacksToken() });
      throw new CliError(what === "" ? why : `${what}: ${why}`, 2, error);
    }
  }

  /** Whether requests need a token but have none. Error messages then say how to get one. */
  async lacksToken(): Promise<boolean> {
    return this.#needsToken && (await this.#client)?.hasToken !== true;
  }

  async close(): Promise<void> {
    for (const opened of [this.#client, this.#preflightClient]) {
      // The command has already reported a client that could not be created.
      const client = await opened?.catch(() => undefined);
      client?.close();
    }
  }
}
