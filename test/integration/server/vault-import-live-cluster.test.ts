// Imports into a cluster that has mounts, policies and identities of its own.
import assert from "node:assert/strict";
import { test } from "node:test";
import { anExternalGroup } from "#test/in-process-import.ts";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const MERGE = { allow_merge: true };
const rule = (path: string, more = "") => `path "${path}" { capabilities = ["update"]\n${more} }`;

test("an import into a cluster that is in use", async (t) => {
  await using server = await UnsealedServer.start({ tls: false });
  const create = async (path: string, body = {}) => {
    const response = await server.root.put(`/v1/${path}`, body);
    assert.ok(response.status < 300, response.text);
    return response;
  };
  const accessorOf = async (path: string) => (await server.root.get(`/v1/sys/auth/${path}`)).data.accessor;
  const planWith = async (records: Record<string, object>) => {
    const vault = await OldVault.open();
    for (const [key, record] of Object.entries(records)) vault.put(key, record);
    return await planEntries(server, vault.entries, MERGE);
  };
  const obstaclesWith = async (records: Record<string, object>) =>
    ((await planWith(records)).obstacles as string[]).map((one) => one.split(":")[0]);
  await create("sys/mounts/live-db", { type: "database" });
  await create("sys/mounts/live-pki", { type: "pki" });
  await create("sys/policies/acl/live", { policy: 'path "live-db/*" { capabilities = ["deny"] }' });
  await create("identity/group", { name: "Live-Admins" });
  const { id } = (await create("identity/entity", { name: "live-deploy", policies: ["live"] })).data;
  const alias = { name: "Deploy", canonical_id: id, mount_accessor: await accessorOf("token") };
  await create("identity/entity-alias", alias);

  await t.test("warns about the hold and about shared access", async () => {
    const warnings = ((await planWith({})).warnings as string[]).filter((one) => one.includes("live-"));
    assert.deepEqual(
      warnings.map((one) => one.match(/on hold|root tokens and/) + one.slice(one.lastIndexOf(":"))),
      ["on hold: live-db/", "root tokens and: live-db/, live-pki/"],
    );
  });

  await t.test("stops at a rule that names its group or entity, but not at one for all", async () => {
    const paths = ["group/name/live-admins", "entity/name/live-*", "group/name/*", "group/name/other"];
    const policies = paths.map((path, at) => [`sys/policy/p${at}`, { Raw: rule(`identity/${path}`) }]);
    assert.deepEqual(await obstaclesWith(Object.fromEntries(policies)), [
      "the policy p0 would grant access to this cluster's own group live-admins",
      "the policy p1 would grant access to this cluster's own entity live-deploy",
    ]);
  });

  await t.test("stops at a template that can name its mounts", async () => {
    const Raw = rule("{{identity.entity.metadata.team}}/*");
    assert.match(String(await obstaclesWith({ "sys/policy/teams": { Raw } })), /own mount live-db\//);
  });

  await t.test("stops at a rule that allows its policy as a parameter value", async () => {
    const Raw = rule("auth/people/users/*", 'allowed_parameters = { token_policies = [["web", "live"]] }');
    assert.deepEqual(await obstaclesWith({ "sys/policy/helpdesk": { Raw } }), [
      "the policy helpdesk would grant access to this cluster's own policy live",
    ]);
  });

  await t.test("stops at a token role that allows its alias", async () => {
    const obstacles = await obstaclesWith({
      "sys/token/roles/ci": { allowed_entity_aliases: ["dep*"] },
      "sys/token/roles/other": { allowed_entity_aliases: ["build"] },
    });
    assert.deepEqual(String(obstacles).match(/token role \w+ matches the alias \w+/g), [
      "token role ci matches the alias deploy",
    ]);
  });

  await t.test("imports the password policies that the mounts of -only name", async () => {
    const vault = await OldVault.open();
    const connection = { connection_uri: "http://127.0.0.1:1", username: "u", password: "p" };
    vault.mount("core/mounts", "rabbitmq", {
      "config/connection": { ...connection, password_policy: "long" },
    });
    const policy = 'length = 30\nrule "charset" { charset = "abcdefgh" }';
    for (const name of ["long", "unused"]) vault.put(`sys/password_policy/${name}`, { policy });
    await bringEntries(server, vault.entries, { only: ["rabbitmq/"] });
    assert.deepEqual((await server.root.get("/v1/sys/policies/password?list=true")).data.keys, ["long"]);
  });

  await t.test("moves a restricted group's alias only to a group with the same policy", async () => {
    const vault = await OldVault.open();
    vault.mount("core/auth", "radius", {}, "staff");
    await bringEntries(server, vault.entries, { only: ["auth/staff/"] });
    const accessor = await accessorOf("staff");
    const group = await create("identity/group", { name: "guests", type: "external", policies: ["live"] });
    await create("identity/group-alias", {
      name: "guests",
      canonical_id: group.data.id,
      mount_accessor: accessor,
    });
    vault.put("sys/policy/live", { Raw: (await server.root.get("/v1/sys/policies/acl/live")).data.policy });
    const { uuid } = vault
      .json("core/mounts")
      .entries.find(({ type }: { type: string }) => type === "identity");
    const obstaclesFor = async (policies: string[]) => {
      const [bucket] = Object.values(anExternalGroup("guests", accessor, { policies }));
      vault.putBytes(`logical/${uuid}/packer/group/buckets/guests`, bucket as Uint8Array);
      return String(
        (await planEntries(server, vault.entries, { ...MERGE, keep: ["auth/staff/"] })).obstacles,
      );
    };
    assert.match(await obstaclesFor([]), /^the group guests has the policy live, which may restrict it/);
    assert.equal(await obstaclesFor(["live"]), "");
  });
});

test("a first full import needs allow_merge only for access rules and clients", async (t) => {
  await using server = await UnsealedServer.start({ tls: false });
  const { entries } = await OldVault.open();
  const listedAfter = async (path: string, body: object) => {
    const response = await server.root.put(`/v1/${path}`, body);
    assert.ok(response.status < 300, response.text);
    const obstacles = String((await planEntries(server, entries)).obstacles);
    return obstacles.match(/own access rules or clients \((.*?)\).*-allow-merge/)?.[1]?.split(", ") ?? [];
  };

  await t.test("not for a secrets engine, a namespace or a root token", async () => {
    assert.deepEqual(await listedAfter("sys/mounts/live", { type: "kv" }), []);
    assert.deepEqual(await listedAfter("sys/namespaces/team", {}), []);
    assert.deepEqual(await listedAfter("auth/token/create", { policies: ["root"] }), []);
  });

  const policy = rule("live/*");
  for (const [path, body, expected] of [
    ["auth/token/create", { policies: ["missing"] }, "tokens other than root tokens"],
    ["sys/auth/live", { type: "userpass" }, "auth/live/"],
    ["sys/policies/acl/default", { policy }, "policy default"],
    ["team/sys/policies/acl/live", { policy }, "policy live in team/"],
    ["auth/token/roles/live", {}, "token role live"],
    ["identity/entity", { name: "live" }, "entities"],
    ["identity/group", { name: "live" }, "groups"],
    ["identity/oidc/client/live", {}, "OIDC clients"],
    ["identity/oidc/role/live", { key: "default" }, "identity token roles"],
  ] as const)
    await t.test(`for ${expected}`, async () => {
      assert.ok((await listedAfter(path, body)).includes(expected));
    });

  await t.test("and lists the token TTLs that it replaces", async () => {
    (await server.root.put("/v1/sys/auth/token/tune", { max_lease_ttl: "2h" })).expect(204);
    const { overwritten } = await bringEntries(server, entries, MERGE);
    assert.ok(String(overwritten).includes("the tuning of auth/token/"));
  });
});

test("a full import revokes only the earlier batch tokens of a new cluster", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const create = async () => {
    const response = await server.root.put("/v1/auth/token/create", { type: "batch", policies: ["ci"] });
    return server.as((response.expect(200).json as { auth: { client_token: string } }).auth.client_token);
  };
  const earlier = await create();
  const createdAt = (await earlier.get("/v1/auth/token/lookup-self")).expect(200).data.creation_time;
  await until("the server's next second", async () => {
    const { data } = await (await create()).get("/v1/auth/token/lookup-self");
    return data.creation_time > createdAt;
  });
  await bringEntries(server, (await OldVault.open()).entries);
  (await earlier.get("/v1/auth/token/lookup-self")).expect(403);
  (await (await create()).get("/v1/auth/token/lookup-self")).expect(200);
});
