import assert from "node:assert/strict";
import { test } from "node:test";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { revokePath } from "#core/state/revoked-paths.ts";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { Delegations } from "#core/tokens/delegations.ts";
import { aCompany, type Company, commit, done } from "../identity/stage/delegating-company.ts";
import { principalOf, rewrite, transact } from "./stage/token-state.ts";

const POLICIES = ["gives", "finance"];
const ENDS: Readonly<Record<string, (company: Company, parent: string) => unknown>> = {
  "it expires": ({ core }) => core.clock.advanceSeconds(120),
  "its path is revoked": ({ core }) =>
    commit(core, (transaction) => revokePath(transaction, "root", "auth/token/create/")),
  "its parent is revoked": ({ core }, token) => done(core.post("auth/token/revoke", { token })),
};

for (const type of ["service", "batch"])
  for (const [what, end] of Object.entries(ENDS))
    test(`a ${type} token without a login delegates only until ${what}`, async () => {
      const company = await aCompany();
      // An orphan has another path, so the parent stays valid when that of its child is revoked.
      const parent = await company.orphan({ policies: POLICIES }, company.core.rootToken);
      const works = await company.service(await company.child({ type, ttl: "2m" }, parent));
      company.core.clock.advanceSeconds(60);
      assert.equal(await works(), true);
      await end(company, parent);
      assert.equal(await works(), false);
    });

test("a delegator inherits a login and a token role only from ancestors in its own namespace", () => {
  const token = { namespace: "team", parent: "p", entityId: "", type: "service" } as TokenEntry;
  const ancestor = { entityId: "", role: "ci", login: {} };
  for (const [parent, inherits] of [
    [{ ...ancestor, namespace: "team" }, true],
    [{ ...ancestor, namespace: "root" }, false],
    [undefined, false],
  ] as const) {
    const logins = { loginOf: (_transaction: unknown, origin: TokenEntry) => origin.login };
    const delegator = new Delegations({ logins, read: () => ({ peek: () => parent }) } as never).describe(
      token,
    );
    assert.deepEqual(["login" in delegator, "tokenRole" in delegator], [inherits, inherits]);
  }
});

const HOLDER = { namespace: "root", namespacePath: "", entityId: "" };

/** Delegates reading now. @returns a function that reports how much of it is still in force */
function delegate({ core }: Company, token: string, paths: string[], more: object = {}) {
  const { delegations } = core.thread.tokens;
  const by = delegations.delegatorOf(principalOf(core, token));
  return () => {
    core.thread.cache.refresh();
    return delegations.reachOf({ by, gives: { paths, capabilities: ["read"] }, ...more }, HOLDER);
  };
}

test("a delegation reaches only the paths that its delegator can read", async () => {
  const company = await aCompany();
  const token = await company.child({ policies: POLICIES });
  const scopes = [["secret/finance/a"], ["*"], ["secret/finance/a", "secret/hr"], ["secret/hr/*"]];
  assert.deepEqual(
    scopes.map((paths) => delegate(company, token, paths)()),
    ["all", "all", "part", "none"],
  );
});

test("a new token with the custom ID of a revoked one does not resume its delegations", async () => {
  const company = await aCompany();
  const create = () => company.child({ id: "custom", policies: POLICIES });
  const tokens = [await create(), await company.child({ type: "batch" }, "custom")];
  const reaches = tokens.map((token) => delegate(company, token, ["secret/finance/a"]));
  assert.deepEqual(
    reaches.map((reach) => reach()),
    ["all", "all"],
  );
  await done(company.core.post("auth/token/revoke", { token: "custom" }));
  await create();
  assert.deepEqual(
    reaches.map((reach) => reach()),
    ["none", "none"],
  );
});

for (const [what, change] of Object.entries({
  deleted: { isClosing: true },
  recreated: { id: "new" },
} as const))
  test(`delegations from and within a namespace end when it is ${what}`, async () => {
    const company = await aCompany();
    const { core } = company;
    const { auth } = await done(core.post("team/auth/token/create", { policies: POLICIES }));
    const paths = ["team/secret/finance/a"];
    const from = delegate(company, auth.client_token, paths);
    const within = delegate(company, core.rootToken, paths, { within: "team/", withinId: "team" });
    assert.deepEqual([from(), within()], ["all", "all"]);
    const team = { id: "team", uuid: "team", path: "team/", customMetadata: {}, ...change };
    await transact(core, (transaction) => transaction.write(namespaceRecord, namespaceKey("team/"), team));
    assert.deepEqual([from(), within()], ["none", "none"]);
  });

test("a token in a child namespace delegates only while its ancestor's user exists, unless orphaned", async () => {
  const company = await aCompany();
  const { core } = company;
  const create = async (path: string, body: object, parent: string): Promise<string> =>
    (await done(core.post(`team/auth/token/${path}`, { policies: POLICIES, ...body }, parent))).auth
      .client_token;
  await company.setPolicy("admin", 'path "team/*" { capabilities = ["create", "update", "sudo"] }');
  const login = await company.user("ann", "admin");
  const token = await create("create", {}, await create("create", {}, login));
  const reach = delegate(company, token, ["team/secret/finance/a"]);
  assert.equal(reach(), "all");
  await done(core.delete("auth/staff/users/ann"));
  assert.equal(reach(), "none");
  await rewrite(core, login, { revoking: "orphans" });
  assert.equal(reach(), "all");
});

test("a delegator in a child namespace without a token or entity delegates nothing", async () => {
  const company = await aCompany();
  // Older records name no token.
  const by = { name: "token", policies: POLICIES, entityId: "", namespace: "team", namespacePath: "team/" };
  assert.equal(delegate(company, company.core.rootToken, ["team/secret/finance/a"], { by })(), "none");
});

test("a token delegates nothing from the millisecond in which its parent expires", async () => {
  const company = await aCompany();
  const parent = await company.child({ policies: POLICIES, ttl: "1h" });
  const reach = delegate(company, await company.child({ ttl: "2h" }, parent), ["secret/finance/a"]);
  company.core.clock.advanceMs(3_599_999);
  assert.equal(reach(), "all");
  company.core.clock.advanceMs(1);
  assert.equal(reach(), "none");
});
