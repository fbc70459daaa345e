// Implements sd_notify(3) for units with Type=notify or notify-reload. Without NOTIFY_SOCKET it does nothing.
import type { Logger } from "#lib/base/logger.ts";
import { sendUnixDatagram } from "./unix-datagram.ts";

export interface ServiceManagerOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
}

export class ServiceManager {
  readonly #socket: string | undefined;
  readonly #logger: Logger;
  /** Messages leave in the order in which they were given. */
  #sent: Promise<void> = Promise.resolve();

  constructor({ environment, logger }: ServiceManagerOptions) {
    this.#socket = environment.NOTIFY_SOCKET || undefined;
    this.#logger = logger;
  }

  /** Reports that the server has started or reloaded its configuration. */
  ready(): Promise<void> {
    return this.#send("READY=1");
  }

  /** Must be followed by `ready`, even if the new configuration is rejected. */
  reloading(): Promise<void> {
    // Node's high-resolution time is the monotonic clock that systemd compares.
    return this.#send(`RELOADING=1\nMONOTONIC_USEC=${process.hrtime.bigint() / 1000n}`);
  }

  stopping(): Promise<void> {
    return this.#send("STOPPING=1");
  }

  /** Never rejects: the server keeps running if systemd is unreachable. */
  #send(message: string): Promise<void> {
    const socket = this.#socket;
    if (socket === undefined) return this.#sent;
    this.#sent = this.#sent
      .then(() => sendUnixDatagram(socket, message))
      .catch((error: Error) => {
        const [state] = message.split("\n");
        this.#logger.warn("could not notify systemd", { state, reason: error.message });
      });
    return this.#sent;
  }
}
