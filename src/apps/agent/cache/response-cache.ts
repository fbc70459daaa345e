// Caches responses with leases and tokens, so that repeated client requests do not create new credentials.
// The cache renews its leases and tokens, and removes them when they expire.
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { isTemporary } from "#lib/base/temporary-status.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { afterFailedRenewal, isCapped, namespaceInPath, RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import type { RelayedRequest, VaultClient } from "#lib/client/vault-client.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { isInvalidToken } from "../login/active-token.ts";
import type { AgentState } from "../persist/agent-state.ts";
import { COUNTED_REQUEST_MS, Limiter } from "../process/backoff.ts";
import { RefreshSchedule } from "../secrets/refresh-schedule.ts";
import { jsonObjectOf, MAX_RESPONSE_BYTES, wholeOrStream } from "./bodies.ts";
import { type CachedRequest, cachedRequest, fullPath, isCacheable, isUpdate } from "./cached-request.ts";
import { type CachedResponse, type Grant, grantOf } from "./cached-response.ts";
import { CachedResponses, type CacheLimits } from "./cached-responses.ts";
import { mayRevokeAnyToken, revocationOf } from "./revocation.ts";

export interface ResponseCacheOptions {
  /** Without a token. A new login may replace it. */
  readonly client: () => VaultClient;
  /** The agent's own token. */
  readonly token: () => string | undefined;
  /** Identifies where the client sends requests. */
  readonly server: () => string;
  /** Whether the agent still renews a token that it has replaced. */
  readonly isRenewed?: (token: string) => boolean;
  readonly logger: Logger;
  readonly onEvicted?: () => void;
  readonly onCached?: () => void;
  /** Called when the server denies a renewal with the agent's own token. */
  readonly onDenied?: () => void;
  readonly limits?: CacheLimits;
}

export type CacheState = Pick<AgentState, "token" | "responses">;

type Send = (request: RelayedRequest) => Promise<HttpResponse>;

/** The agent's container may have 128 MiB. A response with a lease takes 1 to 10 kB. */
const LIMITS: CacheLimits = { maxResponses: 10_000, maxBytes: 16 * 1024 * 1024 };
/** After this time, a request waits for no further identical one, since each has its own retries. */
const SHARED_WAIT_MS = 5000;
/** A response is not returned after this fraction of its lifetime, since the client needs time to use it. */
const LAST_PART = 0.9;
const MAX_RENEWALS = 10;
const LEAST_WAIT_MS = 1000;
/** A client waits for the lookup. */
const LOOKUP_TIMEOUT_MS = 2000;
const CREATES_TOKEN = /(?:^|\/)auth\/token\/create/;

export class ResponseCache implements Disposable {
  readonly #options: ResponseCacheOptions;
  readonly #cached: CachedResponses;
  readonly #schedule: RefreshSchedule<CachedResponse>;
  readonly #limiter = new Limiter(MAX_RENEWALS, COUNTED_REQUEST_MS);
  /** Requests in progress: equal requests wait for the same response. */
  readonly #underWay = new Map<string, Promise<HttpResponse>>();
  #server: string | undefined;
  #ownToken: string | undefined;
  #isClosed = false;

