// Access grants and broker services follow one rule: they allow only what their giver may do now.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { revokePath } from "#core/state/revoked-paths.ts";
import { tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { Delegator } from "#sdk/logical/delegator.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCompany, type Company, commit, done, SECRET } from "./stage/delegating-company.ts";

type Step = (company: Company, delegator: string) => Promise<unknown>;

const revoke: Step = ({ core }, token) => done(core.post("auth/token/revoke", { token }));
const expire: Step = async ({ core }) => core.clock.advanceSeconds(2 * 3600);
const disable =
  (path: string): Step =>
  ({ core }) => {
    const mount = core.thread.mounts.at("root", path) ?? assert.fail(path);
    return commit(core, (transaction) => core.thread.removal.begin(transaction, "root", mount));
  };
const post =
  (path: string, body: Record<string, unknown>): Step =>
  ({ core }) =>
    done(core.post(path, body));
const remove =
  (path: string): Step =>
  ({ core }) =>
    done(core.delete(path));
const aliasOf = async ({ core, entityOf }: Company, token: string) =>
  `identity/entity-alias/id/${(await core.get(`identity/entity/id/${await entityOf(token)}`)).data.aliases[0].id}`;
const USER = "auth/staff/users/mona";
const ROLE = "auth/apps/role/ci";

interface Source {
  delegator(company: Company): Promise<string>;
  readonly stops: Readonly<Record<string, Step>>;
  readonly survives?: Readonly<Record<string, Step>>;
}

const SOURCES: Readonly<Record<string, Source>> = {
  user: {
    delegator: (company) => company.user("mona", "gives,finance"),
    stops: {
      "the policy is removed": post(USER, { token_policies: "gives" }),
      "a deny policy is added": post(USER, { token_policies: "gives,finance,barred" }),
      "the user is deleted": remove(USER),
      "the user is deleted and created again": async (company, delegator) => {
        await remove("auth/staff/users/MONA")(company, delegator);
        await company.user("mona", "gives,finance");
      },
      "the user's logins are revoked by prefix": ({ core }) =>
        commit(core, (transaction) => revokePath(transaction, "root", "auth/staff/login/Mona/")),
      "the entity alias is deleted": async (company, delegator) =>
        done(company.core.delete(await aliasOf(company, delegator))),
      "the entity alias is renamed": async (company, delegator) =>
        done(company.core.post(await aliasOf(company, delegator), { name: "ramona" })),
      "the auth method is disabled": disable("auth/staff/"),
      "the policy is edited": ({ setPolicy }) => setPolicy("finance", ""),
      "the entity is disabled": ({ core, entityOf }, delegator) =>
        entityOf(delegator).then((id) => core.post(`identity/entity/id/${id}`, { disabled: true })),
      "the entity is deleted": async ({ core, entityOf }, delegator) =>
        core.delete(`identity/entity/id/${await entityOf(delegator)}`),
    },
    survives: {
      "the token is revoked": revoke,
      "the token expires": expire,
      "another user is deleted": remove("auth/staff/users/mon"),
      "the entity is merged": async ({ core, entityOf }, delegator) => {
        const { id } = (await core.post("identity/entity", { name: "other" })).data;
        await done(
          core.post("identity/entity/merge", {
            to_entity_id: id,
            from_entity_ids: await entityOf(delegator),
          }),
        );
      },
    },
  },
  "user with a batch token": {
    delegator: (company) => company.user("mona", "gives,finance", { token_type: "batch" }),
    stops: { "the user is deleted": remove(USER) },
    survives: { "the token expires": expire },
  },
  group: {
    async delegator({ core, user, entityOf }) {
      const token = await user("mona", "gives");
      await core.post("identity/group/name/money", {
        policies: "finance",
        member_entity_ids: await entityOf(token),
      });
      return token;
    },
    stops: {
      "the member is removed": post("identity/group/name/money", { member_entity_ids: [] }),
      "the group is deleted": remove("identity/group/name/money"),
      "the user is deleted": remove(USER),
    },
    survives: { "the token expires": expire },
  },
  role: {
    delegator: (company) => company.role("service"),
    stops: {
      "the policy is removed": post(ROLE, { token_policies: "gives" }),
      "the role is deleted": remove(ROLE),
      "the role is deleted and created again": async (company, delegator) => {
        await remove(ROLE)(company, delegator);
        await company.role("service");
      },
      "the policy is removed after the logout": async (company, delegator) => {
        await revoke(company, delegator);
        await post(ROLE, { token_policies: "gives" })(company, delegator);
      },
    },
    survives: {
      "the token is revoked": revoke,
      "the token expires": expire,
    },
  },
  "role with a batch token": {
    delegator: (company) => company.role("batch"),
    stops: {
      "the policy is removed": post(ROLE, { token_policies: "gives" }),
      "the auth method is disabled": disable("auth/apps/"),
    },
    survives: { "the token expires": expire },
  },
  "narrowed child token": {
    delegator: async ({ user, child }) =>
      child({ policies: ["gives", "finance"] }, await user("mona", "gives,finance,writer")),
    stops: {
      "the token is revoked": revoke,
      "the policy is removed": post(USER, { token_policies: "gives" }),
    },
  },
  "root token": {
    delegator: ({ child }) => child({ policies: ["root"] }),
    stops: { "the token is revoked": revoke },
  },
};

for (const kind of ["grant", "service"] as const) {
  for (const [source, { delegator, stops, survives = {} }] of Object.entries(SOURCES)) {
    describe(`a ${kind} whose giver has the permission from a ${source}`, () => {
      const worksAfter = async (step: Step): Promise<boolean> => {
        const company = await aCompany();
        const token = await delegator(company);
        const works = await company[kind](token);
        assert.equal(await works(), true);
        await step(company, token);
        return await works();
      };
      for (const [what, step] of Object.entries(stops))
        test(`stops when ${what}`, async () => assert.equal(await worksAfter(step), false));
      for (const [what, step] of Object.entries(survives))
        test(`continues when ${what}`, async () => assert.equal(await worksAfter(step), true));
    });
  }

  test(`a deny rule of the recipient overrides a ${kind}`, async () => {
    const company = await aCompany();
    const works = await company[kind](company.core.rootToken);
    await done(
      company.core.post(`identity/entity/id/${await company.entityOf(company.dora)}`, { policies: "barred" }),
    );
    assert.equal(await works(), false);
  });
}

test("a giver's deny rule applies below a wildcard, even if they may write policies or their token is gone", async () => {
  const company = await aCompany();
  const { core, dora, ask, decide, entityOf } = company;
  const token = await company.role("service", "gives,no-payroll");
  await core.post(`identity/entity/id/${await entityOf(token)}`, { policies: "writer" });
  await core.post("secret/finance/plan", { key: "k" });
  await done(decide(token, await ask({ paths: "secret/finance/*" })));
  await revoke(company, token);
  const statuses = [await core.get("secret/finance/plan", dora), await core.get(SECRET, dora)];
  assert.deepEqual(
    statuses.map(({ status }) => status),
    [200, 403],
  );
});

test("a service that depends on its author's token is written with a warning", async () => {
  const { core, role, writeService } = await aCompany();
  assert.match((await writeService(core.rootToken)).warnings.join(), /when your token expires/);
  assert.equal((await writeService(await role("service"))).status, 204);
});

test("granted access cannot become the source of a service", async () => {
  const { core, user, ask, decide, writeService } = await aCompany();
  const paul = await user("paul", "gives");
  await done(decide(core.rootToken, await ask({}, paul)));
  assert.equal((await core.get(SECRET, paul)).status, 200);
  assert.equal((await writeService(paul)).status, 403);
});

function rewriteDelegators(
  core: Company["core"],
  transaction: Transaction,
  earlier: (one: Delegator) => Delegator,
): void {
  const service = jsonRecord<{ author: Delegator }>("broker-service", 1);
  for (const key of core.store.allKeys("settings/").filter((one) => one.endsWith("/service/pay"))) {
    const stored = transaction.read(service, key) ?? assert.fail(key);
    transaction.write(service, key, { ...stored, author: earlier(stored.author) });
  }
  const entity = jsonRecord<{ grants?: { by: Delegator }[] }>("identity-entity", 1);
  for (const key of core.store.allKeys("identity/root/entity/")) {
    const { grants = [], ...rest } = transaction.read(entity, key) ?? assert.fail(key);
    transaction.write(entity, key, {
      ...rest,
      grants: grants.map((one) => ({ ...one, by: earlier(one.by) })),
    });
  }
}

describe("records of version 0.2.0", () => {
  const earlier = (delegator: Delegator): Delegator => {
    const { followsRole: _, ...login } = delegator.login ?? assert.fail();
    return { ...delegator, login };
  };

  for (const kind of ["grant", "service"] as const)
    for (const isUser of [false, true])
      test(`a ${kind} of a ${isUser ? "user outlives" : "role ends with"} its token`, async () => {
        const company = await aCompany();
        const token = await (isUser ? company.user("mona", "gives,finance") : company.role("service"));
        const works = await company[kind](token);
        await commit(company.core, (transaction) => rewriteDelegators(company.core, transaction, earlier));
        assert.equal(await works(), true);
        await revoke(company, token);
        assert.equal(await works(), isUser);
      });
});

describe("records of version 0.1.0", () => {
  /** Removes what that version did not store from givers and tokens. */
  const downgrade = ({ core }: Company) =>
    commit(core, (transaction) => {
      const earlier = ({ token: _token, login: _login, createdAtMs: _at, ...delegator }: Delegator) =>
        delegator;
      for (const key of core.store.allKeys("token/")) {
        const { revocationStamp: _, ...entry } = transaction.read(tokenRecord, key) ?? assert.fail(key);
        transaction.write(tokenRecord, key, entry);
      }
      rewriteDelegators(core, transaction, earlier);
    });

  for (const kind of ["grant", "service"] as const) {
    for (const [loss, step] of [
      ["the user is deleted", remove(USER)],
      ["the auth method is disabled", disable("auth/staff/")],
    ] as const)
      test(`a ${kind} from the entity's policy stops when ${loss}`, async () => {
        const company = await aCompany();
        const delegator = await company.user("mona", "gives");
        await post(`identity/entity/id/${await company.entityOf(delegator)}`, { policies: "finance" })(
          company,
          delegator,
        );
        const works = await company[kind](delegator);
        await downgrade(company);
        await revoke(company, delegator);
        assert.equal(await works(), true);
        await step(company, delegator);
        assert.equal(await works(), false);
      });

    test(`a ${kind} works while the AppRole has the policy`, async () => {
      const company = await aCompany();
      const token = await company.role("service");
      const works = await company[kind](token);
      await downgrade(company);
      await revoke(company, token);
      assert.equal(await works(), true);
      await done(company.core.post(ROLE, { token_policies: "gives" }));
      assert.equal(await works(), false);
    });

    test(`a ${kind} works while the user has the policy`, async () => {
      const company = await aCompany();
      const token = await company.user("mona", "gives,finance");
      const works = await company[kind](token);
      await downgrade(company);
      await revoke(company, token);
      assert.equal(await works(), true);
      await done(company.core.delete(USER));
      assert.equal(await works(), false);
    });
  }

  test("a service of a root token works until that token is revoked", async () => {
    const company = await aCompany();
    const token = await company.child({ policies: ["root"] });
    const works = await company.service(token);
    await downgrade(company);
    assert.equal(await works(), true);
    await revoke(company, token);
    assert.equal(await works(), false);
  });
});

describe("an old token cannot delegate", () => {
  for (const [name, path, login] of [
    ["user", USER, (company: Company) => company.user("mona", "gives,finance")],
    ["role", ROLE, (company: Company) => company.role("service")],
    ["role, with a batch token", ROLE, (company: Company) => company.role("batch")],
  ] as const) {
    test(`for a deleted ${name}, even after the name is reused`, async () => {
      const company = await aCompany();
      const delegator = await login(company);
      await done(company.core.delete(path));
      assert.equal((await company.decide(delegator, await company.ask())).status, 403);
      company.core.clock.advanceSeconds(2);
      const successor = await login(company);
      assert.equal((await company.writeService(delegator)).status, 403);
      assert.equal(await (await company.service(successor))(), true);
    });

    test(`a policy that was removed from its ${name}`, async () => {
      const company = await aCompany();
      const delegator = await login(company);
      await done(company.core.post(path, { token_policies: "gives" }));
      assert.equal((await company.decide(delegator, await company.ask())).status, 403);
      assert.equal((await company.writeService(delegator)).status, 403);
    });
  }
});

test("a delegation stops when the giver's token role is deleted", async () => {
  const company = await aCompany();
  const { core } = company;
  await done(core.post("auth/token/roles/ci", { allowed_policies: "gives,finance" }));
  const { auth } = await done(core.post("auth/token/create/ci", {}));
  const isAllowed = await company.grant(auth.client_token);
  await done(core.delete("auth/token/roles/ci"));
  assert.equal(await isAllowed(), false);
  await done(core.post("auth/token/roles/ci", { allowed_policies: "gives,finance" }));
  assert.equal(await isAllowed(), false);
});

test("a delegation by a token role's token stops with the token, although its entity has the policy", async () => {
  const company = await aCompany();
  const { core } = company;
  await done(core.post("auth/token/roles/ci", { allowed_policies: "gives", allowed_entity_aliases: "bot" }));
  const { auth } = await done(core.post("auth/token/create/ci", { entity_alias: "bot" }));
  await done(core.post(`identity/entity/id/${auth.entity_id}`, { policies: "finance" }));
  const isAllowed = await company.grant(auth.client_token);
  assert.equal(await isAllowed(), true);
  await revoke(company, auth.client_token);
  assert.equal(await isAllowed(), false);
});

for (const rule of [
  'path "sys/policies/acl/a*" { capabilities = ["update"] }',
  'path "sys/policies/acl/*" { capabilities = ["update"]\n allowed_parameters = { policy = ["fixed"] } }',
])
  test(`a restricted policy writer cannot grant what they cannot read: ${rule}`, async () => {
    const company = await aCompany();
    await company.setPolicy("writer", rule);
    const delegator = await company.user("mona", "gives,writer");
    assert.equal((await company.decide(delegator, await company.ask())).status, 403);
  });

test("a source that depends on the caller is rejected", async () => {
  const { core } = await aCompany();
  const service = { hosts: "pay.example.com", source: "identity/oidc/token/app" };
  assert.match((await core.post("broker/services/pay", service)).errors.join(), /cannot be sources/);
});

test("a distant descendant of a login depends on its user", async () => {
  const company = await aCompany();
  let child = await company.user("mona", "gives,finance");
  for (let depth = 0; depth < 40; depth++) child = await company.child({}, child);
  const works = await company.service(child);
  await done(company.core.post(USER, { token_policies: "gives" }));
  assert.equal(await works(), false);
});
