// A 0.7.0 member lacks the methods of proto/members.proto. It sends and serves the same calls as forwarded
// requests with the operation `help`. Delete this file when upgrades from 0.7.0 end.
import type { LeaderLink, OutgoingCall } from "#cluster/forwarding/caller/leader-link.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { coffer } from "#proto/forwarding.js";
import {
  figuresBody,
  type MemberHandlers,
  type MethodName,
  type RequestOf,
  type ResponseOf,
} from "./member-methods.ts";

const { Request } = coffer.forwarding.v1;
const NO_BODY = { contentType: undefined, body: undefined };

const asked = (question: object) => ({ siteStep: JSON.stringify(question) });
const FIELDS: { [Name in MethodName]: (request: RequestOf<Name>) => coffer.forwarding.v1.IRequest } = {
  Figures: () => asked({ kind: "figures" }),
  Conditions: () => asked({ kind: "figures", conditions: true }),
  SearchActivity: (query) => asked({ kind: "activity", query }),
  FailoverStep: asked,
  AppendArchive: () => throwInvalid("its version is too old"),
  Admits({ request }) {
    const message = Request.decode(request);
    return { ...message, admits: message.operation };
  },
};

/** @throws as `MemberCalls.call` does */
export async function callOldMember<Name extends MethodName>(
  link: LeaderLink,
  name: Name,
  request: RequestOf<Name>,
  terms: Omit<OutgoingCall, "bytes">,
): Promise<ResponseOf<Name>> {
  const bytes = Request.encode({ ...FIELDS[name](request), operation: "help" }).finish();
  const { status, body = new Uint8Array() } = await link.call({ ...terms, bytes });
  if (name === "Admits")
    return (status === 204 || status === 403 ? { isAdmitted: status === 204 } : {}) as never;
  const response = JSON.parse(utf8Text(body));
  if (status === 500) throw new Error("the request failed on that node: check its log");
  if (status >= 300) throw new VaultError("invalid_request", response.errors?.join("; ") ?? String(status));
  if (name !== "Figures") return response;
  const { request_ms: requestMs, free_bytes: freeBytes, stored_bytes: storedBytes } = response;
  return { ...response, requestMs, freeBytes, storedBytes };
}

/** @returns `undefined` if the request is a client's */
export function serveOldMember(
  handlers: MemberHandlers,
  encoded: Uint8Array,
): Promise<HttpResponse> | undefined {
  const message = Request.decode(encoded);
  if (message.admits) {
    const request = Request.encode({ ...message, operation: message.admits }).finish();
    const statusOf = (isAdmitted?: boolean): number =>
      isAdmitted === undefined ? 503 : isAdmitted ? 204 : 403;
    return handlers
      .Admits({ request })
      .then(({ isAdmitted }) => ({ ...NO_BODY, status: statusOf(isAdmitted) }));
  }
  if (!message.siteStep) return undefined;
  const question = JSON.parse(message.siteStep);
  let response: Promise<object>;
  if (question.kind === "activity") response = handlers.SearchActivity(question.query);
  else if (question.kind !== "figures") response = handlers.FailoverStep(question);
  else response = question.conditions ? handlers.Conditions({}) : handlers.Figures({}).then(figuresBody);
  return response.then((found) => ({ ...NO_BODY, status: 200, body: utf8(JSON.stringify(found)) }));
}
