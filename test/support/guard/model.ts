// Who may do what, once more and slowly: a small server of plain data, written from the manual's pages on namespaces, tokens,
// policies, identity, MFA, wrapping and rate limits. It shares nothing with src/core, and must not begin to.
import type { Operation } from "#sdk/logical/operation.ts";
import { oracleDenies, oracleVerdict } from "#test/policy-oracle/oracle.ts";
import type { DrawnPolicy, DrawnValue } from "#test/policy-oracle/policy-case.ts";
import { DEFAULT_POLICY } from "./default-policy.ts";
import { Identities } from "./identities.ts";
import { HOME, isFrom, nameIn, type Question, type Response } from "./question.ts";
import { RateLimits } from "./rate-limits.ts";

interface Token {
  namespace: string;
  policies: readonly string[];
  entity?: string;
  isBatch: boolean;
  /** From which it may be used; none: from all. */
  addresses: readonly string[];
  parent?: Token;
  isRevoked: boolean;
}

interface User {
  policies: readonly string[];
  addresses: readonly string[];
  isBatch: boolean;
}

interface TokenRole {
  /** Empty lists do not count. */
  allowed: readonly string[];
  disallowed: readonly string[];
  isOrphan: boolean;
  addresses: readonly string[];
}

interface Call {
  question: Question;
  /** Nobody: the path is open to all. */
  caller: Token | undefined;
  /** What stands in the path where the pattern has a `*`. */
  name: string;
  body: Readonly<Record<string, unknown>>;
}

interface Route {
  /** A `*` stands for a name, or at the end for the rest. */
  pattern: string;
  methods: string;
  isOpen?: boolean;
  needsSudo?: boolean;
  serve: (call: Call) => Response;
}

const GRANTED: Response = { outcome: "granted" };
const REJECTED: Response = { outcome: "refused" };

