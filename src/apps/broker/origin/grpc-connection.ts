// Detects an HTTP/2 connection that has died silently. The keepalive pings of a client reach only the proxy.
import type { ClientHttp2Session, ClientHttp2Stream } from "node:http2";

/** A call that has no response after this time causes a ping. */
const SUSPECT_MS = 1000;
/** If the ping takes longer, new calls use another connection. */
const RETIRE_MS = 2000;

interface ConnectionOptions {
  readonly idleMs: number;
  /** Called when the connection accepts no more calls. */
  readonly forget: () => void;
}

export class GrpcConnection {
  readonly session: ClientHttp2Session;
  readonly #options: ConnectionOptions;
  /** gRPC servers close a connection after repeated pings without a response in between. */
  #mayPing = true;
  #pings = 0;

  constructor(session: ClientHttp2Session, options: ConnectionOptions) {
    this.session = session;
    this.#options = options;
    session.setTimeout(options.idleMs, () => this.retire());
    for (const event of ["close", "goaway", "error"]) session.on(event, options.forget);
  }

  /** Calls in flight still complete. */
  retire(): void {
    this.#options.forget();
    this.session.close();
  }

  watch(stream: ClientHttp2Stream): void {
    const pings = this.#pings;
    const retire = () => this.retire();
    const timer = setTimeout(() => {
      if (this.#mayPing) this.#ping();
      // Without a ping, a call that the client gives up on is the only sign of a dead connection.
      else if (pings !== this.#pings) return;
      else if (stream.destroyed) retire();
      else stream.once("close", retire);
    }, SUSPECT_MS).unref();
    stream.once("response", () => {
      clearTimeout(timer);
      stream.off("close", retire);
      this.#mayPing = true;
    });
  }

  #ping(): void {
    const { session } = this;
    if (session.closed || session.destroyed) return;
    this.#mayPing = false;
    this.#pings++;
    const timers = [
      setTimeout(() => this.retire(), RETIRE_MS).unref(),
      setTimeout(() => session.destroy(), this.#options.idleMs).unref(),
    ];
    session.ping(() => {
      for (const timer of timers) clearTimeout(timer);
    });
  }
}
