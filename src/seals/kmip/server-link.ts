// Sends requests to a KMIP server, one at a time. The connection lingers briefly, because a seal sends
// several requests in a row and then none for hours.
import { isIP } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { MessageReader } from "#integrations/kmip/message/message-reader.ts";
import { loadTlsSettings } from "#lib/client/tls-settings.ts";
import type { KmipSettings } from "./kmip-settings.ts";

const MAX_RESPONSE_BYTES = 64 * 1024;
const IDLE_MS = 1000;

interface Open {
  readonly socket: TLSSocket;
  readonly chunks: AsyncIterator<Uint8Array>;
}

export class ServerLink {
  readonly #settings: KmipSettings;
  #open: Open | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(settings: KmipSettings) {
    this.#settings = settings;
  }

  /** @throws Error that names the server and what went wrong */
  send(message: Uint8Array): Promise<Uint8Array> {
    const response = this.#turn.then(() => this.#sendNow(message));
    this.#turn = response.catch(() => undefined);
    return response;
  }

  /** Closes the connection. The next request opens another. */
  close(): void {
    this.#open?.socket.destroy();
  }

  closeAfterPendingRequests(): void {
    void this.#turn.then(() => this.close());
  }

  async #sendNow(message: Uint8Array): Promise<Uint8Array> {
    const { endpoint, timeoutMs } = this.#settings;
    const isReused = this.#isOpen;
    let late: NodeJS.Timeout | undefined;
    try {
      const { socket, chunks } = await this.#connection();
      const reason = `no response within the time limit of ${timeoutMs / 1000} s`;
      late = setTimeout(() => socket.destroy(new Error(reason)), timeoutMs);
      socket.write(message);
      return await responseFrom(chunks);
    } catch (error) {
      this.close();
      // The server may have just closed it. Requests are safe to repeat.
      if (isReused) return this.#sendNow(message);
      const { host, port } = endpoint;
      throw new Error(`the KMIP server at ${host}:${port}: ${(error as Error).message}`, { cause: error });
    } finally {
      clearTimeout(late);
    }
  }

  get #isOpen(): boolean {
    const socket = this.#open?.socket;
    return socket !== undefined && !socket.destroyed && !socket.readableEnded;
  }

  async #connection(): Promise<Open> {
    if (this.#open && this.#isOpen) return this.#open;
    const { endpoint, tls, ciphers } = this.#settings;
    const socket = connect({
      ...endpoint,
      ...(isIP(endpoint.host) === 0 && { servername: endpoint.host }),
      ...(await loadTlsSettings(tls)),
      ...(ciphers !== undefined && { ciphers }),
    });
    // The caller gets the error when it reads the chunks.
    socket.on("error", () => {});
    socket.setTimeout(IDLE_MS + this.#settings.timeoutMs, () => socket.destroy());
    this.#open = { socket, chunks: socket[Symbol.asyncIterator]() };
    return this.#open;
  }
}

async function responseFrom(chunks: AsyncIterator<Uint8Array>): Promise<Uint8Array> {
  const reader = new MessageReader(MAX_RESPONSE_BYTES);
  for (;;) {
    const { value, done } = await chunks.next();
    if (done) throw new Error("the connection was closed without a response");
    reader.add(value);
    const response = reader.next();
    if (response) return response;
  }
}