export class Model {
  readonly #namespaces = new Set([""]);
  readonly #locked = new Set<string>();
  /** By namespace and name. */
  readonly #policies = new Map<string, DrawnPolicy>();
  readonly #tokens = new Map<string, Token>([
    ["root", { namespace: "", policies: ["root"], addresses: [], isBatch: false, isRevoked: false }],
  ]);
  readonly #roles = new Map<string, TokenRole>();
  readonly #users = new Map<string, User>();
  readonly #secrets = new Set<string>();
  /** The namespaces of responses that wait, by the name of their token. */
  readonly #wrapped = new Map<string, string>();
  readonly #identities = new Identities();
  readonly #limits = new RateLimits();

  ask(asked: Question): Response {
    const question = this.#ofOwnToken(asked);
    const { namespace, path, method, as = "root", from = HOME } = question;
    const route = this.#routes.find(
      ({ pattern, methods }) => methods.includes(method) && nameIn(pattern, path) !== undefined,
    );
    if (!route) throw new Error(`the model has no ${method} ${path}`);
    if (!this.#namespaces.has(namespace)) return REJECTED;
    if (this.#isLocked(asked.namespace) || this.#isLocked(namespace)) return REJECTED;
    if (this.#limits.isOver(namespace, path, from)) return { outcome: "limited" };
    const caller = route.isOpen ? undefined : this.#tokens.get(as);
    if (!route.isOpen && !this.#isAllowed(caller, route, question)) return REJECTED;
    const name = nameIn(route.pattern, path) ?? "";
    return this.#wrap(question, route.serve({ question, caller, name, body: question.body ?? {} }));
  }

  /** Which rate limit counts a revoked token's lookup depends on when its record is deleted. */
  canPredict(asked: Question): boolean {
    const token = this.#tokens.get(asked.as ?? "root");
    const isMoved = this.#ofOwnToken(asked).namespace !== asked.namespace;
    return !token || !isMoved || this.#limits.isEmpty || this.#isAliveAsParent(token);
  }

  #isLocked(namespace: string): boolean {
    return [...this.#locked].some((locked) => namespace.startsWith(locked));
  }

  /** Users may ask about their own token in any namespace that there is. */
  #ofOwnToken(question: Question): Question {
    const own = question.path === "auth/token/lookup-self" && this.#tokens.get(question.as ?? "root");
    return own && this.#namespaces.has(question.namespace)
      ? { ...question, namespace: own.namespace }
      : question;
  }

  readonly #routes: readonly Route[] = [
    { pattern: "kv*/*", methods: "GET LIST PUT DELETE", serve: (call) => this.#useSecret(call) },
    {
      pattern: "sys/policies/acl/*",
      methods: "PUT DELETE",
      serve: ({ question, name }) => {
        if (question.rules) this.#policies.set(question.namespace + name, question.rules);
        else this.#policies.delete(question.namespace + name);
        return GRANTED;
      },
    },
    { pattern: "sys/mounts/*", methods: "PUT", serve: () => GRANTED },
    { pattern: "sys/auth/*", methods: "PUT GET", needsSudo: true, serve: () => GRANTED },
    {
      pattern: "sys/namespaces/api-lock/lock/*",
      methods: "PUT",
      serve: ({ question, name }) => {
        const place = `${question.namespace}${name}/`;
        if (!this.#namespaces.has(place) || this.#locked.has(place)) return REJECTED;
        this.#locked.add(place);
        return GRANTED;
      },
    },
    {
      pattern: "sys/namespaces/api-lock/unlock/*",
      methods: "PUT",
      serve: ({ question, name }) => {
        return this.#locked.delete(`${question.namespace}${name}/`) ? GRANTED : REJECTED;
      },
    },
    { pattern: "sys/namespaces/*", methods: "PUT DELETE", serve: (call) => this.#changeNamespace(call) },
    {
      pattern: "sys/quotas/rate-limit/*",
      methods: "PUT DELETE",
      serve: ({ question, name, body }) => {
        if (question.method === "DELETE") {
          this.#limits.delete(name);
          return GRANTED;
        }
        const place = String(body.path).replace(/kv.*/, "");
        if (question.namespace !== "" || !this.#namespaces.has(place)) return REJECTED;
        this.#limits.set(name, body);
        return GRANTED;
      },
    },
    { pattern: "sys/wrapping/unwrap", methods: "PUT", isOpen: true, serve: (call) => this.#unwrap(call) },
    {
      pattern: "auth/up*/role/*",
      methods: "PUT",
      serve: ({ question, body }) => {
        const { token_policies: policies = [], token_type: type, role_id: id, token_bound_cidrs } = body;
        this.#users.set(`${question.namespace}${id}`, {
          policies: policies as string[],
          addresses: token_bound_cidrs as string[],
          isBatch: type === "batch",
        });
        return GRANTED;
      },
    },
    { pattern: "auth/up*/login", methods: "PUT", isOpen: true, serve: (call) => this.#logIn(call) },
    {
      pattern: "auth/token/roles/*",
      methods: "PUT",
      serve: ({ question, name, body }) => {
        const place = question.namespace + name;
        const {
          allowed = [],
          disallowed = [],
          isOrphan = false,
          addresses = [],
        } = this.#roles.get(place) ?? {};
        this.#roles.set(place, {
          allowed: (body.allowed_policies ?? allowed) as string[],
          disallowed: (body.disallowed_policies ?? disallowed) as string[],
          isOrphan: (body.orphan ?? isOrphan) as boolean,
          addresses: (body.token_bound_cidrs ?? addresses) as string[],
        });
        return GRANTED;
      },
    },
    { pattern: "auth/token/create", methods: "PUT", serve: (call) => this.#createToken(call) },
    { pattern: "auth/token/create-orphan", methods: "PUT", serve: (call) => this.#createToken(call) },
    {
      pattern: "auth/token/create/*",
      methods: "PUT",
      serve: (call) => {
        const role = this.#roles.get(call.question.namespace + call.name);
        return role ? this.#createToken(call, role) : REJECTED;
      },
    },
    { pattern: "auth/token/lookup-self", methods: "GET", serve: () => GRANTED },
    {
      pattern: "auth/token/lookup",
      methods: "PUT",
      serve: (call) => {
        const token = this.#named(call);
        return token && !this.#isLocked(token.namespace) ? GRANTED : REJECTED;
      },
    },
    {
      pattern: "auth/token/revoke",
      methods: "PUT",
      serve: (call) => {
        const token = this.#tokens.get(String(call.body.token).slice(1, -1));
        if (token?.isBatch) return REJECTED;
        // A token that does not exist counts as revoked.
        if (!token || !this.#isAliveAsParent(token)) return GRANTED;
        if (!this.#named(call)) return REJECTED;
        token.isRevoked = true;
        return GRANTED;
      },
    },
    {
      pattern: "identity/entity-alias",
      methods: "PUT",
      serve: ({ question, body }) => {
        this.#identities.name(question, body);
        return GRANTED;
      },
    },
    {
      pattern: "identity/*",
      methods: "PUT",
      serve: ({ question, name, body }) =>
        this.#identities.write(question, name, body) ? GRANTED : REJECTED,
    },
  ];

  #isAllowed(caller: Token | undefined, route: Route, question: Question): boolean {
    const { namespace, path, method, body = {}, wrapSeconds } = question;
    if (!caller || !this.#isAlive(caller) || !isFrom(caller, question)) return false;
    // A token is good in its namespace and below, and its policies' paths begin there.
    if (!namespace.startsWith(caller.namespace)) return false;
    if (caller.policies.includes("root")) return true;
    const below = namespace.slice(caller.namespace.length);
    // To make tokens for a namespace below is to hand out permissions that one does not have oneself.
    const isForOthers = path.startsWith("auth/token/create") && below !== "";
    const operation = this.#operation(question);
    return oracleVerdict({
      policies: this.#policiesOf(caller).map((name) => this.#rules(caller.namespace, name)),
      ...(caller.entity && { entityName: this.#identities.nameOf(caller.entity) }),
      question: {
        operation,
        path: `${below}${path}${method === "LIST" && !path.endsWith("/") ? "/" : ""}`,
        parameters: operation === "read" || operation === "list" ? {} : (body as Record<string, DrawnValue>),
        needsSudo: route.needsSudo === true || isForOthers,
        ...(wrapSeconds && { wrapSeconds }),
      },
    }).allowed;
  }

  #operation({ method, namespace, path }: Question): Operation {
    if (method === "GET") return "read";
    if (method === "LIST") return "list";
    if (method === "DELETE") return "delete";
    return path.startsWith("kv") && !this.#secrets.has(namespace + path) ? "create" : "update";
  }

  #rules(namespace: string, name: string): DrawnPolicy {
    return this.#policies.get(namespace + name) ?? (name === "default" ? DEFAULT_POLICY : []);
  }

  #policiesOf({ policies, entity }: Token): readonly string[] {
    return [...new Set([...policies, ...(entity ? this.#identities.policiesOf(entity) : [])])].sort();
  }

  #isAlive({ isRevoked, parent, namespace, entity }: Token): boolean {
    if (isRevoked || !this.#namespaces.has(namespace)) return false;
    if (entity && this.#identities.isDisabled(entity)) return false;
    return !parent || this.#isAliveAsParent(parent);
  }

  /** A child does not end because its parent's person may not log in for now. */
  #isAliveAsParent({ isRevoked, parent, namespace }: Token): boolean {
    return !isRevoked && this.#namespaces.has(namespace) && (!parent || this.#isAliveAsParent(parent));
  }

  /** The token in the body, if the namespace of the question has it, or one below that is not denied. */
  #named({ question: { namespace, path }, caller, body }: Call): Token | undefined {
    const named = this.#tokens.get(String(body.token).slice(1, -1));
    if (!caller || !named || !this.#isAliveAsParent(named) || !named.namespace.startsWith(namespace)) return;
    const policies = this.#policiesOf(caller).map((name) => this.#rules(caller.namespace, name));
    const entityName = caller.entity && this.#identities.nameOf(caller.entity);
    const pathIn = (place: string) => place.slice(caller.namespace.length) + path;
    const isDenied = [...this.#namespaces]
      .filter((one) => one.length > namespace.length && named.namespace.startsWith(one))
      .some((one) => oracleDenies(policies, entityName, { path: pathIn(one), allowed: pathIn(namespace) }));
    return isDenied ? undefined : named;
  }

  #useSecret({ question }: Call): Response {
    const place = question.namespace + question.path;
    if (question.method === "PUT") this.#secrets.add(place);
    if (question.method === "DELETE") this.#secrets.delete(place);
    return GRANTED;
  }

  #changeNamespace({ question, name }: Call): Response {
    const namespace = `${question.namespace}${name}/`;
    if (question.method === "PUT") this.#namespaces.add(namespace);
    else if ([...this.#namespaces].some((other) => other !== namespace && other.startsWith(namespace)))
      return REJECTED;
    else this.#namespaces.delete(namespace);
    return GRANTED;
  }

  #createToken({ question, caller, body }: Call, role?: TokenRole): Response {
    if (!caller || caller.isBatch) return REJECTED;
    const named = (body.policies ?? []) as readonly string[];
    // In a namespace below, the caller's policies would be others of the same names.
    const own = caller.namespace === question.namespace ? caller.policies : [];
    const asked = named.length > 0 ? named : role?.allowed.length ? role.allowed : own;
    const isBatch = body.type === "batch";
    const hasSudo = caller.policies.includes("root") || this.#hasSudo(caller, question);
    const isOrphan =
      question.path.endsWith("create-orphan") || role?.isOrphan === true || body.no_parent === true;
    if (body.no_parent === true && !role && !hasSudo) return REJECTED;
    // Only a root token makes another one, which lives too long for a batch token.
    if (asked.includes("root") && (isBatch || !caller.policies.includes("root"))) return REJECTED;
    if (asked.some((name) => role?.disallowed.includes(name))) return REJECTED;
    const isSubset = (of: readonly string[]) => asked.every((name) => of.includes(name));
    if (role?.allowed.length && !isSubset([...role.allowed, "default"])) return REJECTED;
    const hasLists = role !== undefined && role.allowed.length + role.disallowed.length > 0;
    if (!hasLists && !hasSudo && !isSubset(caller.policies)) return REJECTED;
    const takesDefault = role !== undefined || hasSudo || caller.policies.includes("default");
    const policies = takesDefault && !asked.includes("root") ? [...asked, "default"] : asked;
    const namespace = question.namespace;
    const entity = isOrphan || caller.namespace !== namespace ? undefined : caller.entity;
    return this.#give(question, {
      namespace,
      policies: [...new Set(policies)],
      // Only a role's own addresses lift those of the caller. Root tokens never expire here, so they have none.
      addresses: asked.includes("root") ? [] : role?.addresses.length ? role.addresses : caller.addresses,
      isBatch,
      isRevoked: false,
      ...(entity && { entity }),
      ...(!isOrphan && { parent: caller }),
    });
  }

  #hasSudo(caller: Token, { namespace, path }: Question): boolean {
    const { capabilities } = oracleVerdict({
      policies: this.#policiesOf(caller).map((name) => this.#rules(caller.namespace, name)),
      ...(caller.entity && { entityName: this.#identities.nameOf(caller.entity) }),
      question: {
        operation: "update",
        path: namespace.slice(caller.namespace.length) + path,
        parameters: {},
        needsSudo: true,
      },
    });
    return capabilities.includes("sudo");
  }

  #logIn({ question, body }: Call): Response {
    const user = this.#users.get(`${question.namespace}${body.role_id}`);
    if (!user || !isFrom(user, question)) return REJECTED;
    const entity = this.#identities.ofLogin(question.namespace, String(body.role_id));
    if (this.#identities.isDisabled(entity)) return REJECTED;
    if (this.#identities.needsFactor(question.namespace, entity)) return { outcome: "factor" };
    return this.#give(question, {
      namespace: question.namespace,
      policies: [...new Set([...user.policies, "default"])],
      entity,
      addresses: user.addresses,
      isBatch: user.isBatch,
      isRevoked: false,
    });
  }

  #give({ keep = {}, wrapSeconds }: Question, token: Token): Response {
    const name = Object.keys(keep)[0];
    if (name && !wrapSeconds) this.#tokens.set(name, token);
    return { outcome: "granted", policies: this.#policiesOf(token) };
  }

  #wrap({ wrapSeconds, keep = {}, method, namespace, path }: Question, response: Response): Response {
    const hasContent = response.policies || (method === "GET" && this.#secrets.has(namespace + path));
    if (!wrapSeconds || response.outcome !== "granted" || !hasContent) return response;
    const name = Object.keys(keep)[0];
    if (name) this.#wrapped.set(name, namespace);
    return GRANTED;
  }

  /** Once, by anyone who has it. */
  #unwrap({ question: { as = "" } }: Call): Response {
    const namespace = this.#wrapped.get(as) ?? "none";
    if (this.#isLocked(namespace)) return REJECTED;
    return this.#wrapped.delete(as) && this.#namespaces.has(namespace) ? GRANTED : REJECTED;
  }
}
