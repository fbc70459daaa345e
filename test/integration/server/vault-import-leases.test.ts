// Incremental imports after this cluster has revoked a token or disabled a mount that has leases.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const IN_AN_HOUR = new Date(Date.now() + 3_600_000).toISOString();

function addToken(vault: OldVault, id: string): void {
  const path = "auth/token/create";
  vault.put(`sys/token/id/h-${id}`, { id, accessor: `of-${id}`, policies: ["default"], path, ttl: 3.6e12 });
  vault.put(`sys/expire/id/${path}/h-${id}`, { expire_time: IN_AN_HOUR, auth: {} });
}

function addLease(vault: OldVault, name: string, token: string, namespaceFolder = ""): void {
  const internal = { secret_type: "creds", template_data: { Username: name }, deletion_ldif: "" };
  vault.put(`${namespaceFolder}sys/expire/id/directory/creds/app/${name}`, {
    lease_id: `directory/creds/app/${name}`,
    path: "directory/creds/app",
    client_token: token,
    secret: { renewable: true, internal_data: internal },
    issue_time: new Date().toISOString(),
    expire_time: IN_AN_HOUR,
  });
}

test("-since respects what this cluster has revoked", async (t) => {
  const vault = await OldVault.open();
  const directory = { url: "ldap://127.0.0.1:1", binddn: "cn=admin", bindpass: "first" };
  vault.mount("core/mounts", "openldap", { config: { LDAP: directory } }, "directory");
  for (const token of ["s.kept", "s.revoked"]) addToken(vault, token);
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  await bringEntries(server, vault.entries);

  await t.test("a new lease of a revoked token expires", async () => {
    (await root.put("/v1/auth/token/revoke", { token: "s.revoked" })).expect(204);
    for (const name of ["kept", "revoked"]) addLease(vault, name, `s.${name}`);
    await bringEntries(server, vault.entries, { since: true });
    const isLive = async (name: string): Promise<boolean> => {
      const lookup = await root.put("/v1/sys/leases/lookup", { lease_id: `directory/creds/app/${name}` });
      return lookup.status === 200 && lookup.data.ttl > 0;
    };
    assert.deepEqual([await isLive("kept"), await isLive("revoked")], [true, false]);
  });

  await t.test("so does one in a child namespace", async () => {
    const folder = "namespaces/team/";
    const mount = { path: "directory/", type: "openldap", uuid: "of-team", accessor: "ldap_team" };
    vault.put("core/namespaces/team", { id: "abc123", uuid: "team", path: "team/" });
    vault.put(`${folder}core/mounts/of-team`, mount);
    for (const name of ["kept", "revoked"]) addLease(vault, name, `s.${name}`, folder);
    const plan = await bringEntries(server, vault.entries, { since: true });
    const leases = (plan.left_behind as { what: string }[]).filter(({ what }) =>
      what.startsWith("the lease"),
    );
    assert.match(leases.map(({ what }) => what).join(), /^the lease [^,]*revoked.* in the namespace team\/$/);
  });

  await t.test("a disabled mount that waits for its leases is skipped", async () => {
    // The request waits for the leases, which are on hold.
    const disabling = root.send({ method: "DELETE", path: "/v1/sys/mounts/directory" });
    await until("the mount is closed", async () => (await root.get("/v1/directory/config")).status === 404);
    vault.put("logical/made-logical-openldap/config", { LDAP: { ...directory, bindpass: "second" } });
    const plan = await planEntries(server, vault.entries, { since: true });
    assert.deepEqual(plan.obstacles, []);
    assert.match(JSON.stringify(plan.left_behind), /directory\/ .{0,30}it was disabled in this cluster/);
    await root.put("/v1/sys/leases/revoke-force/directory", {});
    (await disabling).expect(204);
  });
});

test("-since does not restore a revoked LDAP check-out", async () => {
  const vault = await OldVault.open();
  const folder = "logical/made-logical-openldap/";
  const accounts = ["kept", "reborrowed", "revoked"];
  const checkOut = (account: string, id: string, issuedAtMs: number): void => {
    vault.put(`${folder}password/${account}`, `password-of-${id}`);
    vault.put(`${folder}checkout/${account}`, { is_available: false });
    const path = "directory/library/team/check-out";
    vault.put(`sys/expire/id/${path}/${id}`, {
      lease_id: `${path}/${id}`,
      path,
      client_token: "s.borrower",
      secret: { internal_data: { secret_type: "checkout-creds", service_account_name: account } },
      issue_time: new Date(issuedAtMs).toISOString(),
      expire_time: IN_AN_HOUR,
    });
  };
  const LDAP = { url: "ldap://127.0.0.1:1", binddn: "cn=admin", bindpass: "first" };
  const records = { config: { LDAP }, "library/team": { service_account_names: accounts } };
  vault.mount("core/mounts", "openldap", records, "directory");
  addToken(vault, "s.borrower");
  for (const account of accounts) checkOut(account, account, Date.now() - 60_000);
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  await bringEntries(server, vault.entries);
  for (const id of ["reborrowed", "revoked"])
    (await root.put(`/v1/sys/leases/revoke/directory/library/team/check-out/${id}`, {})).expect(204);
  checkOut("reborrowed", "later", Date.now());

  for (const ttl of [3.6e12, 7.2e12]) {
    vault.put(`${folder}library/team`, { service_account_names: accounts, ttl });
    await bringEntries(server, vault.entries, { since: true });
    const status = (await root.get("/v1/directory/library/team/status")).data;
    const available = accounts.filter((account) => status[account].available);
    const rows: { name: string; kind: string; next_change: string | null }[] = (
      await root.get("/v1/sys/internal/ui/credentials")
    ).data.credentials;
    const due = rows.filter((row) => row.kind === "lent" && row.next_change).map(({ name }) => name);
    assert.deepEqual({ available, due }, { available: ["revoked"], due: ["revoked"] });
  }
});