  constructor(options: ResponseCacheOptions) {
    this.#options = options;
    this.#cached = new CachedResponses(options.limits ?? LIMITS, () => {
      if (!this.#isClosed) options.onEvicted?.();
    });
    this.#schedule = new RefreshSchedule(
      () => this.#cached.values(),
      (due) => this.#refresh(due),
    );
  }

  /** The cached response, or that of `send`. @throws what `send` throws */
  async respond(relayed: RelayedRequest, send: Send): Promise<HttpResponse> {
    this.#followLogin();
    const request = cachedRequest(relayed);
    if (!isCacheable(relayed)) return await this.#revoking(request, relayed, await send(relayed));
    // An orphan token stays cached after the token that requested it is revoked.
    if (this.#hasOrphanFor(request) && !(await this.#isAccepted(request)))
      return await this.#ask(request, relayed, send);
    const untilMs = performance.now() + SHARED_WAIT_MS;
    while (performance.now() < untilMs) {
      const first = this.#underWay.get(request.key);
      // After a temporary failure, one waiting request takes over. After an uncached response, all are sent.
      if (first === undefined || !(await failsTemporarily(first))) break;
    }
    const found = this.#find(request);
    if (found !== undefined) return found;
    const sending = this.#ask(request, relayed, send);
    if (!this.#underWay.has(request.key)) {
      this.#underWay.set(request.key, sending);
      const forget = (): boolean => this.#underWay.delete(request.key);
      sending.then(forget, forget);
    }
    return await sending;
  }

  /** Adds the responses of the previous agent, which are renewed from now on. */
  takeOver({ responses, token }: CacheState): void {
    this.#server = this.#options.server();
    this.#ownToken = token;
    for (const cached of responses.toReversed()) {
      // The saved time is that of the eviction if the agent exited during a renewal.
      cached.dueAtMs = dueTimeOf(cached);
      this.#cached.add(cached);
      this.#schedule.wakeFor(cached);
    }
  }

  dependsOn(token: string): boolean {
    return Iterator.from(this.#cached.values()).some(({ parent }) => parent === token);
  }

  /** Most recently used first. */
  responses(): CachedResponse[] {
    // The next cache cannot tell which server they came from.
    this.#followLogin();
    return [...this.#cached.values()].reverse();
  }

  clear(body: Uint8Array | undefined): void {
    handleClearRequest(this.#cached, body);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#schedule[Symbol.dispose]();
    this.#cached.forgetWhere(() => true);
  }

  /** Removes responses that depend on an abandoned token of the agent, or all if the server has changed. */
  #followLogin(): void {
    const server = this.#options.server();
    const [before, token] = [this.#ownToken, this.#options.token()];
    // The agent has no token before its first login.
    const isReplaced = token !== undefined && before !== undefined && token !== before;
    if (server !== this.#server) this.#cached.forgetWhere(() => true);
    else if (isReplaced && !this.#options.isRenewed?.(before)) this.#cached.forgetToken(before);
    this.#server = server;
    this.#ownToken = token ?? before;
  }

  #find({ key }: CachedRequest): HttpResponse | undefined {
    const cached = this.#cached.use(key);
    if (cached === undefined) return undefined;
    const age = String(Math.floor((performance.now() - cached.freshAtMs) / 1000));
    return withHeaders(cached.response, { "x-cache": "HIT", age });
  }

  async #ask(request: CachedRequest, relayed: RelayedRequest, send: Send): Promise<HttpResponse> {
    // The cache cannot read compressed responses.
    const headers = relayed.headers.filter(([name]) => name !== "accept-encoding");
    const response = await send({ ...relayed, headers });
    const isShort = response.status < 300 && response.contentType === "application/json";
    const { body } = response;
    const whole =
      isShort && body instanceof ReadableStream ? await wholeOrStream(body, MAX_RESPONSE_BYTES) : body;
    const read = { ...response, body: whole };
    const grant = isFromOtherCache(read) ? undefined : grantOf(read);
    if (grant !== undefined && whole instanceof Uint8Array)
      this.#keep(request, { ...read, body: whole }, grant);
    return await this.#revoking(request, relayed, read);
  }

  async #revoking(
    request: CachedRequest,
    relayed: RelayedRequest,
    response: HttpResponse,
  ): Promise<HttpResponse> {
    const isDone = response.status < 300 && isUpdate(relayed);
    const revocation = isDone ? revocationOf({ ...request, body: relayed.body }) : undefined;
    if (revocation !== undefined) this.#cached.revoke(revocation);
    if (revocation !== undefined && mayRevokeAnyToken(revocation)) await this.#checkOwnTokens();
    return isFromOtherCache(response) ? response : withHeaders(response, { "x-cache": "MISS" });
  }

  /** The cache knows neither the accessors nor the login paths of the agent's own tokens. */
  async #checkOwnTokens(): Promise<void> {
    const requests = new Map<string, CachedRequest>();
    for (const { parent, request } of this.#cached.values())
      if (parent !== undefined && !this.#cached.hasToken(parent)) requests.set(parent, request);
    for (const [token, request] of requests) {
      if (!(await this.#isRevoked(request))) continue;
      this.#cached.forgetToken(token);
      if (token === this.#options.token()) this.#options.onDenied?.();
    }
  }

  #hasOrphanFor({ key, path }: CachedRequest): boolean {
    const cached = CREATES_TOKEN.test(path) ? this.#cached.use(key) : undefined;
    return cached !== undefined && cached.parent === undefined;
  }

  /** False if the server is unavailable, or only denies the lookup. */
  #isRevoked(request: CachedRequest): Promise<boolean> {
    return this.#readAs(request, "auth/token/lookup-self").then(() => false, isInvalidToken);
  }

  /** False if the server is unavailable. Listing the visible mounts needs a valid token, but no policy. */
  #isAccepted(request: CachedRequest): Promise<boolean> {
    return this.#readAs(request, "sys/internal/ui/mounts").then(Boolean, () => false);
  }

  #readAs({ token, namespace }: CachedRequest, path: string): Promise<unknown> {
    const access = { token: Secret.ofText(token), namespace, retries: 0, timeoutMs: LOOKUP_TIMEOUT_MS };
    return this.#options.client().with(access).read(path);
  }

  /** Caches logins, and responses to its own token or a cached one. It renews no leases of other tokens. */
  #keep(request: CachedRequest, response: CachedResponse["response"], grant: Grant): void {
    const { token } = request;
    const isOwn = token !== "" && (token === this.#options.token() || this.#cached.hasToken(token));
    const isLogin = grant.kind === "token" && (grant.isOrphan || token === "");
    if (this.#isClosed || (!isOwn && !isLogin)) return;
    // Clients have both leases, so the later one is renewed too, under a key that no request matches.
    const isExtra = (this.#cached.use(request.key)?.grant ?? grant).id !== grant.id;
    const cached: CachedResponse = {
      request: isExtra ? { ...request, key: grant.id } : request,
      // Cookies are for one client.
      response: { ...response, cookies: undefined },
      grant,
      parent: isLogin ? undefined : token,
      lifeMs: grant.lifeMs,
      freshAtMs: performance.now(),
      isRenewable: true,
      dueAtMs: 0,
    };
    this.#plan(cached, grant.lifeMs);
    this.#cached.add(cached);
    this.#schedule.wakeFor(cached);
  }

  #plan(cached: CachedResponse, lifeMs: number, ageMs = 0): void {
    cached.lifeMs = lifeMs;
    cached.freshAtMs = performance.now() - ageMs;
    cached.dueAtMs = dueTimeOf(cached);
    this.#options.onCached?.();
  }

  #refresh(due: readonly CachedResponse[]): void {
    // Tokens must not be sent to another server.
    this.#followLogin();
    for (const cached of due) {
      const isOver = performance.now() >= cached.freshAtMs + cached.lifeMs * LAST_PART;
      if (!cached.isRenewable || isOver) this.#cached.forget(cached);
      else {
        cached.dueAtMs = cached.freshAtMs + cached.lifeMs * LAST_PART;
        void this.#limiter.run(() => this.#renew(cached));
      }
    }
  }

  async #renew(cached: CachedResponse): Promise<void> {
    if (!this.#cached.has(cached)) return;
    try {
      const renewed = await this.#requestRenewal(cached);
      const terms = cached.grant.kind === "token" ? renewed?.auth : renewed;
      const lifeMs = (terms?.leaseDurationSeconds ?? 0) * 1000;
      cached.isRenewable = !isCapped(lifeMs, cached.lifeMs);
      this.#plan(cached, lifeMs, renewed?.ageMs);
    } catch (error) {
      const action = afterFailedRenewal(error, (performance.now() - cached.freshAtMs) / cached.lifeMs);
      const isRejected = action === "discard";
      const { path } = cached.request;
      this.#options.logger.debug(`could not renew a cached ${cached.grant.kind}`, {
        path,
        isRefused: isRejected,
      });
      if (action !== "retry") this.#cached.forget(cached);
      if (isRejected && cached.parent === this.#options.token()) this.#options.onDenied?.();
      // The server may be available again before the lease or token expires.
      const retryAtMs = performance.now() + Math.max(cached.lifeMs / 20, LEAST_WAIT_MS);
      cached.dueAtMs = Math.min(cached.dueAtMs, retryAtMs);
    }
    if (this.#cached.has(cached)) this.#schedule.wakeFor(cached);
  }

  #requestRenewal({ grant, request, lifeMs }: CachedResponse): Promise<Envelope | undefined> {
    const isToken = grant.kind === "token";
    const token = Secret.ofText(isToken ? grant.id : request.token);
    const client = this.#options.client().with({ token, namespace: request.namespace, retries: 0 });
    const increment = Math.round(lifeMs / 1000);
    if (isToken) return client.write("auth/token/renew-self", { increment });
    const path = `${namespaceInPath(request.path, grant.id)}sys/leases/renew`;
    return client.write(path, { lease_id: grant.id, increment });
  }
}

function dueTimeOf({ freshAtMs, lifeMs, isRenewable }: CachedResponse): number {
  return freshAtMs + lifeMs * (isRenewable ? RENEWAL_FRACTION : LAST_PART);
}

function failsTemporarily(response: Promise<HttpResponse>): Promise<boolean> {
  return response.then(
    ({ status }) => isTemporary(status),
    () => true,
  );
}

/** Its duration is outdated, which clients must learn. That cache also renews it. */
function isFromOtherCache({ headers }: HttpResponse): boolean {
  return headers?.["x-cache"] === "HIT";
}

function withHeaders(response: HttpResponse, headers: Readonly<Record<string, string>>): HttpResponse {
  return { ...response, headers: { ...response.headers, ...headers } };
}

/** Names for `value` in error messages, by `type`. */
const VALUES: Readonly<Record<string, string>> = {
  request_path: "request path",
  lease: "lease",
  token: "token",
  token_accessor: "token accessor",
};

function handleClearRequest(cached: CachedResponses, body: Uint8Array | undefined): void {
  const asked = jsonObjectOf(body);
  if (asked === undefined) throw rejected("the body must be a JSON object with type and value");
  const { type, value = "", namespace = "" } = asked;
  if (type === "all") {
    cached.forgetWhere(() => true);
    return;
  }
  const name = typeof type === "string" && Object.hasOwn(VALUES, type) ? VALUES[type] : undefined;
  if (name === undefined)
    throw rejected(`invalid type provided: it must be one of ${[...Object.keys(VALUES), "all"].join(", ")}`);
  if (typeof value !== "string" || value === "") throw rejected(`${name} not provided: value is missing`);
  if (type === "lease" || type === "token") cached.revoke({ kind: type, value });
  else if (type === "token_accessor") cached.revoke({ kind: "accessor", value });
  else {
    const path = value.replace(/^\/?(v1\/)?/, "");
    const prefix = fullPath(withoutSlashes(String(namespace)), "");
    cached.forgetWhere(
      ({ request }) => fullPath(request.namespace, "") === prefix && request.path.startsWith(path),
    );
  }
}

const rejected = (reason: string): VaultError =>
  new VaultError("invalid_request", `failed to clear cache: ${reason}`);
