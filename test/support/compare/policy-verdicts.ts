// Compares the verdicts of Vault and Coffer for minimal policies, on every route that they share.
import assert from "node:assert/strict";
import { policyText } from "#test/policies/acl-of.ts";
import type { ComparedServer } from "./compared-server.ts";
import {
  EXAMPLE_METADATA,
  POLICY_DIFFERENCES,
  type PolicyExample,
  SHARED_VERDICTS,
} from "./policy-differences.ts";
import { filled, type SharedRoute, sharedRoutes } from "./shared-routes.ts";
import { get, patch, post, type Step } from "./step.ts";

const SELF_CONTAINED = [
  "kv",
  "kv-v2",
  "pki",
  "ssh",
  "totp",
  "transit",
  "auth/approle",
  "auth/cert",
  "auth/jwt",
  "auth/userpass",
];
/** An allowed request could reach a default address or a metadata service, so only declarations count. */
const EXTERNAL = [
  ...["alicloud", "aws", "azure", "consul", "database", "gcp", "kubernetes", "ldap", "nomad", "rabbitmq"],
  ...["alicloud", "aws", "azure", "gcp", "github", "kubernetes", "ldap", "okta", "radius"].map(
    (type) => `auth/${type}`,
  ),
];
/** The same for routes that would stream, or end the server or the token. */
const DISRUPTIVE =
  /^sys\/(seal$|unseal|init|step-down|storage|replication|rekey|generate-root|monitor|pprof|events|config\/reload)|revoke-self/;

const ALL = ["create", "update", "read", "list", "patch", "delete"];
const NEEDED: Readonly<Record<string, readonly string[]>> = {
  GET: ["read"],
  LIST: ["list"],
  POST: ["update", "create"],
  PATCH: ["patch"],
  DELETE: ["delete"],
};

/** The capabilities of each token that sends a request with this method. */
function grantsFor(method: string): string[] {
  const needed = NEEDED[method] ?? [];
  const others = ALL.filter((one) => !needed.includes(one));
  return ["deny", `${others.join(" ")} sudo`, ...needed.flatMap((one) => [one, `${one} sudo`])];
}

export class PolicyVerdicts {
  compared = 0;
  readonly #servers: readonly [ours: ComparedServer, theirs: ComparedServer];

  /** Both servers are uninitialized. */
  constructor(ours: ComparedServer, theirs: ComparedServer) {
    this.#servers = [ours, theirs];
  }

  /** Yields the differences that are not intended. */
  async *unexpected(only: string): AsyncGenerator<string> {
    await this.#prepare();
    for (const one of SHARED_VERDICTS) yield* this.#ofExample(one, one.isAllowed);
    for (const one of POLICY_DIFFERENCES.flatMap(({ examples }) => examples))
      yield* this.#ofExample(one, !one.isAllowed);
    const routes = await sharedRoutes(...this.#servers);
    assert.ok(routes.length > 0, "the servers share no route");
    for (const grant of new Set(Object.keys(NEEDED).flatMap(grantsFor))) {
      const rules = Object.fromEntries(routes.map(({ template }) => [filled(template, "+"), grant]));
      await this.#token(
        grant,
        policyText(grant === "deny" ? { "*": `${ALL.join(" ")} sudo`, ...rules } : rules),
      );
    }
    for (const route of routes.filter(({ template }) => template.includes(only))) {
      for await (const difference of this.#ofRoute(route)) {
        const finding = `${route.method} ${route.template}: only ${difference}`;
        if (!POLICY_DIFFERENCES.some(({ findings }) => findings?.test(finding))) yield finding;
      }
    }
  }

  async #prepare(): Promise<void> {
    const keep = { root: "root_token", key: "keys.0" };
    await this.#setUp(post("sys/init", { secret_shares: 1, secret_threshold: 1 }, { as: "nobody", keep }));
    await this.#setUp(post("sys/unseal", { key: "{key}" }, { as: "nobody" }));
    await this.#setUp(get("sys/mounts", { until: 200 }));
    for (const path of [...SELF_CONTAINED, ...EXTERNAL])
      await this.#setUp(
        post(path.startsWith("auth/") ? `sys/${path}` : `sys/mounts/${path}`, {
          type: path.replace("auth/", ""),
        }),
      );
    await this.#setUp(post("auth/token/roles/compared", { allowed_entity_aliases: "*" }));
    await this.#token("example", "# empty");
    await this.#setUp(post("identity/entity/id/{entity}", { metadata: EXAMPLE_METADATA }));
  }

  async #token(name: string, policy: string): Promise<void> {
    const policyName = name.replaceAll(" ", "-");
    await this.#setUp(post(`sys/policies/acl/${policyName}`, { policy }));
    const body = { policies: [policyName], no_default_policy: true, entity_alias: "compared" };
    await this.#setUp(
      post("auth/token/create/compared", body, {
        keep: { [name]: "auth.client_token", entity: "auth.entity_id" },
      }),
    );
  }

  async *#ofExample({ policy, request, isAllowed }: PolicyExample, inVault: boolean): AsyncGenerator<string> {
    await this.#setUp(post("sys/policies/acl/example", { policy }));
    const [ours, theirs] = await this.#allowed({ ...request, as: "example" });
    if (ours !== isAllowed || theirs !== inVault)
      yield `${request.method} ${request.path}: allowed by Coffer: ${ours}, by Vault: ${theirs}, with\n${policy}`;
  }

  async *#ofRoute(route: SharedRoute): AsyncGenerator<string> {
    const { method, template, flags, ourFlags } = route;
    if (DISRUPTIVE.test(template) || EXTERNAL.some((mount) => template.startsWith(`${mount}/`))) {
      this.compared++;
      for (const flag of new Set(flags).symmetricDifference(new Set(ourFlags)))
        yield `${flags.includes(flag) ? "Vault" : "Coffer"} declares ${flag}`;
      return;
    }
    yield* this.#withEachToken(method, "a new object", () => filled(template, `new${this.compared}`));
    if (![...flags, ...ourFlags].includes("createSupported")) return;
    const path = filled(template, "existing");
    const made = await Promise.all(this.#servers.map((server) => server.ask(post(path, { data: {} }))));
    if (made.every(({ status }) => status < 300))
      yield* this.#withEachToken(method, "an existing object", () => path);
  }

  async *#withEachToken(method: string, subject: string, pathOf: () => string): AsyncGenerator<string> {
    for (const grant of grantsFor(method)) {
      const step = method === "PATCH" ? patch(pathOf(), {}) : { method, path: pathOf() };
      const [ours, theirs] = await this.#allowed({ ...step, as: grant });
      if (ours !== theirs) yield `${ours ? "Coffer" : "Vault"} allows ${subject} with ${grant}`;
    }
  }

  async #allowed(step: Step): Promise<boolean[]> {
    this.compared++;
    const responses = await Promise.all(this.#servers.map((server) => server.ask(step)));
    // Vault drops the connection if the handler of an allowed request panics.
    assert.notEqual(responses[0]?.status, 0, `${step.path}: ${responses[0]?.text}`);
    return responses.map(({ status }) => status !== 403);
  }

  async #setUp(step: Step): Promise<void> {
    for (const { status, text } of await Promise.all(this.#servers.map((server) => server.ask(step))))
      assert.ok(status >= 200 && status < 300, `${step.path}: ${status} ${text}`);
  }
}
