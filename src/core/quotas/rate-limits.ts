// Rate limits for clients. If several limits match a request, only the most specific one applies. Each node
// counts the requests that it serves.
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Request } from "#sdk/logical/request.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Route } from "../model/route.ts";
import type { TokenService } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { pathFromRoot, storedAt } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { covers, type QuotaScope, weightOfNamespace } from "../state/quota-scope.ts";
import { Transaction } from "../state/transaction.ts";
import type { CountedRequest, RequestCounters, RequestRate } from "./request-counters.ts";

export interface RateLimit extends QuotaScope {
  /** Replaced when the limit is changed or recreated, which resets its counts. Absent in earlier releases. */
  readonly id?: string;
  readonly rate: number;
  readonly intervalSeconds: number;
  readonly blockSeconds: number;
  /** Absent: "ip". */
  readonly groupBy?: Grouping;
  /** For clients without an entity; 0 or absent: `rate`. */
  readonly secondaryRate?: number;
}

/** By IP address, all together, or by entity. Requests without an entity fall back to one of the others. */
export const GROUPINGS = ["ip", "none", "entity_then_ip", "entity_then_none"] as const;
type Grouping = (typeof GROUPINGS)[number];

export interface QuotaSettings {
  /** Paths, or prefixes followed by "*". */
  readonly exemptPaths: readonly string[];
  readonly absoluteExemptPaths: readonly string[];
  readonly auditsRefusals: boolean;
  readonly showsHeaders: boolean;
}

/** Paths that are needed to unseal and monitor a cluster. */
const NEVER_LIMITED = [
  "sys/generate-recovery-token/attempt",
  "sys/generate-recovery-token/update",
  "sys/generate-root/attempt",
  "sys/generate-root/update",
  "sys/health",
  "sys/seal-status",
  "sys/unseal",
];

export const DEFAULT_QUOTA_SETTINGS: QuotaSettings = {
  exemptPaths: NEVER_LIMITED,
  absoluteExemptPaths: [],
  auditsRefusals: false,
  showsHeaders: false,
};

/** One record for all limits, since each request is compared with all of them. */
export const rateLimitsRecord = jsonRecord<readonly RateLimit[]>("rate-limits", 1);
export const RATE_LIMITS_KEY = clusterKey("core", "rate-limits");
export const quotaSettingsRecord = jsonRecord<QuotaSettings>("quota-settings", 1);
export const QUOTA_SETTINGS_KEY = clusterKey("core", "quota-settings");

/** The result of counting a request. */
export interface Admission {
  readonly rejection: VaultError | undefined;
  readonly isAudited: boolean;
  /** For the response. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface RateLimitsOptions
  extends Pick<CoreThread, "store" | "barrier" | "cache" | "monotonicMs" | "logTimeMs"> {
  counters: RequestCounters;
  tokens: Pick<TokenService, "entityOf">;
}

export class RateLimits {
  readonly #options: RateLimitsOptions;

  constructor(options: RateLimitsOptions) {
    this.#options = options;
  }

  /** Counts a request. @returns undefined when no limit covers it */
  admit(request: Request, route: Route | undefined): Admission | undefined {
    const limit = this.limitOf(request, route);
    if (!limit) return undefined;
    const { path } = request;
    const { counters, monotonicMs } = this.#options;
    const settings = this.#settings;
    const { group, rate } = this.#groupOf(request, limit);
    const counted = counters.count(JSON.stringify([limit.id ?? limit.name, group]), rate, monotonicMs());
    const headers = headersOf(counted, rate, settings.showsHeaders);
    const message = `request path ${JSON.stringify(path)}: rate limit quota exceeded`;
    return {
      rejection: counted.isAdmitted ? undefined : new VaultError("too_many_requests", message, { headers }),
      isAudited: settings.auditsRefusals,
      headers,
    };
  }

  limitOf(request: Request, route: Route | undefined): RateLimit | undefined {
    const rules = this.#options.cache.read(rateLimitsRecord, RATE_LIMITS_KEY).value;
    if (!rules || rules.length === 0) return undefined;
    const { exemptPaths, absoluteExemptPaths } = this.#settings;
    // A limit that is used up must not hide itself from `operator health`.
    const isExempt = ["sys/conditions", ...exemptPaths, ...absoluteExemptPaths].some((rule) =>
      covers(rule, (request.namespacePath ?? "") + request.path),
    );
    if (isExempt) return undefined;
    const role =
      route?.match?.path.loginRole && rules.some((rule) => isOfRole(rule, route))
        ? this.#roleOf(request, route)
        : undefined;
    return mostSpecific(rules, { route, role, namespacePath: request.namespacePath ?? "" });
  }

