// A request with its route and principal, and what each attempt at it derives from them.
import { invalidToken } from "#lib/base/permission-denied.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request, Ticket } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import { authorize } from "../model/authorize.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Dispatcher, Requester, RequestRestrictions } from "../model/dispatcher.ts";
import type { Principal } from "../model/principal.ts";
import type { Route } from "../model/route.ts";
import type { EffectService, Presented, TokenService } from "../model/services.ts";
import { accessOf } from "../model/tokenless-access.ts";
import { isCoreMount } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";
import type { HandlerCallParts } from "./handler-call.ts";
import { requestForEngine } from "./passed-headers.ts";

export interface RoutedRequest {
  readonly request: Request;
  readonly route: Route | undefined;
  readonly principal: Principal | undefined;
  /** For the handler's sub-requests. Absent: a dry run. */
  readonly dispatcher?: Dispatcher | undefined;
  /** A sub-request: its parent has identified the principal, and was charged the token's use. */
  readonly requester?: Requester | undefined;
  readonly restrictions?: RequestRestrictions | undefined;
  /** The commit must carry a receipt. Sub-requests do not inherit it. */
  readonly ticket?: Ticket | undefined;
  /** Absent: a dry run, or a sealed node. */
  readonly progress?: RequestProgress | undefined;
}

interface Services {
  readonly cache: StateCache;
  readonly tokens: TokenService;
  readonly effects: EffectService;
  logTimeMs(): number;
  findRoute(namespace: string, path: string): Route | undefined;
}

/** The same request on the current state, after a conflict. @throws VaultError if its token is not valid */
export function routedAgain(services: Services, routed: RoutedRequest): RoutedRequest {
  const { tokens, findRoute, logTimeMs } = services;
  const { request, principal, requester } = routed;
  const route = concernsSnapshot(request) ? routed.route : findRoute(request.namespace, request.path);
  if (requester) return { ...routed, route, principal: requester.identifyAgain() };
  if (!principal) return { ...routed, route };
  if (accessOf(route, request) === "none")
    return { ...routed, route, principal: tokens.identify(request, logTimeMs()) };
  return { ...routed, route, principal: tokenAgain(services, principal, request) };
}

/** A request that has been charged a use is served, even if other requests have used up the token since. */
export function tokenAgain(
  { tokens, logTimeMs }: Services,
  token: Principal,
  presented: Presented,
): Principal {
  return token.entry.usesLeft === 0
    ? tokens.identify(presented, logTimeMs())
    : tokens.refresh(token, presented, logTimeMs());
}

/** For what no commit condition covers. @throws VaultError if the caller may no longer make the request */
export function authorizeAgain(services: Services, routed: RoutedRequest, operation: Operation): void {
  services.cache.refresh();
  const { principal } = routedAgain(services, routed);
  authorize({ request: routed.request, route: routed.route, principal, operation });
}

/** The client decides how long a streamed body takes, so each part and its end are authorized on arrival. */
function withAuthorizedBody(request: Request, attempt: HandlerCallParts["attempt"]): Request {
  const { rawBody } = request;
  if (!rawBody) return request;
  async function* authorized(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const part of body) {
      attempt.authorizeAgain();
      yield part;
    }
    attempt.authorizeAgain();
  }
  return { ...request, rawBody: { [Symbol.asyncIterator]: () => authorized(rawBody) } };
}

/** The commit requires mount, token and policies to be unchanged. Engines cannot bypass this. */
export function requireAuthority(
  transaction: Transaction,
  { route, principal }: RoutedRequest,
  result: CoreResponse,
): void {
  const mount = route?.snapshot ? undefined : route?.mount.stored;
  if (mount) transaction.require(mount.key, mount.version);
  if (!principal) return;
  const { stored, entry, authPreconditions } = principal;
  if (stored) transaction.require(stored.key, stored.version);
  else if (entry.type === "service" && belongsToToken(route, result)) throw invalidToken("it was used up");
  for (const { key, version } of authPreconditions) transaction.require(key, version);
}

/** These writes are revoked with their token, so they must not commit after its revocation. */
function belongsToToken(route: Route | undefined, { newLease, begun, auth }: CoreResponse): boolean {
  return Boolean(newLease || begun || auth) || route?.mount.entry.type === "cubbyhole";
}

/** What the existence check and the handler share. In a snapshot they see its data, and no live data. */
export function callParts(
  services: Services,
  { request, route, principal, dispatcher }: RoutedRequest,
  parts: Pick<HandlerCallParts, "mount" | "transaction" | "warnings" | "attempt">,
): HandlerCallParts {
  const { mount, warnings, attempt, transaction: live } = parts;
  const { namespace } = request;
  const { uuid, kind, type, config } = mount.entry;
  const snapshot = route?.snapshot;
  const transaction = snapshot ? snapshot.transaction() : live;
  return {
    request: isCoreMount(kind, type)
      ? withAuthorizedBody(request, attempt)
      : requestForEngine(request, config, route?.match?.path.requestHeaders),
    principal,
    mount,
    storedPath: route?.match?.normalizedPath,
    transaction,
    views: viewsOfMount(transaction, { namespace, uuid }, (snapshot ?? services).cache),
    credentials: (snapshot ?? services.effects).credentials(transaction, namespace, mount),
    dispatcher,
    attempt,
    snapshot,
    warnings,
  };
}
