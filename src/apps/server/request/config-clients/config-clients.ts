// Completes the leader's responses to Apollo clients that wait for changes or request the list of nodes.
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { systemResponse } from "#core/model/core-response.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { DEFERRED, readDeferred } from "#engines/config/apollo/deferred-response.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { WaitingClients } from "./waiting-clients.ts";

const POLL = "/apollo/notifications/v2";
const SERVICES = "services/config";
const JSON_TYPE = "application/json;charset=UTF-8";

export class ConfigClients {
  readonly #waiting: WaitingClients;
  readonly #memberAddresses: () => readonly string[];
  readonly #apiAddress: string;

  /** @param memberAddresses where clients reach the members. @param node where they reach this one */
  constructor(
    thread: Pick<CoreResources, "memory" | "pause" | "clock">,
    memberAddresses: () => readonly string[],
    { apiAddress }: { readonly apiAddress: string },
  ) {
    this.#waiting = new WaitingClients({ ...thread, ring: new EventRingReader(thread.memory.events) });
    this.#memberAddresses = memberAddresses;
    this.#apiAddress = apiAddress;
  }

  /** Whether an engine may leave the completion of the response to this node. */
  concerns({ path, operation }: Request): boolean {
    return operation === "read" && (path.endsWith(POLL) || path.endsWith(`/apollo/${SERVICES}`));
  }

  /** @param serve sends the request to the leader. @throws VaultError */
  async respond(request: Request, serve: () => MaybePromise<Outcome>): Promise<Outcome> {
    if (!request.path.endsWith(POLL)) return this.#withNodes(request, await serve());
    const since = this.#waiting.begin();
    let changes: Promise<Uint8Array | undefined>;
    try {
      const outcome = await serve();
      const body = deferredIn(outcome);
      if (!body) return outcome;
      changes = this.#waiting.wait(body, since, request.remainingMs);
    } finally {
      this.#waiting.asked();
    }
    const body = await changes;
    return systemResponse(request, body ? { raw: { contentType: JSON_TYPE, body } } : { status: 304 });
  }

  /** The node is sealed, or stops. */
  close(reason: VaultError): void {
    this.#waiting.close(reason);
  }

  #withNodes(request: Request, outcome: Outcome): Outcome {
    const body = deferredIn(outcome);
    if (!body || readDeferred(body).kind !== "nodes") return outcome;
    const { path, givenNamespace } = request;
    const folder =
      (givenNamespace === undefined ? "" : `${givenNamespace}/`) + path.slice(0, -SERVICES.length);
    const nodes = this.#addressesFor(request).map((address) => ({
      appName: "APOLLO-CONFIGSERVICE",
      instanceId: address,
      homepageUrl: `${withoutLastSlashes(address)}/v1/${folder}`,
    }));
    return systemResponse(request, { raw: { contentType: JSON_TYPE, body: utf8(JSON.stringify(nodes)) } });
  }

  /** If the listener redacts addresses, the client keeps using the address of its request. */
  #addressesFor({ redaction, headers }: Request): readonly string[] {
    const host = headers.get("host");
    if (!redaction?.addresses || host === undefined) return this.#memberAddresses();
    const scheme =
      headers.get("x-forwarded-proto") ?? this.#apiAddress.slice(0, this.#apiAddress.indexOf(":"));
    return [`${scheme}://${host}`];
  }
}

function deferredIn(outcome: Outcome): Uint8Array | undefined {
  const given =
    outcome instanceof RelayedResponse ? outcome : "response" in outcome ? outcome.response?.raw : undefined;
  return given?.contentType === DEFERRED && given.body instanceof Uint8Array ? given.body : undefined;
}
