// Random worlds: equal mounts, policies and users in every namespace, so that whatever mixes two of them up is seen; then changes
// and questions by anyone who has a token.
import { policiesRejectedAtWrite } from "#core/policies/policy-changes.ts";
import type { Below } from "#test/policy-oracle/draw-case.ts";
import type { DrawnPolicy, DrawnRule } from "#test/policy-oracle/policy-case.ts";
import { asHcl } from "#test/policy-oracle/write-policy.ts";
import { Model } from "./model.ts";
import type { Question } from "./question.ts";

export interface WorldKind {
  /** Part of every name, so that many worlds fit into one server: letters and digits. */
  mark: string;
  length: number;
  /** Without namespaces, and without what Vault allows or rejects on purpose where Coffer does not. */
  isForVault: boolean;
}

const PEOPLE = ["ann", "bob"];
const POLICIES = ["p", "q"];
const SECRETS = ["a", "b", "a/b"];
const PAIR = ["create", "update"];

export function drawWorld({ mark, length, isForVault }: WorldKind, below: Below): Question[] {
  const namespaces = isForVault ? [""] : ["", `x${mark}/`, `x${mark}/y${mark}/`, `z${mark}/`];
  const world = new WorldDrawer({ mark, isForVault }, namespaces, below);
  return [...world.beginning(), ...Array.from({ length }, () => world.next())];
}

class WorldDrawer {
  readonly #mark: string;
  readonly #isForVault: boolean;
  readonly #namespaces: readonly string[];
  readonly #below: Below;
  /** Says which tokens there are: others would only be rejected. */
  readonly #model = new Model();
  readonly #tokens = ["root"];
  readonly #homes = new Map<string, string>();
  readonly #wrapped = ["root"];
  #made = 0;

  constructor(
    { mark, isForVault }: Pick<WorldKind, "mark" | "isForVault">,
    namespaces: readonly string[],
    below: Below,
  ) {
    this.#mark = mark;
    this.#isForVault = isForVault;
    this.#namespaces = namespaces;
    this.#below = below;
  }

  /** The same in every namespace. */
  beginning(): Question[] {
    const questions = this.#furniture();
    for (const question of questions) this.#model.ask(question);
    return questions;
  }

