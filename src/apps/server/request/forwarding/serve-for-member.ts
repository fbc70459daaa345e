// Serves what other members forward, while this node leads. Responses are encoded as for clients.

import { RelayedAnswer } from "#cluster/forwarding/outcome.ts";
import { ForwardingService } from "#cluster/forwarding/receiver/forwarding-service.ts";
import type { ForwardedAnswer } from "#cluster/forwarding/wire/forwarded-answer.ts";
import type { SiteStep } from "#cluster/membership/lineage/take-over.ts";
import type { ThreadResources } from "#core/pipeline/core-resources.ts";
import { writeAnswer, writeError } from "#http-api/write-answer.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { faultText } from "#lib/http/app.ts";
import type { HttpAnswer } from "#lib/http/exchange.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ActivityQuestion, ActivitySearch } from "../activity-search.ts";
import type { LargeBodies } from "../large-bodies.ts";
import type { RequestLife } from "../request-life.ts";
import type { RequestForwarding } from "./request-forwarding.ts";
import type { SiteSteps } from "./site-steps.ts";

interface MemberServiceParts {
  readonly thread: ThreadResources;
  readonly forwarding: RequestForwarding;
  readonly siteSteps: SiteSteps;
  readonly activity: ActivitySearch;
  readonly largeBodies: LargeBodies;
  readonly life: Pick<RequestLife, "serveAsLeader">;
}

/** The time limit of a connection's opening. */
const OPENING_MS = 2000;
const ADMITTED: HttpAnswer = { status: 204, contentType: undefined, body: undefined };
/** Refusals after which nothing was done, so that another leader may serve the request. */
const UNEXECUTED: ReadonlySet<string> = new Set(["not_executed", "no_leader", "standby", "sealed"]);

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
          return refused(error);
        },
      ),
    limits: { ...forwarding.limits, room: largeBodies.forwarded },
    clock: thread.clock,
    openingMs: OPENING_MS,
    refused: (caller, reason) => {
      logger.warn("rejecting requests from a member", { member: forwarding.nameOf(caller), reason });
    },
  });
}

function serveForMember(
  { forwarding, siteSteps, activity, largeBodies, life }: MemberServiceParts,
  request: Request,
): MaybePromise<ForwardedAnswer> {
  if (request.question) {
    const question: SiteStep | ActivityQuestion = JSON.parse(request.question);
    const answer: Promise<object> =
      question.kind === "activity" ? activity.here(question.query) : siteSteps.take(question);
    return answer.then((found) => written({ ...ADMITTED, body: utf8(JSON.stringify(found)) }));
  }
  if (!forwarding.isLeading) throw new VaultError("standby", "this node is not the leader");
  if (request.admits) return andThen(largeBodies.admit(request), () => written(ADMITTED));
  const answer = largeBodies.serveForwarded(request, (whole) => life.serveAsLeader(whole));
  return andThen(answer, (made) => written(writeAnswer(made)));
}

async function refused(error: unknown): Promise<ForwardedAnswer> {
  const { answer } = await written(writeError(error));
  return { answer, isNotExecuted: error instanceof VaultError && UNEXECUTED.has(error.code) };
}

function written({ status, contentType, headers, body }: HttpAnswer): MaybePromise<ForwardedAnswer> {
  const made = (bytes: Uint8Array | undefined): ForwardedAnswer => ({
    answer: new RelayedAnswer({ status, contentType, headers: headers ?? {}, body: bytes }),
    isNotExecuted: false,
  });
  if (body === undefined || body instanceof Uint8Array) return made(body);
  // A raw answer of an engine. Endless streams are never forwarded: each node answers them itself.
  return new Response(body).bytes().then(made);
}
