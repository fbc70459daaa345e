import assert from "node:assert/strict";
import { test } from "node:test";
import { revokePath } from "#core/state/revoked-paths.ts";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { Delegations } from "#core/tokens/delegations.ts";
import { aCompany, type Company, commit, done } from "../identity/stage/delegating-company.ts";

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