  /** The login's role; "" if the auth method chooses it. */
  #roleOf({ parameters }: Request, { mount, match }: Route): string | undefined {
    const declared = match?.path.loginRole;
    if (!declared) return undefined;
    const parameter = parameters.get(declared.parameter);
    // Parsed as the login parses it, which also accepts a number.
    const value: unknown = parameter && match.path.fields[declared.parameter].parse(parameter);
    const given = typeof value === "string" ? value.trim() : "";
    if (!declared.nameOf) return given.toLowerCase();
    const { store, barrier, cache, logTimeMs } = this.#options;
    const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
    const views = viewsOfMount(transaction, storedAt(mount.entry), cache);
    return declared.nameOf(given, views)?.toLowerCase();
  }

  get #settings(): QuotaSettings {
    return this.#options.cache.read(quotaSettingsRecord, QUOTA_SETTINGS_KEY).value ?? DEFAULT_QUOTA_SETTINGS;
  }

  #groupOf(request: Request, limit: RateLimit): { group: string; rate: RequestRate } {
    const { groupBy = "ip", rate, secondaryRate = 0 } = limit;
    const address = request.connection.remoteAddress;
    if (groupBy === "ip" || groupBy === "none") {
      return { group: groupBy === "ip" ? address : "", rate: rateOf(limit, rate) };
    }
    const entity = this.#entityOf(request);
    if (entity) return { group: `entity ${entity}`, rate: rateOf(limit, rate) };
    return { group: groupBy === "entity_then_ip" ? address : "", rate: rateOf(limit, secondaryRate || rate) };
  }

  /** "" for an invalid token, or one without an entity. */
  #entityOf(request: Request): string {
    if (!request.token) return "";
    const { tokens, logTimeMs } = this.#options;
    try {
      return tokens.entityOf(request, logTimeMs());
    } catch (error) {
      if (error instanceof VaultError) return "";
      throw error;
    }
  }
}

/** Whether the rule covers a path in a mount, ignoring case where the path does. */
function coversBelow(rule: string, { relative, match }: Route): boolean {
  const path = relative.replace(/\/$/, "");
  return match?.path.caseless ? covers(rule.toLowerCase(), path.toLowerCase()) : covers(rule, path);
}

interface Place {
  readonly namespacePath: string;
  readonly route: Route | undefined;
  /** The role of a login. */
  readonly role: string | undefined;
}

/** Whether the rule limits logins with one role of this mount. */
function isOfRole({ role, mount }: RateLimit, route: Route): boolean {
  return role !== undefined && mount === pathFromRoot(route.mount.entry);
}

/** Precedence: role, exact path, longer prefix, shorter prefix, mount, namespace, global. */
function mostSpecific(rules: readonly RateLimit[], place: Place): RateLimit | undefined {
  let best: RateLimit | undefined;
  let bestWeight = -1;
  for (const rule of rules) {
    const weight = weightOf(rule, place);
    if (weight > bestWeight) [best, bestWeight] = [rule, weight];
  }
  return best;
}

/** -1: the rule does not cover the request. */
function weightOf(rule: RateLimit, place: Place): number {
  const { mount, below, role } = rule;
  const { route } = place;
  if (mount === "") return 0;
  if (rule.isOfNamespace) return weightOfNamespace(rule, place.namespacePath);
  if (!route || mount !== pathFromRoot(route.mount.entry)) return -1;
  if (role !== undefined) {
    // A login without a role may be one with this role, and must not avoid its limit.
    const mayBeOfRole = place.role === "" || place.role === role.toLowerCase();
    return mayBeOfRole ? Number.POSITIVE_INFINITY : -1;
  }
  if (below === "") return 1;
  if (!coversBelow(below, route)) return -1;
  return below.endsWith("*") ? 1 + below.length : Number.MAX_VALUE;
}

function rateOf({ intervalSeconds, blockSeconds }: RateLimit, rate: number): RequestRate {
  return {
    requests: Math.max(1, Math.round(rate)),
    intervalMs: intervalSeconds * 1000,
    blockMs: blockSeconds * 1000,
  };
}

function headersOf(
  { isAdmitted, remaining, resetMs }: CountedRequest,
  { requests }: RequestRate,
  showsAll: boolean,
): Record<string, string> {
  const seconds = String(Math.ceil(resetMs / 1000));
  return {
    ...(!isAdmitted && { "Retry-After": seconds }),
    ...(showsAll && {
      "X-Ratelimit-Limit": String(requests),
      "X-Ratelimit-Remaining": String(remaining),
      "X-Ratelimit-Reset": seconds,
    }),
  };
}
