// Large bodies use memory and keep a request thread busy. So the permissions of the sender and the size limit
// of the path are checked before a large body is read.

import { encodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import { isAuthorized, rejectionOf } from "#core/model/authorize.ts";
import { nowOrAfterLoading, withPoliciesLoaded } from "#core/model/policies-loading.ts";
import type { Principal } from "#core/model/principal.ts";
import type { Route } from "#core/model/route.ts";
import { accessOf } from "#core/model/tokenless-access.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { LARGE_BODY_BYTES } from "#http-api/limits.ts";
import { NO_PARAMETERS } from "#http-api/parameters.ts";
import type { BodyAdmission, LargeBodyRules } from "#http-api/request-body.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import { type BodyLimit, bodyTooLarge, SMALL_BODY_BYTES } from "#lib/http/read-body.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { isAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { BodyBudgets } from "../main/resource-plan.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { MemberLinks } from "./forwarding/member-links.ts";
import { ResendGuard } from "./forwarding/resend-limits.ts";
import type { ServerServices } from "./server-services.ts";

export interface LargeBodiesOptions {
  /** Each created by `BodyBudget.memory`. */
  readonly memory: Readonly<Record<keyof BodyBudgets, SharedArrayBuffer>>;
  readonly bytes: BodyBudgets;
  readonly host: QueueHost;
  readonly maxEntryBytes: number;
  /** Also finds node-local paths. */
  readonly findRoute: (request: Request) => Route | undefined;
  readonly isSealed: () => boolean;
  /** Whether this node has proved that no other node leads, which could know newer tokens and policies. */
  readonly readGate: () => MaybePromise<boolean>;
  /** The decision of the leader, if that is another node; `undefined`: none. */
  readonly leaderAdmits: (request: Request) => Promise<boolean | undefined>;
  /** Resolves the namespace on the current state. @throws VaultError */
  readonly place: (request: Request) => Request;
  readonly identify: (request: Request) => Principal;
  /** Audits the rejection. @throws VaultError `rejection` */
  readonly reject: (request: Request, rejection: VaultError) => Promise<never>;
}

/** Size of a body in addition to the stored data: names, whitespace and options. */
const AROUND_BYTES = 64 * 1024;
const ADMISSION_TIMEOUT_MS = 30_000;
const MAY_BE_OUTDATED: ReadonlySet<ErrorCode> = new Set(["permission_denied", "unsupported_path"]);

export class LargeBodies implements LargeBodyRules {
  /** For bodies whose senders may write. */
  readonly budget: BodyBudget;
  /** Clients without a token cannot use up the memory for those with a token. */
  readonly #strangers: BodyAdmission;
  /** For bodies from other nodes, until they are served. They cannot be delayed during the transfer. */
  readonly forwarded: BodyBudget;
  readonly #options: LargeBodiesOptions;
  readonly #ofEntry: BodyLimit;

  constructor(options: LargeBodiesOptions) {
    const { memory, bytes, host, maxEntryBytes } = options;
    this.#options = options;
    const budgetOf = (name: keyof BodyBudgets): BodyBudget =>
      new BodyBudget({ memory: memory[name], bytes: bytes[name], host });
    this.budget = budgetOf("bodies");
    this.#strangers = { limit: { bytes: LARGE_BODY_BYTES }, budget: budgetOf("anonymousBodies") };
    this.forwarded = budgetOf("forwardedBodies");
    this.#ofEntry = {
      bytes: maxEntryBytes + AROUND_BYTES,
      reason: `because it is stored in one log entry, and max_entry_size is ${maxEntryBytes}`,
    };
  }

  /** @param request without its body. @throws VaultError if the sender may not write there */
  admit(request: Request): MaybePromise<BodyAdmission> {
    if (this.#options.isSealed()) throw new VaultError("sealed", "Vault is sealed");
    const judged = nowOrAfterLoading(() => this.#judge(request));
    if (typeof judged !== "function") return this.#confirm(request, judged);
    return judged().then((loaded) => this.#confirm(request, loaded));
  }

  #confirm(request: Request, judged: BodyAdmission | VaultError): MaybePromise<BodyAdmission> {
    return judged instanceof VaultError ? this.#makeSure(request, judged) : judged;
  }

  /** This node's state may be older than the sender's token. */
  async #makeSure(request: Request, rejection: VaultError): Promise<BodyAdmission> {
    const { readGate, leaderAdmits, reject } = this.#options;
    if (await readGate()) {
      const judged = await withPoliciesLoaded(() => this.#judge(request));
      return judged instanceof VaultError ? reject(request, judged) : judged;
    }
    const isAdmitted = await leaderAdmits(request);
    if (isAdmitted === false) throw rejection;
    return { budget: isAdmitted ? this.budget : this.#strangers.budget };
  }

  /** Serves a request that another node has read, in its turn among this node's own. @throws VaultError */
  serveForwarded<T>(request: Request, serve: (request: Request) => MaybePromise<T>): MaybePromise<T> {
    const bytes = sizeOf(request);
    return bytes <= SMALL_BODY_BYTES ? serve(request) : this.#serveLarge(request, bytes, serve);
  }

  async #serveLarge<T>(
    request: Request,
    bytes: number,
    serve: (request: Request) => MaybePromise<T>,
  ): Promise<T> {
    const { limit, budget } = await this.admit({ ...request, parameters: NO_PARAMETERS });
    if (limit && bytes > limit.bytes) throw bodyTooLarge(limit);
    const release = await budget.take(bytes, () => !isAwaited(request));
    try {
      return await serve(request);
    } finally {
      release();
    }
  }

  #judge(asked: Request): BodyAdmission | VaultError {
    try {
      return this.#admission(this.#options.place(asked));
    } catch (error) {
      // The leader may know a token or a namespace that this node does not.
      if (error instanceof VaultError && MAY_BE_OUTDATED.has(error.code)) return error;
      throw error;
    }
  }

  #admission(request: Request): BodyAdmission | VaultError {
    const { findRoute, identify } = this.#options;
    const route = findRoute(request);
    if (accessOf(route, request) === "none") return this.#strangers;
    const check = {
      request: { ...request, isWithoutBody: true as const, isApproved: () => true },
      route,
      principal: identify(request),
    };
    const operations = request.operation === "patch" ? (["patch"] as const) : (["update", "create"] as const);
    if (!operations.some((operation) => isAuthorized({ ...check, operation })))
      return rejectionOf({ ...check, operation: operations[0] });
    const isStored = request.operation === "update" && route?.match?.path.storesBody === true;
    return { budget: this.budget, ...(isStored && { limit: this.#ofEntry }) };
  }
}

interface Judges {
  readonly data: Pick<RequestThreadData, "memory" | "maxEntryBytes" | "plan">;
  readonly host: QueueHost;
  readonly thread: CoreResources;
  readonly parts: Pick<ServerServices, "nodeRoutes" | "router" | "tokens" | "pipeline">;
  readonly links: MemberLinks;
}

/** The rules of a request thread, for all listeners. */
export function largeBodiesOf({ data, thread, parts, links, host }: Judges): LargeBodies {
  const { consensus, logTimeMs, barrier } = thread;
  const { nodeRoutes, router, tokens, pipeline } = parts;
  return new LargeBodies({
    memory: data.memory,
    bytes: data.plan.bodyBytes,
    host,
    maxEntryBytes: data.maxEntryBytes,
    findRoute: ({ namespace, path }) => nodeRoutes.find(path) ?? router.find(namespace, path),
    isSealed: () => barrier.isSealed,
    readGate: () => consensus.readGate(),
    leaderAdmits: (request) => leaderAdmits(links, request),
    place: (request) => pipeline.place(request),
    identify: (request) => tokens.identify(request, logTimeMs()),
    reject: (request, rejection) => pipeline.reject(request, rejection),
  });
}

/** @returns undefined: undecided @throws VaultError if the leader has crashed meanwhile */
async function leaderAdmits(links: MemberLinks, request: Request): Promise<boolean | undefined> {
  const { leader, calls } = links;
  if (!leader || leader.isRedirectOnly) return undefined;
  const query = {
    request: encodeRequest({ ...request, operation: request.operation === "patch" ? "patch" : "update" }),
  };
  const verdict = await new ResendGuard(links)
    .attempt(leader.id, () => calls.call(leader.id, "Admits", query, ADMISSION_TIMEOUT_MS))
    .catch((error: unknown) => {
      if (error instanceof VaultError) throw error;
    });
  return verdict?.isAdmitted;
}

/** The bytes of a request's parameters as they came. */
export function sizeOf({ parameters }: Request): number {
  let bytes = 0;
  for (const value of parameters.values()) bytes += value instanceof RawJson ? value.bytes.length : 0;
  return bytes;
}
