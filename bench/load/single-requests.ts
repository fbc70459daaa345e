// Single HTTP/2 requests with the timeout of Vault's Go client, but without its retries.
import { type ClientHttp2Session, connect } from "node:http2";
import { createSecureContext, type SecureContext } from "node:tls";

const TIMEOUT_MS = 60_000;

export interface SingleRequest {
  /** Without `/v1/`. */
  readonly path: string;
  /** Absent: GET. */
  readonly body?: string | Uint8Array;
  readonly token?: string | undefined;
}

export interface ClusterAddresses {
  readonly addresses: readonly string[];
  readonly target: { readonly ca?: string };
}

export class SingleRequests implements Disposable {
  /** Counted by status or error code. */
  readonly failures: Record<string, number> = {};
  readonly #addresses: readonly string[];
  readonly #secureContext: SecureContext;
  readonly #sessions = new Map<number, ClientHttp2Session>();

  /** @param nodes connections go to these in turn */
  constructor(cluster: ClusterAddresses, nodes: readonly number[]) {
    this.#addresses = cluster.addresses.filter((_, at) => nodes.includes(at));
    this.#secureContext = createSecureContext({ ca: cluster.target.ca });
  }

  get failed(): number {
    return Object.values(this.failures).reduce((sum, count) => sum + count, 0);
  }

  /** @param connection opened on first use, and then left open */
  async send(connection: number, { path, body, token }: SingleRequest): Promise<void> {
    const headers = {
      ":method": body ? "POST" : "GET",
      ":path": `/v1/${path}`,
      ...(token && { "x-vault-token": token }),
      ...(body && { "content-length": Buffer.byteLength(body) }),
    };
    const stream = this.#session(connection).request(headers, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    let outcome = "closed";
    stream.on("response", (response) => {
      outcome = String(response[":status"]);
    });
    stream.on("error", ({ code = "error" }: NodeJS.ErrnoException) => {
      outcome = code;
    });
    if (body) stream.end(body);
    await new Promise((resolve) => stream.resume().on("close", resolve));
    if (!outcome.startsWith("2")) this.failures[outcome] = (this.failures[outcome] ?? 0) + 1;
  }

  #session(connection: number): ClientHttp2Session {
    const known = this.#sessions.get(connection);
    if (known && !known.closed && !known.destroyed) return known;
    const address = this.#addresses[connection % this.#addresses.length] ?? "";
    // Each stream reports the session's error.
    const session = connect(address, { secureContext: this.#secureContext, maxSessionMemory: 1024 }).on(
      "error",
      () => {},
    );
    this.#sessions.set(connection, session);
    return session;
  }

  [Symbol.dispose](): void {
    for (const session of this.#sessions.values()) session.destroy();
  }
}

/** Calls `work` with 0, 1, 2 and so on, `width` at a time, while `continues`. @returns the number of calls */
export async function repeat(
  width: number,
  continues: (at: number) => boolean,
  work: (at: number) => Promise<unknown>,
): Promise<number> {
  let next = 0;
  await Promise.all(
    Array.from({ length: width }, async () => {
      while (continues(next)) await work(next++);
    }),
  );
  return next;
}
