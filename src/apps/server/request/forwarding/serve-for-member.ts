// Serves other members: their calls and, while this node leads, the requests that they forward. Responses to
// those are encoded as for clients.
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { ForwardingService } from "#cluster/forwarding/receiver/forwarding-service.ts";
import { decodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import type { ForwardedResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import { writeInTurn } from "#http-api/vault-api.ts";
import { statusOf, writeError } from "#http-api/write-response.ts";
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { resendRuleOf, VaultError } from "#lib/base/vault-error.ts";
import { faultText } from "#lib/http/app.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { LargeBodies } from "../large-bodies.ts";
import type { LeaderRequests } from "../leader-requests.ts";
import type { MemberHandlers } from "../members/member-methods.ts";
import { MemberService } from "../members/member-service.ts";
import { serveOldMember } from "../members/previous-release.ts";
import type { ThreadCore } from "../thread-core.ts";

interface MemberServiceParts extends ThreadCore {
  readonly largeBodies: LargeBodies;
  readonly leaderRequests: LeaderRequests;
}

/** Only frees an abandoned stream: the caller is a member, and has a shorter timeout. */
const OPENING_MS = 40_000;

export function serveMembers(parts: MemberServiceParts): {
  readonly streams: ForwardingService;
  readonly methods: MemberService;
} {
  const { thread, links, largeBodies } = parts;
  const logger = thread.logger.named("forwarding");
  const handlers: MemberHandlers = {
    Figures: () => parts.figures.here(),
    Conditions: () => parts.conditions.here(),
    SearchActivity: (query) => parts.activity.here(query),
    FailoverStep: (step) => parts.siteSteps.take(step),
    AppendArchive: (part) => parts.delivery.append(part).then(() => ({})),
    Admits: ({ request }) => admits(parts, decodeRequest(request)),
  };
  const streams = new ForwardingService({
    self: () => links.self,
    prove: (message) => links.prove(message),
    serve: (request, encoded) =>
      orElse(
        () =>
          (request.operation === "help" && serveOldMember(handlers, encoded)?.then(written)) ||
          serveForwarded(parts, request),
        (error) => {
          if (!(error instanceof VaultError)) logger.error("request failed", { error: faultText(error) });
          return rejected(error);
        },
      ),
    limits: { ...links.limits, room: largeBodies.forwarded },
    holdUnsent: (bytes) => {
      const kib = parts.admission.budget.take("unsent", bytes);
      return () => parts.admission.budget.release("unsent", kib);
    },
    clock: thread.clock,
    openingMs: OPENING_MS,
    onLeave: () => {
      links.isStopping = true;
    },
    onCrash: (member, work) => {
      parts.workReports.add(member, work, thread.logTimeMs());
      links.crashes.add(member);
      logger.error("a member is exiting because of an internal error: its requests are not resent", {
        member: links.nameOf(member),
      });
    },
    rejected: (caller, reason) => {
      logger.warn("rejecting requests from a member", { member: links.nameOf(caller), reason });
    },
  });
  return { streams, methods: new MemberService(handlers, streams, logger) };
}

async function admits(
  { links, largeBodies }: MemberServiceParts,
  request: Request | undefined,
): Promise<{ isAdmitted?: boolean }> {
  if (!request || !links.isLeading) return {};
  try {
    await largeBodies.admit(request);
    return { isAdmitted: true };
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    return statusOf(error.code) === 403 ? { isAdmitted: false } : {};
  }
}

function serveForwarded(parts: MemberServiceParts, request: Request): MaybePromise<ForwardedResponse> {
  const { links, largeBodies, admission, leaderRequests } = parts;
  if (!links.isLeading) throw new VaultError("standby", "this node is not the leader");
  const serve = () => largeBodies.serveForwarded(request, (whole) => leaderRequests.serve(whole, "member"));
  const respond = () => andThen(serve(), (made) => writeInTurn(request, made));
  return andThen(admission.largeResponses.build(request, request.target ?? request.path, respond), written);
}

async function rejected(error: unknown): Promise<ForwardedResponse> {
  const { response } = await written(writeError(error));
  const resend = resendRuleOf(error);
  return { response, isNotExecuted: resend === "always" || resend === "if-forwarded" };
}

function written({ status, contentType, headers, body }: HttpResponse): MaybePromise<ForwardedResponse> {
  const made = (bytes: Uint8Array | undefined): ForwardedResponse => ({
    response: new RelayedResponse({ status, contentType, headers: headers ?? {}, body: bytes }),
    isNotExecuted: false,
  });
  if (body === undefined || body instanceof Uint8Array) return made(body);
  // An engine's raw response. Endless streams are never forwarded: each node serves them itself.
  return new Response(body).bytes().then(made);
}
