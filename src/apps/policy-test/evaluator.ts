// Asks the server's authorization decision about a request, for a caller with policies from files.
import type { Acl } from "#core/model/acl.ts";
import { type AccessCheck, isAuthorized, rejectionOf, requiredFactors } from "#core/model/authorize.ts";
import { Principal } from "#core/model/principal.ts";
import type { Route } from "#core/model/route.ts";
import { findDeclared } from "#core/model/tokenless-access.ts";
import { bytesOfTable } from "#core/policies/matching/acl-size.ts";
import { CompiledAcl, ROOT_ACL } from "#core/policies/matching/compiled-acl.ts";
import { PolicySet } from "#core/policies/policy-set.ts";
import { decidingIn } from "#core/policies/reason.ts";
import { callerOf, credentialEntry } from "#core/tokens/token-identifier.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import { DEFAULT_POLICY, ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { PolicyFiles } from "./policy-files.ts";
import type { RuleSource, Verdict } from "./report.ts";
import type { Target } from "./routes.ts";
import { type Identity, TracedAcl } from "./traced-acl.ts";

export interface Question extends Target {
  /** Normalized and sorted. */
  readonly policies: readonly string[];
  /** Without those of the entity. Default: `policies`. */
  readonly tokenPolicies?: readonly string[] | undefined;
  /** Those of the token in a logged response, which are not hashed. */
  readonly issuedPolicies?: readonly string[] | undefined;
  /** The path of the policies' namespace. */
  readonly home: string;
  readonly identity: Identity;
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly wrapTtlSeconds: number | undefined;
  readonly isRecovery?: boolean;
  /** The server that wrote a log may have had any `default` policy, so the built-in one cannot replace it. */
  readonly needsDefaultFile?: boolean;
}

export interface Decision {
  readonly verdict: Verdict | "undecidable";
  readonly reason: string;
  readonly rules: readonly RuleSource[];
}

export type Objection = Omit<Decision, "rules">;

/** What a handler requires of the caller's policies, once the request is authorized. */
export interface HandlerCheck {
  /** How a log shows that the check rejected a request. */
  readonly rejection: "denied" | "failed";
  /** Whether nothing else in the handler causes such a rejection. */
  readonly isOnlyCause?: boolean;
  /** Only `sudo` changes its result, so a request that failed still fails without that. */
  readonly needsSudo?: true;
  run(acl: Acl, check: AccessCheck): Objection | undefined;
}

interface Compiled {
  readonly set: PolicySet;
  readonly shared: CompiledAcl;
}

const MAX_CACHED_BYTES = 8 * 1024 * 1024;
const BYTES_PER_SET = 4096;
const ENTRY = { ...credentialEntry({ name: "policy-test", policies: [] }, 0), namespace: ROOT_NAMESPACE };
const CALLER = callerOf(ENTRY, undefined);

export function withoutRules(verdict: Decision["verdict"], reason: string): Decision {
  return { verdict, reason, rules: [] };
}

export function isHashed(value: unknown): boolean {
  return JSON.stringify(value ?? null).includes('"hmac-sha256:');
}

export class Evaluator {
  readonly #files: PolicyFiles;
  readonly #cache = new Map<string, Compiled>();
  #cachedBytes = 0;

  constructor(files: PolicyFiles) {
    this.#files = files;
  }

  /** @param route undefined: only the rules apply */
  decide(question: Question, route: Route | undefined, handler?: HandlerCheck): Decision {
    try {
      return this.#decide(question, checkOf(question, route), handler);
    } catch (error) {
      // A limit of the evaluator, or the stack overflow of deeply nested parameters.
      if (!(error instanceof VaultError || error instanceof RangeError)) throw error;
      return withoutRules("undecidable", error.message);
    }
  }

