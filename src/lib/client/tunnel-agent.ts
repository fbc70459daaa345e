// The connection pool for HTTPS through a proxy. Until the tunnel and its TLS handshake are complete, Node's
// agent ignores both the request's signal and `destroy`. It also leaves a rejected tunnel open.
import type { RequestOptions } from "node:https";
import type { Duplex } from "node:stream";

const { Agent } = process.getBuiltinModule("node:https");

export class TunnelAgent extends Agent {
  /** One function per pending tunnel. */
  readonly #aborts = new Set<() => void>();

  /** @param options Node withholds `signal` from agents, so the request repeats it as `tunnelSignal` */
  override createConnection(
    { tunnelSignal, ...options }: RequestOptions & { readonly tunnelSignal?: AbortSignal },
    callback?: (error: Error | null, stream: Duplex) => void,
  ): Duplex | null | undefined {
    const abort = (): void => void socket?.destroy(new Error("the proxy tunnel was aborted"));
    const socket = super.createConnection(options, (error, stream) => {
      this.#aborts.delete(abort);
      tunnelSignal?.removeEventListener("abort", abort);
      if (error) socket?.destroy();
      callback?.(error, stream);
    });
    this.#aborts.add(abort);
    tunnelSignal?.addEventListener("abort", abort);
    if (tunnelSignal?.aborted) abort();
    return socket;
  }

  override destroy(): void {
    for (const abort of this.#aborts) abort();
    super.destroy();
  }
}
