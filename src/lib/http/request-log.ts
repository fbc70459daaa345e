// Logs each completed request with Vault's fields, if log_requests_level is set.
import type { IncomingMessage } from "node:http";
import { formatHostPort } from "#lib/base/host-port.ts";
import type { Logger, LogLevel } from "#lib/base/logger.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { clientOf } from "./proxy-protocol.ts";
import { rawPathOf } from "./request-target.ts";

/** Known once the request is read. */
interface ReadRequest {
  readonly id: string;
  /** The client, as a trusted proxy names it. */
  readonly connection: { readonly remoteAddress: string; readonly remotePort: number };
}

export class RequestLog {
  /** `undefined`: nothing is logged. SIGHUP changes it. */
  level: LogLevel | undefined;
  readonly #logger: Logger;
  readonly #requests = new WeakMap<IncomingMessage, ReadRequest>();

  constructor(logger: Logger, level: LogLevel | undefined) {
    this.#logger = logger;
    this.level = level;
  }

  read(incoming: IncomingMessage, request: ReadRequest): void {
    if (this.level !== undefined) this.#requests.set(incoming, request);
  }

  /** @param respond never fails: rejections are responses too */
  follow(incoming: IncomingMessage, respond: () => MaybePromise<Response>): MaybePromise<Response> {
    const { level } = this;
    if (level === undefined) return respond();
    const [startedAtMs, began] = [Date.now(), performance.now()];
    return andThen(respond(), (response) => {
      const request = this.#requests.get(incoming);
      this.#logger[level]("completed_request", {
        start_time: formatRfc3339(startedAtMs),
        duration: `${Math.round(performance.now() - began)}ms`,
        client_address: addressOf(incoming, request),
        status_code: response.status,
        request_path: rawPathOf(incoming.url ?? "/"),
        request_method: incoming.method,
        request_id: request?.id,
      });
      return response;
    });
  }
}

/** Falls back to the socket's address for an unreadable request. */
function addressOf({ socket }: IncomingMessage, request: ReadRequest | undefined): string {
  if (request)
    return formatHostPort({ host: request.connection.remoteAddress, port: request.connection.remotePort });
  const { address: host, port } = clientOf(socket);
  return formatHostPort({ host, port });
}
