// A core with real policies, auth methods and a broker, in which others delegate a secret to dora.
import assert from "node:assert/strict";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { brokerEngine } from "#engines/broker/broker-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

export const SECRET = "secret/finance/payroll";
const rule = (path: string, ...capabilities: string[]): string =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }\n`;
const POLICIES = {
  default: "",
  finance: rule("secret/finance/*", "read"),
  gives: ["identity/access/request*", "broker/services/*", "auth/token/create*"]
    .map((path) => rule(path, "create", "update"))
    .join(""),
  uses: rule("broker/use/*", "update"),
  writer: rule("sys/policies/acl/*", "update"),
  barred: rule("secret/finance/*", "deny"),
  "no-payroll": rule(SECRET, "deny"),
};

export async function done(asking: Promise<TestResponse>): Promise<TestResponse> {
  const response = await asking;
  assert.ok(response.status < 300, response.errors.join());
  return response;
}

export function commit(core: TestCore, work: (transaction: Transaction) => unknown): Promise<unknown> {
  return core.node.turns.during(core.thread.transactor.run(work));
}

type CoreOptions = NonNullable<Parameters<typeof aCore>[0]>;

export type Company = Awaited<ReturnType<typeof aCompany>>;

/** @param more a further auth method */
export async function aCompany(more: Pick<CoreOptions, "engines" | "mounts" | "egress" | "namespaces"> = {}) {
  const core = await aCore({
    ...more,
    engines: [userpassEngine, approleEngine, kvEngine, brokerEngine, ...(more.engines ?? [])],
    mounts: [
      ...(more.mounts ?? []),
      { path: "identity/", type: "identity" },
      { path: "auth/staff/", type: "userpass" },
      { path: "auth/apps/", type: "approle" },
      { path: "secret/", type: "kv" },
      { path: "broker/", type: "broker" },
    ],
    policyTexts: POLICIES,
    namespaces: ["team/", "other/", ...(more.namespaces ?? [])],
  });
  await done(core.post(SECRET, { key: "a-credential-of-sufficient-length" }));
  const tokenOf = async (asking: Promise<TestResponse>): Promise<string> =>
    (await done(asking)).auth.client_token;
  const user = async (name: string, token_policies: string, more: object = {}) => {
    const password = "correct-horse";
    await done(core.post(`auth/staff/users/${name}`, { password, token_policies, token_ttl: "1h", ...more }));
    return tokenOf(core.post(`auth/staff/login/${name}`, { password }, null));
  };
  const dora = await user("dora", "uses", { token_ttl: "9h" });
  const ask = async (more: object = {}, token = dora): Promise<string> =>
    (await done(core.post("identity/access/own", { paths: SECRET, ...more }, token))).data.id;
  const decide = (token: string, id: string, decision = "grant") =>
    core.post(`identity/access/request/${id}`, { decision }, token);
  const writeService = (token: string) =>
    core.post("broker/services/pay", { hosts: "pay.example.com", source: SECRET }, token);
  const use = { token: dora, address: "127.0.0.1", host: "pay.example.com", method: "GET", path: "/" };
  const isAllowed = ({ status, errors }: TestResponse): boolean => {
    assert.ok(status === 200 || status === 403, errors.join());
    return status === 200;
  };
  return {
    core,
    dora,
    user,
    ask,
    decide,
    writeService,
    async role(token_type: string, token_policies = "gives,finance") {
      const open = { role_id: "id", bind_secret_id: false, secret_id_bound_cidrs: "0.0.0.0/0" };
      await done(core.post("auth/apps/role/ci", { ...open, token_type, token_policies, token_ttl: "1h" }));
      return tokenOf(core.post("auth/apps/login", { role_id: "id" }, null));
    },
    child: (body: object, parent?: string) => tokenOf(core.post("auth/token/create", { ...body }, parent)),
    orphan: (body: object, parent: string) =>
      tokenOf(core.post("auth/token/create-orphan", { ...body }, parent)),
    entityOf: async (token: string): Promise<string> =>
      (await core.post("auth/token/lookup", { token })).data.entity_id,
    setPolicy: (name: string, text: string) =>
      commit(core, (transaction) =>
        writePolicy(transaction, "root", { name, text, version: 2, casRequired: false, modifiedAtMs: 0 }),
      ),
    /** Both return whether dora can use the secret. */
    async grant(delegator: string) {
      await done(decide(delegator, await ask()));
      return async () => isAllowed(await core.get(SECRET, dora));
    },
    async service(delegator: string) {
      await done(writeService(delegator));
      return async () => isAllowed(await core.post("broker/proxy/fetch/pay", use));
    },
  };
}
