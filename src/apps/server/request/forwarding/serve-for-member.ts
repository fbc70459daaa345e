// Serves what other members forward, while this node leads. Responses are encoded as for clients.
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { ForwardingService } from "#cluster/forwarding/receiver/forwarding-service.ts";
import type { ForwardedResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import type { SiteStep } from "#cluster/membership/lineage/failover.ts";
import type { WorkReports } from "#core/jobs/work-report.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { writeInTurn } from "#http-api/vault-api.ts";
import { writeError } from "#http-api/write-response.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { resendRuleOf, VaultError } from "#lib/base/vault-error.ts";
import type { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { faultText } from "#lib/http/app.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ActivityRequest, ActivitySearch } from "../activity-search.ts";
import type { ClusterFigures, FiguresRequest } from "../cluster-figures.ts";
import type { ClusterConditions, ConditionsRequest } from "../conditions/cluster-conditions.ts";
import type { LargeBodies } from "../large-bodies.ts";
import type { RequestHandler } from "../request-handler.ts";
import type { SiteSteps } from "./failover-steps.ts";
import type { RequestForwarding } from "./request-forwarding.ts";

interface MemberServiceParts {
  readonly thread: CoreResources;
  readonly forwarding: RequestForwarding;
  readonly workReports: Pick<WorkReports, "add">;
  readonly siteSteps: SiteSteps;
  readonly activity: ActivitySearch;
  readonly figures: ClusterFigures;
  readonly conditions: ClusterConditions;
  readonly largeBodies: LargeBodies;
  readonly admission: Pick<ThreadAdmission, "budget" | "largeResponses">;
  readonly life: Pick<RequestHandler, "serveAsLeader">;
}

/** Only frees an abandoned stream: the caller is a member, and has a shorter timeout. */
const OPENING_MS = 40_000;
const ADMITTED: HttpResponse = { status: 204, contentType: undefined, body: undefined };

export function serveMembers(parts: MemberServiceParts): ForwardingService {
  const { thread, forwarding, largeBodies } = parts;
  const logger = thread.logger.named("forwarding");
  return new ForwardingService({
    self: () => forwarding.self,
    prove: (message) => forwarding.prove(message),
    serve: (request) =>
      orElse(
        () => serveForMember(parts, request),
        (error) => {
          if (!(error instanceof VaultError)) logger.error("request failed", { error: faultText(error) });
          return rejected(error);
        },
      ),
    limits: { ...forwarding.limits, room: largeBodies.forwarded },
    holdUnsent: (bytes) => {
      const kib = parts.admission.budget.take("unsent", bytes);
      return () => parts.admission.budget.release("unsent", kib);
    },
    clock: thread.clock,
    openingMs: OPENING_MS,
    onLeave: () => {
      forwarding.isStopping = true;
    },
    onCrash: (member, work) => {
      parts.workReports.add(member, work, thread.logTimeMs());
      forwarding.crashes.add(member);
      logger.error("a member is exiting because of an internal error: its requests are not resent", {
        member: forwarding.nameOf(member),
      });
    },
    rejected: (caller, reason) => {
      logger.warn("rejecting requests from a member", { member: forwarding.nameOf(caller), reason });
    },
  });
}

function respondTo(
  { siteSteps, activity, figures, conditions }: MemberServiceParts,
  question: SiteStep | ActivityRequest | FiguresRequest | ConditionsRequest,
): Promise<object> {
  if (question.kind === "activity") return activity.here(question.query);
  if (question.kind !== "figures") return siteSteps.take(question);
  return "conditions" in question ? conditions.here() : figures.here();
}

function serveForMember(parts: MemberServiceParts, request: Request): MaybePromise<ForwardedResponse> {
  const { forwarding, largeBodies, admission, life } = parts;
  if (request.question) {
    const response = respondTo(parts, JSON.parse(request.question));
    return response.then((found) => written({ ...ADMITTED, body: utf8(JSON.stringify(found)) }));
  }
  if (!forwarding.isLeading) throw new VaultError("standby", "this node is not the leader");
  if (request.admits) return andThen(largeBodies.admit(request), () => written(ADMITTED));
  const serve = () => largeBodies.serveForwarded(request, (whole) => life.serveAsLeader(whole, "member"));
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
