import assert from "node:assert/strict";
import { test } from "node:test";
import { anEntity } from "#test/in-process-import.ts";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

test("an import keeps entity aliases on the token auth method", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  vault.changeMount("core/auth", "token/", { accessor: "auth_token_old" });
  const { uuid } = vault
    .json("core/mounts")
    .entries.find(({ type }: { type: string }) => type === "identity");
  const [bucket] = Object.values(anEntity("ci", "auth_token_old"));
  vault.putBytes(`logical/${uuid}/packer/buckets/ci`, bucket as Uint8Array);
  await bringEntries(server, vault.entries);
  const { data } = (await server.root.get("/v1/identity/entity/id/ci")).expect(200);
  assert.equal(data.aliases[0]?.mount_accessor, "auth_token_old");
});

test("an import stops if it would change a policy's expiration", async () => {
  await using server = await InProcessServer.start();
  const policy = 'path "kv/*" { capabilities = ["read"] }';
  (await server.root.put("/v1/sys/policies/acl/temporary", { policy, ttl: "1h" })).expect(204);
  const vault = await OldVault.open();
  vault.put("sys/policy/temporary", { Raw: policy });
  const { obstacles } = await planEntries(server, vault.entries);
  assert.match(String(obstacles), /policy temporary has a different expiration/);
});

test("a token role that -since changes keeps no earlier setting", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  vault.put("sys/token/roles/ci", { token_period: 60e9 });
  await bringEntries(server, vault.entries);
  vault.put("sys/token/roles/ci", { renewable: true });
  await bringEntries(server, vault.entries, { since: true });
  assert.equal((await server.root.get("/v1/auth/token/roles/ci")).expect(200).data.token_period, 0);
});

test("an import stops if it would allow slashes in a policy's templates", async () => {
  await using server = await InProcessServer.start();
  const policy = 'path "kv/{{identity.entity.name}}" { capabilities = ["read"] }';
  (await server.root.put("/v1/sys/policies/acl/own", { policy })).expect(204);
  const vault = await OldVault.open();
  vault.put("sys/policy/own", { Raw: policy });
  const { obstacles } = await planEntries(server, vault.entries);
  assert.match(String(obstacles), /policy own .* allow_slashes_in_identity_templates=true/);
});

test("an import does not split a list item that Vault reads as one name", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  vault.put("sys/token/roles/joined", { allowed_policies: ["admin,web"] });
  const role = { bound_service_account_names: ["web"], bound_service_account_namespaces: ["shop"] };
  const roles = { "role/joined": { ...role, token_policies: ["admin,web"] }, "role/plain": role };
  vault.mount("core/auth", "kubernetes", roles, "pods");
  vault.put("sys/token/roles/trailing", { allowed_policies: ["admin,"] });
  const plan = await bringEntries(server, vault.entries);
  (await server.root.get("/v1/auth/token/roles/trailing")).expect(404);
  assert.match(JSON.stringify(plan.left_behind), /token_policies has an item with a comma/);
  for (const path of ["token/roles", "pods/role"])
    (await server.root.get(`/v1/auth/${path}/joined`)).expect(404);
  (await server.root.get("/v1/auth/pods/role/plain")).expect(200);
});

test("-since lists the tuning of auth/token/ only if this cluster changed it", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  await bringEntries(server, vault.entries);
  const overwrittenBy = async (fields: object) => {
    vault.changeMount("core/auth", "token/", fields);
    return (await bringEntries(server, vault.entries, { since: true })).overwritten;
  };
  const lasting = (hours: number) => ({ config: { token_type: 3, max_lease_ttl: hours * 3.6e12 } });
  assert.equal(await overwrittenBy(lasting(5)), undefined);
  assert.equal(await overwrittenBy({ description: "one" }), undefined);
  assert.equal(await overwrittenBy({ ...lasting(4), description: "two" }), undefined);
  (await server.root.put("/v1/sys/auth/token/tune", { max_lease_ttl: "1h" })).expect(204);
  assert.deepEqual(await overwrittenBy(lasting(3)), ["the tuning of auth/token/"]);
});
