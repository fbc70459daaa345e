// Calls of the cluster's API: TokenReview, and the metadata of namespaces and service accounts.

import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { unthrottled } from "#lib/queues/throttling.ts";
import { apiAddress } from "#sdk/framework/kubernetes/api-address.ts";
import {
  type Egress,
  EgressError,
  type EgressRequest,
  type EgressResponse,
  type OwnClusterAccess,
} from "#sdk/logical/egress.ts";
import type { UncheckedReason } from "#sdk/logical/mount-context.ts";
import type { Labels } from "./binding.ts";
import type { ClusterConfig } from "./config.ts";
import type { Rejection, RejectionLog } from "./rejection-log.ts";
import { isBoundToPod, localReviewer, POD_BOUND_REMEDY } from "./reviewer-token.ts";
import type { ReviewedAccount } from "./service-account.ts";

/** The token with which the API is called. */
type BearerSource = "config" | "otherPod" | "pod" | "login";

interface Bearer extends Partial<OwnClusterAccess> {
  readonly token: string;
  readonly source: BearerSource;
}

const REMEDIES_FOR_401: Readonly<Record<BearerSource, string>> = {
  config:
    "token_reviewer_jwt has expired, or its service account was deleted: write the config with a new one",
  otherPod: POD_BOUND_REMEDY,
  pod:
    "this cluster does not accept the token of the server's own pod: if the pod was deleted, it will " +
    "stop soon and another node takes over; if the server runs in another cluster, write " +
    "token_reviewer_jwt and disable_local_ca_jwt=true",
  login: "the login token has expired, was deleted, or is from another cluster: check kubernetes_host",
};
const REMEDY_FOR_403 =
  "bind the service account that reviews tokens to the cluster role system:auth-delegator (it also " +
  "needs get on namespaces for a namespace selector, and on serviceaccounts for " +
  "use_annotations_as_alias_metadata); an API server that has just started denies all requests for a " +
  "few seconds";
const REMEDY_FOR_RENEWALS =
  "allow the token reviewer to get serviceaccounts, and namespaces for a namespace selector; until then, " +
  "revoke the tokens of a deleted account or remove the account from the role";
const REMEDY_FOR_OUTAGE = "check kubernetes_host, and the network between this node and it";

/** Limit of the API's message that the log shows. */
const SHOWN_CHARACTERS = 200;

export interface ClusterApiOptions {
  readonly egress: Egress;
  readonly rejections: RejectionLog;
  readonly config: ClusterConfig;
  /** For the log. */
  readonly role: string;
  /** The token that logs in; "" for a renewal. */
  readonly jwt: string;
}

export interface ObjectMetadata {
  readonly uid?: string;
  readonly labels?: Labels;
  readonly annotations?: Readonly<Record<string, unknown>>;
  /** The object was deleted, and waits for its finalizers. */
  readonly deletionTimestamp?: string;
}

export function namespacePath({ namespace }: ReviewedAccount): string {
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
}

export function accountPath(account: ReviewedAccount): string {
  return `${namespacePath(account)}/serviceaccounts/${encodeURIComponent(account.name)}`;
}

export class ClusterApi {
  readonly #options: ClusterApiOptions;

  constructor(options: ClusterApiOptions) {
    this.#options = options;
  }