  #furniture(): Question[] {
    const mark = this.#mark;
    const policies = POLICIES.map((name) => ({ name, rules: this.#policy() }));
    return this.#namespaces.flatMap((namespace) => {
      const [, parent = "", name = ""] = /^(.*?)([^/]*)\/?$/.exec(namespace.slice(0, -1)) ?? [];
      const put = (path: string, body: object = {}, more: Partial<Question> = {}): Question => {
        return { method: "PUT", namespace, path, body: { ...body }, ...more };
      };
      return [
        ...(namespace === "" ? [] : [put(`sys/namespaces/${name}`, {}, { namespace: parent })]),
        put(`sys/mounts/kv${mark}`, { type: "kv" }),
        put(`sys/auth/up${mark}`, { type: "approle" }),
        {
          method: "GET",
          namespace,
          path: `sys/auth/up${mark}`,
          keep: { [this.#id("up", namespace)]: "data.accessor" },
        },
        ...policies.map(({ name: own, rules }) => this.#writePolicy(namespace, own, rules)),
        ...SECRETS.slice(1).map((secret) => put(`kv${mark}/${secret}`, { p: "x" })),
        ...PEOPLE.flatMap((person) => this.#person(namespace, person)),
        put(
          `identity/group/name/g${mark}`,
          { policies: [] },
          { keep: { [this.#id("g", namespace)]: "data.id" } },
        ),
        put(
          `identity/group/name/h${mark}`,
          { policies: [] },
          { keep: { [this.#id("h", namespace)]: "data.id" } },
        ),
        put(
          "identity/mfa/method/totp",
          { issuer: "x" },
          { keep: { [this.#id("m", namespace)]: "data.method_id" } },
        ),
      ];
    });
  }

  next(): Question {
    const question = this.#question();
    const { outcome, policies } = this.#model.ask(question);
    const [name] = Object.keys(question.keep ?? {});
    if (outcome === "granted" && policies && name) {
      this.#tokens.push(name);
      this.#homes.set(name, question.namespace);
    }
    return question;
  }

  #question(): Question {
    const as = this.#somebody();
    const home = this.#below(3) > 0 ? this.#homes.get(as) : undefined;
    const namespace = home ?? this.#pick(this.#namespaces);
    const { method = "PUT", ...rest } = this.#pick(this.#kinds).call(this, namespace);
    const away = !this.#isForVault && this.#below(4) === 0 && { from: "127.0.0.2" };
    return { method, namespace, as, ...away, ...rest };
  }

  /** Often the newest token: what is made wrongly shows when it is used. */
  #somebody(): string {
    return (this.#below(2) === 0 && this.#tokens.at(-1)) || this.#pick(this.#tokens);
  }

  /** Those that stand here more often are asked more often. */
  #kinds: readonly ((namespace: string) => Partial<Question> & { path: string })[] = [
    ...Array.from({ length: 8 }, () => this.#secret),
    ...Array.from({ length: 4 }, () => this.#newToken),
    ...Array.from({ length: 4 }, () => this.#login),
    ...Array.from({ length: 2 }, () => this.#group),
    this.#policyChange,
    this.#entity,
    this.#user,
    this.#otherToken,
    this.#tokenRole,
    this.#unwrap,
    ...Array.from({ length: 3 }, () => this.#ownToken),
    this.#administration,
    this.#administration,
  ];

  #secret(): Partial<Question> & { path: string } {
    const method = this.#pick(["GET", "GET", this.#isForVault ? "GET" : "LIST", "PUT", "DELETE"] as const);
    const path = `kv${this.#mark}/${method === "LIST" ? this.#pick(["", "a/"]) : this.#pick(SECRETS)}`;
    if (method === "PUT") return { method, path, body: { [this.#pick(["p", "q"])]: this.#pick(["x", "y"]) } };
    if (method !== "GET" || this.#below(4) > 0) return { method, path };
    return { method, path, wrapSeconds: 60 + this.#below(3) * 60, keep: this.#wrappedToken() };
  }

  #newToken(): Partial<Question> & { path: string } {
    const path = this.#pick(["create", "create", "create", "create-orphan", `create/r${this.#mark}`]);
    return {
      path: `auth/token/${path}`,
      body: {
        policies: this.#some(this.#policyNames),
        ...(this.#below(3) === 0 && { type: "batch" }),
        ...(this.#below(6) === 0 && path === "create" && { no_parent: true }),
      },
      keep: this.#token(),
    };
  }

  #login(): Partial<Question> & { path: string } {
    const person = this.#pick(PEOPLE);
    return {
      as: "nobody",
      path: `auth/up${this.#mark}/login`,
      body: { role_id: person + this.#mark },
      keep: this.#token(),
    };
  }

  #ownToken(): Partial<Question> & { path: string } {
    return { method: "GET", path: "auth/token/lookup-self" };
  }

  #otherToken(): Partial<Question> & { path: string } {
    const token = `{${this.#pick(this.#tokens.slice(1)) ?? "none"}}`;
    return { path: `auth/token/${this.#pick(["lookup", "revoke"])}`, body: { token } };
  }

  #tokenRole(): Partial<Question> & { path: string } {
    return {
      path: `auth/token/roles/r${this.#mark}`,
      body: {
        ...(this.#below(2) === 0 && { allowed_policies: this.#some(this.#policyNames) }),
        ...(this.#below(3) === 0 && { disallowed_policies: [this.#pick(this.#policyNames)] }),
        orphan: this.#below(2) === 0,
        ...(!this.#isForVault && this.#below(4) === 0 && { token_bound_cidrs: [this.#addresses()] }),
      },
    };
  }

  #unwrap(): Partial<Question> & { path: string } {
    return { path: "sys/wrapping/unwrap", as: this.#pick(this.#wrapped) };
  }

  #policyChange(namespace: string): Partial<Question> & { path: string } {
    return this.#writePolicy(namespace, this.#pick(POLICIES), this.#policy());
  }

  #entity(namespace: string): Partial<Question> & { path: string } {
    const person = this.#pick(PEOPLE);
    return {
      path: `identity/entity/name/${person}${this.#mark}`,
      body: {
        policies: this.#some(this.#policyNames),
        disabled: this.#below(4) === 0,
        ...(!this.#isForVault &&
          this.#below(4) === 0 && { id: `{${this.#id(this.#pick(PEOPLE), namespace)}}` }),
      },
    };
  }

  #group(namespace: string): Partial<Question> & { path: string } {
    const group = this.#pick(["g", "h"]);
    return {
      path: `identity/group/name/${group}${this.#mark}`,
      body: {
        policies: this.#some(this.#policyNames),
        member_entity_ids: this.#some(PEOPLE).map((person) => `{${this.#id(person, namespace)}}`),
        ...(group === "g" && this.#below(2) === 0 && { member_group_ids: [`{${this.#id("h", namespace)}}`] }),
        ...(this.#below(4) === 0 && { id: `{${this.#id(this.#pick(["g", "h"]), namespace)}}` }),
      },
    };
  }

  #user(): Partial<Question> & { path: string } {
    return this.#roleOf(this.#pick(PEOPLE));
  }

  /** Seldom, since little works afterwards. */
  #administration(namespace: string): Partial<Question> & { path: string } {
    const inner = namespace.split("/").at(-2) ?? "";
    const parent = namespace.slice(0, -inner.length - 1);
    const place = { namespace: parent, as: "root" };
    const method = { mfa_method_ids: [`{${this.#id("m", namespace)}}`] };
    const demand = (of: object) => ({
      as: "root",
      path: `identity/mfa/login-enforcement/e${this.#mark}`,
      body: { ...method, ...of },
    });
    const limited = [
      { path: namespace },
      { path: namespace, inheritable: true },
      { path: `${namespace}kv${this.#mark}/` },
    ];
    switch (this.#below(namespace === "" ? 2 : 7)) {
      case 0:
        return demand({ identity_group_ids: [`{${this.#id("g", namespace)}}`] });
      case 1:
        return demand({ identity_entity_ids: [`{${this.#id("ann", namespace)}}`] });
      case 2:
        return demand({ auth_method_types: [this.#pick(["approle", "approle", "aprole"])] });
      case 3:
        return { ...place, path: `sys/namespaces/api-lock/lock/${inner}` };
      case 4:
        return { ...place, path: `sys/namespaces/api-lock/unlock/${inner}` };
      case 5:
        // Its removal takes a while, and nobody needs to know what may still be done to it.
        this.#kinds = this.#kinds.filter((kind) => kind !== this.#administration);
        return { ...place, method: "DELETE", path: `sys/namespaces/${inner}` };
      default: {
        const limit = { namespace: "", as: "root", path: `sys/quotas/rate-limit/l${this.#mark}` };
        if (this.#below(3) === 0) return { ...limit, method: "DELETE" };
        return { ...limit, body: { rate: 2 + this.#below(2), interval: "24h", ...this.#pick(limited) } };
      }
    }
  }

  #person(namespace: string, person: string): Question[] {
    const entity = this.#id(person, namespace);
    return [
      {
        method: "PUT",
        namespace,
        path: `identity/entity/name/${person}${this.#mark}`,
        body: { policies: [] },
        keep: { [entity]: "data.id" },
      },
      {
        method: "PUT",
        namespace,
        path: "identity/entity-alias",
        body: {
          name: person + this.#mark,
          canonical_id: `{${entity}}`,
          mount_accessor: `{${this.#id("up", namespace)}}`,
        },
      },
      { method: "PUT", namespace, ...this.#roleOf(person) },
    ];
  }

  /** AppRole needs no slow hash of a password. */
  #roleOf(person: string): Pick<Question, "path" | "body"> {
    const body = {
      role_id: person + this.#mark,
      bind_secret_id: false,
      token_bound_cidrs: [this.#addresses()],
      token_policies: this.#some(this.#policyNames),
      token_type: this.#pick(["service", "service", "batch"]),
    };
    return { path: `auth/up${this.#mark}/role/${person}`, body };
  }

  #addresses(): string {
    return this.#isForVault || this.#below(2) > 0 ? "127.0.0.0/8" : this.#pick(["127.0.0.1", "127.0.0.2"]);
  }

  #writePolicy(namespace: string, name: string, rules: DrawnPolicy): Question {
    const path = `sys/policies/acl/${name}${this.#mark}`;
    return { method: "PUT", namespace, path, body: { policy: asHcl(rules) }, rules };
  }

  /** One that Coffer accepts. In Vault, a broader rule may hide a deny rule with both wildcards. */
  #policy(): DrawnPolicy {
    const mayBeHidden = (one: DrawnRule) => one.capabilities[0] === "deny" && /\+.*\*/.test(one.path);
    const drawn = Array.from({ length: 2 + this.#below(6) }, () => this.#rule());
    const rules = drawn.filter((one) => !(this.#isForVault && mayBeHidden(one)));
    return policiesRejectedAtWrite([["drawn", asHcl(rules)]]).length === 0 ? rules : this.#policy();
  }

  #rule(): DrawnRule {
    const mark = this.#mark;
    const place = this.#below(3) > 0 ? "" : this.#pick([...this.#namespaces, "+/"]);
    const kv = this.#pick([`kv${mark}/`, "+/"]);
    if (this.#below(2) === 0) {
      const path = `${place}${kv}${this.#pick(["a", "b", "a/b", "*", "+", "a/*", "+/b", "a/+"])}`;
      return { path, capabilities: this.#capabilities(), ...this.#bounds() };
    }
    const path = this.#pick([
      "*",
      "auth/token/*",
      "auth/token/create",
      `auth/token/create/r${mark}`,
      "auth/token/create-orphan",
      "auth/token/lookup",
      "sys/*",
      `sys/policies/acl/p${mark}`,
      "identity/*",
      `identity/group/name/g${mark}`,
      `identity/entity/name/{{identity.entity.name}}`,
      `auth/up${mark}/role/*`,
    ]);
    return { path: place + path, capabilities: this.#capabilities() };
  }

  #bounds(): Partial<DrawnRule> {
    if (this.#below(4) > 0) return {};
    return this.#pick<Partial<DrawnRule>>([
      { allowed: { p: ["x"] } },
      { denied: { p: ["y"] } },
      { required: ["q"] },
      { minWrapSeconds: 90 },
      { maxWrapSeconds: 90 },
    ]);
  }

  /** Whether a write counts as one of something new differs by path, so both permissions go together. */
  #capabilities(): string[] {
    if (this.#below(8) === 0) return ["deny"];
    const others = ["read", "list", "delete", "sudo"].filter(() => this.#below(2) === 0);
    return this.#below(3) > 0 ? [...PAIR, ...others] : others.length > 0 ? others : ["read"];
  }

  get #policyNames(): readonly string[] {
    return POLICIES.map((name) => `${name}${this.#mark}`);
  }

  #token(): Record<string, string> {
    return { [`t${++this.#made}`]: "auth.client_token" };
  }

  #wrappedToken(): Record<string, string> {
    const name = `wrapped${++this.#made}`;
    this.#wrapped.push(name);
    return { [name]: "wrap_info.token" };
  }

  #id(name: string, namespace: string): string {
    return `${name}_${namespace.replaceAll(/\W/g, "_")}`;
  }

  #some<T>(from: readonly T[]): T[] {
    return from.filter(() => this.#below(2) === 0);
  }

  #pick<T>(from: readonly T[]): T {
    return from[this.#below(from.length)] as T;
  }
}
