import assert from "node:assert/strict";
import { test } from "node:test";
import { LoginRecords } from "#core/model/login-records.ts";
import type { TokenEntry } from "#core/state/token-entry.ts";

test("a login whose groups were not recorded delegates only the policies of its user", () => {
  const users = {
    folder: "users",
    viewOf: () => undefined,
    policiesOf: () => ["own"],
    policiesOfLogin: () => ["own"],
  };
  const mounts = {
    byAccessor: () => ({ accessor: "a", uuid: "u", type: "ldap" }),
    engineOfMount: () => ({ grantedLogins: [users] }),
  };
  const logins = new LoginRecords(mounts as never, { policiesOfGroups: () => [] });
  const login = { mountAccessor: "a", internal: { username: "ann" } };
  const token = { login, policies: ["own", "of-group"] } as unknown as TokenEntry;
  const policiesAfter = (lastLogin: object | undefined) =>
    logins.loginOf({} as never, token, token, { aliases: [{ mountAccessor: "a", lastLogin }] } as never)
      ?.policies;
  assert.deepEqual([undefined, { groups: ["g"] }].map(policiesAfter), [["own"], ["own", "of-group"]]);
});