  /** @returns the parsed response. @throws VaultError permission_denied, upstream_failed (logged) */
  async call(method: EgressRequest["method"], path: string, body?: object): Promise<unknown> {
    const { rejections, role } = this.#options;
    const bearer = await this.#bearer();
    const { source } = bearer;
    const response = await this.#ask({ method, ...(await this.#requestTo(path, bearer, body)) });
    const json = jsonOf(response);
    const rejection = rejectionIn(response.status, json, source);
    if (rejection) {
      // This is not the client's fault, unless its own token is the reviewer's.
      if (source === "login") throw rejections.errorFor({ role, ...rejection });
      throw this.#failed(rejection.reason, rejection.remedy);
    }
    if (response.status >= 200 && response.status < 300 && json !== undefined) return json;
    throw this.#failed(
      `the API responded with ${response.status}: ${messageIn(json)}`,
      "see the log of the API server",
    );
  }

  /** Reads an object for a renewal. Without a definite response, it logs and returns the reason. */
  async find(path: string, signal: AbortSignal): Promise<ObjectMetadata | "deleted" | UncheckedReason> {
    const bearer = await this.#bearer();
    const { source } = bearer;
    if (source === "login")
      return this.#unchecked("no_reviewer", "the mount has no token reviewer", "set token_reviewer_jwt");
    let response: EgressResponse;
    try {
      const request = await this.#requestTo(path, bearer);
      response = await unthrottled(
        () => this.#getUntil(request, signal),
        ({ retryAfter }) => retryAfter,
        signal,
      );
    } catch (error) {
      if (!(error instanceof EgressError)) throw error;
      return this.#unchecked("unavailable", error.message, REMEDY_FOR_OUTAGE);
    }
    const { status } = response;
    const json = jsonOf(response) ?? {};
    if (status === 404 && saysNotFound(json, path)) return "deleted";
    const { metadata } = json as { metadata?: ObjectMetadata };
    if (status === 200 && metadata?.uid) return metadata.deletionTimestamp ? "deleted" : metadata;
    const remedy = { 401: REMEDIES_FOR_401[source], 403: REMEDY_FOR_RENEWALS }[status];
    const cause = `the API responded with ${status}`;
    return this.#unchecked(remedy ? "denied" : "unavailable", cause, remedy ?? REMEDY_FOR_OUTAGE);
  }

  /**
   * A late request is not aborted, because that would close its connection. A busy node would then spend its
   * time on TLS handshakes that are late as well. @throws EgressError
   */
  #getUntil(request: Omit<EgressRequest, "method">, signal: AbortSignal): Promise<EgressResponse> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new EgressError("given up", "the API did not respond in time"));
      if (signal.aborted) return giveUp();
      signal.addEventListener("abort", giveUp, { once: true });
      this.#options.egress.request({ method: "GET", ...request, waitSignal: signal }).then(resolve, reject);
    });
  }

  #unchecked(reason: UncheckedReason, cause: string, remedy: string): UncheckedReason {
    const { rejections, role } = this.#options;
    rejections.sayUnchecked(role, cause, remedy);
    return reason;
  }

  async #requestTo(
    path: string,
    { token, trust }: Bearer,
    body?: object,
  ): Promise<Omit<EgressRequest, "method">> {
    const { egress, config } = this.#options;
    return {
      url: `${apiAddress(config.host)}${path}`,
      ...(trust ?? {
        caPem: config.caCert || (config.disableLocalCaJwt ? undefined : await egress.readPodCa()),
      }),
      headers: {
        Authorization: `Bearer ${token}`,
        Accept: "application/json",
        ...(body && { "Content-Type": "application/json" }),
      },
      ...(body && { body: JSON.stringify(body) }),
    };
  }

  async #bearer(): Promise<Bearer> {
    const { egress, config, jwt } = this.#options;
    const own = await localReviewer(egress, config);
    if (own) return { ...own, source: "pod" };
    if (config.reviewerJwt === "") return { token: jwt, source: "login" };
    return { token: config.reviewerJwt, source: isBoundToPod(config.reviewerJwt) ? "otherPod" : "config" };
  }

  async #ask(request: EgressRequest): Promise<EgressResponse> {
    const { egress, rejections, role } = this.#options;
    try {
      return await unthrottled(
        () => egress.request(request),
        ({ retryAfter }) => retryAfter,
      );
    } catch (error) {
      if (!(error instanceof EgressError)) throw error;
      if (error.failure !== "untrusted") throw this.#failed(error.message, REMEDY_FOR_OUTAGE);
      const remedy =
        "write the config with kubernetes_ca_cert=@ca.crt of this cluster, and with token_reviewer_jwt unless kubernetes_host is the API server of the server's own pod";
      throw rejections.errorFor({ role, reason: error.message, remedy });
    }
  }

  #failed(reason: string, remedy: string): VaultError {
    this.#options.rejections.say(this.#options.role, reason, remedy);
    return new VaultError(
      "upstream_failed",
      "the Kubernetes API returned no usable response; see the server's log for the reason",
    );
  }
}

/** A proxy can also respond with 404, and so does an API server for a route that it does not serve. */
function saysNotFound(json: unknown, path: string): boolean {
  const { kind, reason, details } = json as {
    kind?: unknown;
    reason?: unknown;
    details?: { name?: unknown };
  };
  return kind === "Status" && reason === "NotFound" && (!details || path.endsWith(`/${details.name}`));
}

function rejectionIn(
  status: number,
  json: unknown,
  source: BearerSource,
): Pick<Rejection, "reason" | "remedy"> | undefined {
  if (status === 401) {
    const reason =
      "lookup failed: service account unauthorized; this could mean it has been deleted or recreated with a new token";
    return { reason, remedy: REMEDIES_FOR_401[source] };
  }
  if (status !== 403) return undefined;
  const remedy = source === "login" ? `set token_reviewer_jwt, or ${REMEDY_FOR_403}` : REMEDY_FOR_403;
  return { reason: `the cluster rejected the call: ${messageIn(json)}`, remedy };
}

