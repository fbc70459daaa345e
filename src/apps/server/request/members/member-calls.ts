// Calls the methods of proto/members.proto on another member. member-service.ts responds.
import { status } from "@grpc/grpc-js";
import type { LeaderLinks } from "#cluster/forwarding/caller/leader-links.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { Clock } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import {
  MEMBER_METHODS,
  type MethodName,
  pathOf,
  type RequestOf,
  type ResponseOf,
} from "./member-methods.ts";
import { callOldMember } from "./previous-release.ts";

export class MemberCalls {
  readonly #links: LeaderLinks;
  readonly #clock: Pick<Clock, "monotonicMs">;

  constructor(links: LeaderLinks, clock: Pick<Clock, "monotonicMs">) {
    this.#links = links;
    this.#clock = clock;
  }

  /**
   * @param id the member's Raft ID
   * @throws VaultError if the member rejects the call; Error if it fails there; ForwardError
   */
  call<Name extends MethodName>(
    id: number,
    name: Name,
    request: RequestOf<Name>,
    timeoutMs: number,
  ): Promise<ResponseOf<Name>> {
    const method = MEMBER_METHODS[name];
    // A call for the leader is abandoned when another node leads.
    const isForAnyMember = name !== "Admits";
    const untilMs = this.#clock.monotonicMs() + timeoutMs;
    const remainingMs = (): number => untilMs - this.#clock.monotonicMs();
    return this.#links.use({ id, apiAddress: "" }, async (link) => {
      const { code, message, response } = await link.callMethod({
        path: pathOf(name),
        bytes: method.request.encode(request),
        timeoutMs,
        isForAnyMember,
      });
      if (response) return method.response.decode(response);
      if (code === status.UNIMPLEMENTED)
        return await callOldMember(link, name, request, { remainingMs, isForAnyMember });
      if (code === status.FAILED_PRECONDITION) throw new VaultError("invalid_request", message);
      throw code === status.INTERNAL ? new Error(message) : new ForwardError("unknown", message);
    });
  }
}