  missingPolicy(home: string, policies: readonly string[]): string | undefined {
    return policies.find((name) => !this.#files.find(home, name));
  }

  #decide(question: Question, check: AccessCheck, handler: HandlerCheck | undefined): Decision {
    const { policies, home, identity, parameters } = question;
    if (!handler && isAuthorized(check)) return withoutRules("allow", "needs no token");
    const asRoot = withAcl(check, ROOT_ACL, home);
    if (!isAuthorized(asRoot)) {
      const { cause, message } = rejectionOf(asRoot);
      return withoutRules(
        "deny",
        check.request.namespacePath?.startsWith(home)
          ? String(cause ?? message)
          : "outside the token's namespace",
      );
    }
    if (policies.includes(ROOT_POLICY)) return withoutRules("allow", "has the root policy");
    const lacksDefault =
      question.needsDefaultFile &&
      policies.includes(DEFAULT_POLICY) &&
      !this.#files.has(home, DEFAULT_POLICY);
    const missing = this.missingPolicy(home, policies) ?? (lacksDefault ? DEFAULT_POLICY : undefined);
    if (missing !== undefined) return withoutRules("undecidable", `${home}${missing}.hcl is missing`);
    const { set, shared } = this.#compiled(home, policies);
    const own = set.problem ? { problem: set.problem } : set.forEntity(identity);
    if ("problem" in own) return withoutRules("deny", own.problem);
    const rulesOf = (name: string) => this.#files.find(home, name)?.parsed?.rules ?? [];
    const acl = new TracedAcl({
      shared,
      own: own.rules,
      identity,
      rulesAt: (deciding) =>
        own
          .policiesWith(deciding)
          .flatMap((name) => decidingIn(rulesOf(name), { deciding, templates: identity })),
      isHashed: (name) => isHashed(parameters[name]),
    });
    return this.#verdictOf(acl, withAcl(check, acl, home), handler);
  }

  #verdictOf(acl: TracedAcl, check: AccessCheck, handler: HandlerCheck | undefined): Decision {
    const factors = requiredFactors(check);
    const objection = factors?.length === 0 && check.principal && handler?.run(check.principal.acl, check);
    const rules = this.#files.sourcesOf(acl.deciding);
    if (acl.doubt) return { verdict: "undecidable", reason: acl.doubt, rules };
    if (objection) return { ...objection, rules };
    if (factors?.length) return { verdict: "approval", reason: "needs a control group's approval", rules };
    if (factors) return { verdict: "allow", reason: rules.length > 0 ? "granted" : "needs no policy", rules };
    const reason = rules.length > 0 ? (acl.denial ?? `${check.operation} is not granted`) : "no rule matches";
    return { verdict: "deny", reason, rules };
  }

  #compiled(home: string, policies: readonly string[]): Compiled {
    const key = JSON.stringify([home, policies]);
    const known = this.#cache.get(key);
    if (known) return known;
    if (this.#cachedBytes > MAX_CACHED_BYTES) {
      this.#cache.clear();
      this.#cachedBytes = 0;
    }
    const set = new PolicySet(ROOT_NAMESPACE, 0);
    for (const name of policies) set.add(name, this.#files.find(home, name));
    const compiled = { set, shared: new CompiledAcl(set.table) };
    this.#cache.set(key, compiled);
    this.#cachedBytes += BYTES_PER_SET + 2 * key.length + bytesOfTable(set.table, set.ruleCount);
    return compiled;
  }
}

function withAcl(check: AccessCheck, acl: Acl, home: string): AccessCheck {
  const entry = { ...ENTRY, namespacePath: home };
  const principal = new Principal({
    kind: "token",
    entry,
    caller: CALLER,
    acl,
    stored: undefined,
    authPreconditions: [],
  });
  return { ...check, principal: principal.in(check.request.namespacePath ?? "") };
}

/** As the HTTP layer passes it on. */
export function requestPath(path: string, operation: string): string {
  return isListOperation(operation) && !path.endsWith("/") ? `${path}/` : path;
}

/** Without a caller. */
function checkOf(question: Question, route: Route | undefined): AccessCheck {
  const { path, namespacePath, operation, wrapTtlSeconds } = question;
  const parameters = Object.entries(question.parameters);
  const request: Request = {
    id: "",
    operation: operation === "create" ? "update" : operation,
    path,
    namespace: namespacePath || ROOT_NAMESPACE,
    namespacePath,
    parameters: new Map(
      parameters.map(([name, value]) => [name, new RawJson(Buffer.from(JSON.stringify(value)))]),
    ),
    token: undefined,
    connection: { remoteAddress: "", remotePort: 0 },
    headers: { get: () => undefined, names: () => [] },
    ...(wrapTtlSeconds !== undefined && { wrapTtlSeconds }),
    ...(question.isRecovery && { recovery: {} }),
  };
  // Without an existence check, every write is an update.
  const canCreate = !route || (findDeclared(route, request) && route.match?.path.exists);
  return { request, route, principal: undefined, operation: canCreate ? operation : request.operation };
}
