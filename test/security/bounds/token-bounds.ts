// Constraints on login tokens. Each auth method passes on its role's settings separately.
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import type { Bound, Bounded } from "#test/security/bound.ts";
import { coreWith, JWT_ROLE, jwtCore, OWN, signedJwt } from "./bounds-stage.ts";

type LogIn = (core: TestCore, name: string, from?: string) => Promise<TestResponse>;

const HOME = "10.1.0.1";
const AWAY = "192.0.2.1";

const usesOf = async (core: TestCore, token: string, ...froms: string[]): Promise<boolean> => {
  const responses: TestResponse[] = [];
  for (const from of froms)
    responses.push(await core.request({ method: "GET", path: "auth/token/lookup-self", token, from }));
  return responses.every(({ status }) => status === 200);
};

function boundsWith(logIn: LogIn): Bound[] {
  const tokenUsed =
    (...froms: string[]): Bound["outside"] =>
    async (core, name) =>
      usesOf(core, (await logIn(core, name, HOME)).auth.client_token, ...froms);
  const livesFor =
    (seconds: number): Bound["outside"] =>
    async (core, name) =>
      (await logIn(core, name)).auth.lease_duration >= seconds;
  return [
    {
      field: "token_bound_cidrs",
      bound: "10.0.0.0/8",
      outside: (core, name) => logIn(core, name, AWAY),
      inside: (core, name) => logIn(core, name, HOME),
    },
    {
      field: "token_num_uses",
      bound: 2,
      outside: tokenUsed(HOME, HOME, HOME),
      inside: tokenUsed(HOME, HOME),
    },
    { field: "token_max_ttl", bound: "10m", outside: livesFor(1200), inside: livesFor(500) },
    { field: "token_explicit_max_ttl", bound: "10m", outside: livesFor(1200), inside: livesFor(500) },
    {
      field: "token_no_default_policy",
      bound: true,
      outside: async (core, name) => (await logIn(core, name)).auth.token_policies.includes("default"),
      inside: logIn,
    },
    {
      field: "token_strictly_bind_ip",
      bound: true,
      beside: { token_bound_cidrs: "10.0.0.0/8" },
      outside: tokenUsed("10.1.0.2"),
      inside: tokenUsed(HOME),
    },
  ];
}

function login(type: string, request: Partial<TestRequest>, from = HOME): TestRequest {
  return { method: "POST", path: `auth/${type}/login`, token: null, from, ...request };
}

const authority = await TestAuthority.root();
const { der } = await authority.issue({ subject: "CN=web" });

/** Tokens that are made by a role. Its bounds of addresses are those of the token alone. */
const byRole = boundsWith((core, name, from = HOME) =>
  core.request({ method: "POST", path: `auth/token/create/${name}`, body: { policies: "app" }, from }),
).filter(({ field }) => !/_max_ttl|cidrs|strictly/.test(field) || field === "token_explicit_max_ttl");
const withPolicy =
  (policies: string): Bound["outside"] =>
  (core, name) =>
    core.post(`auth/token/create/${name}`, { policies });

export const TOKEN_BOUNDS: readonly Bounded[] = [
  {
    mount: "auth/token",
    record: (name) => `auth/token/roles/${name}`,
    core: () => aCore({ policies: { default: OWN, app: OWN, other: {} } }),
    bounds: [
      ...byRole,
      {
        field: "token_bound_cidrs",
        bound: "10.0.0.0/8",
        outside: async (core, name) => {
          const { client_token } = (await core.post(`auth/token/create/${name}`, { policies: "app" })).auth;
          return usesOf(core, client_token, AWAY);
        },
        inside: async (core, name) => {
          const { client_token } = (await core.post(`auth/token/create/${name}`, { policies: "app" })).auth;
          return usesOf(core, client_token, HOME);
        },
      },
      {
        field: "allowed_policies",
        bound: "app",
        outside: withPolicy("other"),
        inside: withPolicy("app"),
      },
      {
        field: "disallowed_policies",
        bound: "other",
        outside: withPolicy("other"),
        inside: withPolicy("app"),
      },
      {
        field: "disallowed_policies_glob",
        bound: "oth*",
        outside: withPolicy("other"),
        inside: withPolicy("app"),
      },
    ],
  },
  {
    mount: "auth/userpass",
    record: (name) => `auth/userpass/users/${name}`,
    core: () => coreWith("auth/userpass"),
    beside: { password: "pw", token_policies: "app" },
    bounds: boundsWith((core, name, from) =>
      core.request(
        login("userpass", { path: `auth/userpass/login/${name}`, body: { password: "pw" } }, from),
      ),
    ),
  },
  {
    mount: "auth/approle",
    record: (name) => `auth/approle/role/${name}`,
    core: () => coreWith("auth/approle"),
    beside: { token_policies: "app" },
    bounds: boundsWith(async (core, name, from) => {
      const role = `auth/approle/role/${name}`;
      const { role_id } = (await core.get(`${role}/role-id`)).data;
      const { secret_id } = (await core.post(`${role}/secret-id`)).data;
      return core.request(login("approle", { body: { role_id, secret_id } }, from));
    }),
  },
  {
    mount: "auth/jwt",
    record: (name) => `auth/jwt/role/${name}`,
    core: jwtCore,
    beside: { ...JWT_ROLE, token_policies: "app" },
    bounds: boundsWith(async (core, role, from) =>
      core.request(login("jwt", { body: { role, jwt: await signedJwt(core) } }, from)),
    ),
  },
  {
    mount: "auth/cert",
    record: (name) => `auth/cert/certs/${name}`,
    core: () => coreWith("auth/cert"),
    beside: { certificate: authority.own.pem, token_policies: "app" },
    bounds: boundsWith((core, name, from) =>
      core.request(login("cert", { body: { name }, certificates: [der] }, from)),
    ),
  },
];
