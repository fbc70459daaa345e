// Routes a client's request on this thread. http-api/read-request.ts has parsed it, and
// http-api/write-response.ts encodes the outcome.

import { isEventSubscription } from "#core/events/subscribe-path.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { isSelfInitPending, SELF_INIT_PENDING } from "#core/sealing/self-init-record.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { MessageSocket } from "#lib/http/websocket.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ConfigClients } from "./config-clients/config-clients.ts";
import type { EventDelivery } from "./events/event-delivery.ts";
import type { ConfirmedState } from "./forwarding/confirmed-state.ts";
import type { Forwarder } from "./forwarding/forwarder.ts";
import { admitLocally } from "./forwarding/local-requests.ts";
import type { ListenerAccess } from "./listener-access.ts";
import type { ServerServices } from "./server-services.ts";

export interface RequestHandlerOptions {
  readonly thread: CoreResources;
  readonly parts: Pick<ServerServices, "pipeline" | "paths">;
  readonly forwarder: Forwarder;
  readonly events: EventDelivery;
  readonly configClients: ConfigClients;
  readonly confirmed: ConfirmedState;
}

export class RequestHandler {
  readonly #options: RequestHandlerOptions;
  #isConfigured = false;

  constructor(options: RequestHandlerOptions) {
    this.#options = options;
  }

  /** @throws VaultError */
  serve(request: Request, access: ListenerAccess, isMetricsPath = false): MaybePromise<Outcome> {
    // 1. The listener may reject the request, respond itself, or allow the path without a token.
    const result = access.respond(request, isMetricsPath);
    if (result) return result;
    // 2. A sealed node responds itself, as sealed even if it unseals right now: its state may be old.
    const { thread, parts } = this.#options;
    if (thread.barrier.isSealed) return parts.pipeline.respondSealed(request);
    if (!this.#isConfigured) this.#requireConfigured(request);
    // An unsealed node serves node-local paths itself.
    const path = parts.paths.ofSystem(request.path);
    if (path?.runsOn === "asked")
      return andThen(admitLocally(this.#options, request, path), (admitted) =>
        parts.pipeline.handle(admitted),
      );
    // 3. The leader serves the rest, here or by forwarding. A standby may serve reads.
    const { configClients } = this.#options;
    if (configClients.concerns(request)) {
      return configClients.respond(request, () => this.#options.forwarder.handle(request));
    }
    const outcome = this.#options.forwarder.handle(request);
    if (!this.#isSubscription(request)) return outcome;
    return andThen(outcome, (admitted) => this.#options.events.poll(request, admitted));
  }

  /**
   * Until self-initialization has finished, an auth method may lack its audit device or MFA. Joining and
   * health checks need `sys/`. @throws VaultError
   */
  #requireConfigured({ path }: Request): void {
    this.#isConfigured = !isSelfInitPending(this.#options.thread.store);
    if (!this.#isConfigured && !path.startsWith("sys/"))
      throw new VaultError("not_executed", SELF_INIT_PENDING);
  }

  /** A WebSocket request. @throws VaultError */
  async upgrade(
    request: Request,
    access: ListenerAccess,
  ): Promise<Outcome | ((socket: MessageSocket) => void)> {
    const result = access.respond(request);
    if (result) return result;
    const outcome = await this.#options.forwarder.handle(request);
    return this.#isSubscription(request) ? this.#options.events.accept(request, outcome) : outcome;
  }

  #isSubscription(request: Request): boolean {
    return isEventSubscription(request, (asked) => this.#options.parts.paths.of(asked));
  }
}
