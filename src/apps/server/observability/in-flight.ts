// This thread's in-flight requests. Synchronous ones cannot be observed, so they are not recorded.
import { ChurnMap } from "#lib/base/churn-map.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { Request } from "#sdk/logical/request.ts";

const MAX_SHOWN = 10_000;

const METHODS: Readonly<Record<Request["operation"], string>> = {
  read: "GET",
  create: "POST",
  update: "POST",
  delete: "DELETE",
  list: "LIST",
  scan: "SCAN",
  patch: "PATCH",
  recover: "RECOVER",
  help: "HELP",
};

interface Noted {
  readonly request: Request;
  readonly startedAtMs: number;
}

export class InFlight {
  readonly #wallMs: () => number;
  readonly #noted = new ChurnMap<number, Noted>();
  #started = 0;

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  get count(): number {
    return this.#noted.size;
  }

  /** @returns a function to call with the response */
  begin(request: Request): () => void {
    const number = ++this.#started;
    this.#noted.set(number, { request, startedAtMs: this.#wallMs() });
    return () => this.#noted.delete(number);
  }

  /** By id, as `sys/in-flight-req` shows them. */
  describe(): JsonObject {
    const shown: [string, JsonObject][] = [];
    for (const [, { request, startedAtMs }] of this.#noted.entries()) {
      if (shown.length === MAX_SHOWN) break;
      const { remoteAddress, remotePort } = request.connection;
      shown.push([
        request.id,
        {
          start_time: formatRfc3339(startedAtMs),
          client_remote_address: formatHostPort({ host: remoteAddress, port: remotePort }),
          request_path: `/v1/${request.path}`,
          request_method: METHODS[request.operation],
        },
      ]);
    }
    return Object.fromEntries(shown);
  }
}