function jsonOf({ text }: EgressResponse): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The message of a Kubernetes `Status`. */
function messageIn(json: unknown): string {
  const message = (json as { message?: unknown } | null | undefined)?.message;
  return typeof message === "string" ? message.slice(0, SHOWN_CHARACTERS) : "no reason given";
}

// TokenReview: only the cluster knows whether a token was revoked with its account, pod or Secret.
interface ReviewStatus {
  readonly authenticated?: unknown;
  readonly error?: unknown;
  readonly audiences?: unknown;
  readonly user?: { readonly username?: unknown; readonly uid?: unknown };
}

const REVIEWS = "/apis/authentication.k8s.io/v1/tokenreviews";
const NOT_VALID =
  "the token has expired, its account or pod was deleted, or it is for another cluster or service: log in " +
  "with a fresh one, or check kubernetes_host and the role's audience";

/** @param audiences the token must have one of them; none: the API server's. @throws VaultError */
export async function reviewToken(
  api: ClusterApi,
  token: string,
  audiences: readonly string[],
): Promise<ReviewedAccount | Omit<Rejection, "role">> {
  const review = await api.call("POST", REVIEWS, {
    kind: "TokenReview",
    apiVersion: "authentication.k8s.io/v1",
    spec: { token, ...(audiences.length > 0 && { audiences }) },
  });
  const { status } = (review ?? {}) as { status?: ReviewStatus };
  return evaluate(status ?? {}, audiences);
}

function evaluate(
  status: ReviewStatus,
  wanted: readonly string[],
): ReviewedAccount | Omit<Rejection, "role"> {
  if (typeof status.error === "string" && status.error !== "")
    return { reason: `lookup failed: ${status.error.slice(0, 200)}`, remedy: NOT_VALID };
  if (status.authenticated !== true)
    return { reason: "lookup failed: service account jwt not valid", remedy: NOT_VALID };
  const audiences = Array.isArray(status.audiences) ? status.audiences : [];
  if (wanted.length > 0 && !wanted.some((audience) => audiences.includes(audience))) {
    return {
      reason: `lookup failed: service account jwt valid for audience(s) ${listOf(audiences)}, but wanted ${listOf(wanted)}`,
      remedy: "give the pod a projected token for the role's audience, or change the role's audience",
    };
  }
  const { username, uid } = status.user ?? {};
  const [, namespace, name] =
    /^system:serviceaccount:([^:]+):([^:]+)$/.exec(typeof username === "string" ? username : "") ?? [];
  if (name === undefined || namespace === undefined || typeof uid !== "string") {
    return {
      reason: "lookup failed: username returned is not a service account",
      remedy: "only service accounts can log in here; use another auth method, such as userpass, for users",
    };
  }
  return { name, namespace, uid };
}

function listOf(audiences: readonly unknown[]): string {
  return `[${audiences.join(" ").slice(0, 200)}]`;
}

// Annotations of a service account name metadata of its alias, by which policies can tell accounts apart.
const PREFIX = "vault.hashicorp.com/alias-metadata-";
/** The login itself writes these. */
const RESERVED = new Set([
  "service_account_uid",
  "service_account_name",
  "service_account_namespace",
  "service_account_secret_name",
]);

/** @throws VaultError if the cluster does not return the annotations */
export async function readAnnotations(
  api: ClusterApi,
  account: ReviewedAccount,
): Promise<Readonly<Record<string, unknown>>> {
  return (await readMetadata(api, accountPath(account))).annotations ?? {};
}

/** Of the account's namespace. @throws VaultError if the cluster does not return them */
export async function readLabels(api: ClusterApi, account: ReviewedAccount): Promise<Labels> {
  return (await readMetadata(api, namespacePath(account))).labels ?? {};
}

async function readMetadata(api: ClusterApi, path: string): Promise<ObjectMetadata> {
  const found = (await api.call("GET", path)) as { metadata?: ObjectMetadata } | null;
  return found?.metadata ?? {};
}

/** @throws VaultError invalid_request for names that the login itself writes */
export function aliasMetadataOf(
  annotations: Readonly<Record<string, unknown>>,
): Readonly<Record<string, string>> {
  const named = Object.entries(annotations).flatMap(([key, value]): [string, string][] =>
    key.startsWith(PREFIX) && typeof value === "string" ? [[key.slice(PREFIX.length), value]] : [],
  );
  const reserved = named.flatMap(([key]) => (RESERVED.has(key) ? [key] : []));
  if (reserved.length === 0) return Object.fromEntries(named);
  throwInvalid(
    "the service account's annotations set metadata keys that are reserved for the login: " +
      `${PREFIX}${reserved.join(`, ${PREFIX}`)}`,
  );
}
