// The access reports do not lose holders whose access is known.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const server = await UnsealedServer.start();
const { root } = server;
after(() => server[Symbol.asyncDispose]());

const put = async (path: string, data: object) => (await root.put(`/v1/${path}`, data)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).json.data;
const allowRead = (name: string, path: string) =>
  put(`sys/policies/acl/${name}`, { policy: `path "${path}" { capabilities = ["read"] }` });

test("an entity has the logins of all AppRoles whose role IDs differ only in case", async () => {
  await put("sys/auth/apps", { type: "approle" });
  const role = { token_no_default_policy: true };
  await put("auth/apps/role/twin-1", { ...role, role_id: "Twin", token_policies: "first" });
  await put("auth/apps/role/twin-2", { ...role, role_id: "twin", token_policies: "second" });
  const alias = { name: "twin", mount_accessor: (await read("sys/auth/apps")).accessor };
  const { canonical_id: id } = (await put("identity/entity-alias", alias)).json.data;
  const { logins } = await read(`sys/internal/ui/rules?entity_id=${id}`);
  assert.deepEqual(
    logins.map(({ policies }: { policies: string[] }) => policies),
    [["first"], ["second"]],
  );
});

test("users whose access is decided at login do not displace known holders", async () => {
  await put("sys/auth/ldap", { type: "ldap" });
  await allowRead("home", "home/{{identity.entity.name}}/*");
  await Promise.all(
    Array.from({ length: 10 }, async (_, part) => {
      for (let at = 0; at < 101; at++) await put(`auth/ldap/users/u${part}-${at}`, { policies: "home" });
    }),
  );
  await allowRead("homes", "home/*");
  await put("auth/token/roles/backup", { allowed_policies: "homes" });
  const { holders, decided_at_login, is_complete } = await read("sys/internal/ui/holders?path=home/ann/a");
  assert.deepEqual([holders[0]?.name, decided_at_login.length, is_complete], ["backup", 1000, false]);
});
