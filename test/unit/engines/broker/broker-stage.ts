// A core with a broker, a secret in kv, a server that makes accounts, and the tokens of those who take part.
import assert from "node:assert/strict";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { brokerEngine } from "#engines/broker/broker-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { AccountServer } from "#test/effects/account-server.ts";
import { accountsEngine } from "#test/effects/accounts-engine.ts";
import { leasingCore } from "#test/effects/leasing-core.ts";

export const KEY = `ghp_${"R".repeat(36)}`;
export const path = (at: string, ...capabilities: string[]) =>
  `path "${at}" { capabilities = ${JSON.stringify(capabilities)} }\n`;

const constrained = (constraint: string) =>
  `path "broker/use/github" {\n capabilities = ["update"]\n ${constraint}\n}`;

const POLICIES = {
  proxy: path("broker/proxy/*", "update"),
  program: path("broker/use/github", "update") + path("broker/usable", "read"),
  reader: `path "broker/use/github" {
    capabilities = ["update"]
    allowed_parameters = { "method" = ["GET"], "*" = [] }
  }`,
  "no-delete": constrained('denied_parameters = { method = ["DELETE"] }'),
  "no-admin": constrained('denied_parameters = { path = ["/admin*", "/keys", "*/secrets", "/a%20b/*"] }'),
  "no-refund": constrained('denied_parameters = { path = ["POST /orders/{id}/refund"] }'),
  orders: constrained('allowed_parameters = { path = ["/orders/*", "*/labels", "/a%2Fb/*"], "*" = [] }'),
  "one-host": constrained('allowed_parameters = { host = ["api.github.com"], method = [], path = [] }'),
  dynamic: path("broker/use/app", "update"),
  approver: path("broker/approvals/*", "list", "read", "update"),
  parent: path("auth/token/create", "update"),
  admin: path("broker/services/*", "create", "update", "read", "delete") + path("secret/data/github", "read"),
  team: path("broker/services/team", "create", "update") + path("secret/data/team", "read"),
  writer: path("broker/services/*", "create", "update", "read", "delete"),
};

export interface Stage {
  readonly core: TestCore;
  readonly server: AccountServer;
  /** Of the proxy. */
  readonly proxy: string;
  /** Of a program that may use `github`. */
  readonly program: string;
  token(policy: string, more?: object): Promise<string>;
  /** The token of a person. */
  logIn(name: string, policy: string): Promise<string>;
  fetch(more?: Partial<Asked>): Promise<TestResponse>;
}

export interface Asked {
  readonly core: TestCore;
  readonly token: string;
  readonly address: string;
  readonly service: string;
  readonly host: string;
  readonly method: string;
  readonly path: string;
  readonly has_override: boolean;
  readonly combined_with: readonly string[];
}

export async function aBroker(options: Pick<CoreOptions, "audit" | "namespaces"> = {}): Promise<Stage> {
  const server = new AccountServer();
  const accounts = accountsEngine({ connect: () => server });
  const engines: readonly AnyEngine[] = [brokerEngine, kvEngine, userpassEngine, accounts];
  const { core } = await leasingCore({
    ...options,
    engines,
    mounts: [
      { path: "broker/", type: "broker" },
      { path: "identity/", type: "identity" },
      { path: "auth/userpass/", type: "userpass" },
      { path: "secret/", type: "kv", options: { version: "2" } },
      { path: "app/", type: "accounts", config: { defaultTtlSeconds: 1000, maxTtlSeconds: 3600 } },
    ],
    policyTexts: POLICIES,
  });
  await done(core.post("secret/data/github", { data: { token: KEY } }));
  await done(core.post("broker/services/github", { template: "github", source: "secret/data/github" }));
  const token = async (policy: string, more: object = {}): Promise<string> => {
    const asked = { policies: policy.split("+"), no_default_policy: true, ...more };
    return (await done(core.post("auth/token/create", asked))).auth.client_token;
  };
  const [proxy, program] = [await token("proxy"), await token("program")];
  const usual = { token: program, address: "127.0.0.1", service: "github", host: "api.github.com" };
  return {
    core,
    server,
    proxy,
    program,
    token,
    async logIn(name, policy) {
      const user = {
        password: "long-enough",
        token_policies: policy.split("+"),
        token_no_default_policy: true,
      };
      await done(core.post(`auth/userpass/users/${name}`, user));
      const login = core.post(`auth/userpass/login/${name}`, { password: user.password }, null);
      return (await done(login)).auth.client_token;
    },
    fetch(more = {}) {
      const { service, core: at = core, ...body } = { ...usual, method: "GET", path: "/user", ...more };
      return at.post(`broker/proxy/fetch/${service}`, body, proxy);
    },
  };
}

export async function done(responding: Promise<TestResponse>): Promise<TestResponse> {
  const response = await responding;
  assert.ok(response.status < 300, `${response.status} ${response.errors}`);
  return response;
}
