// What a Vault keeps of Consul comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { consulEngine } from "#engines/consul/consul-engine.ts";
import { imported, isRenewable } from "#test/imported-mount.ts";

test("access and roles of a Vault work as before, but for tokens of old kinds", async () => {
  const role = {
    policy: "",
    policies: ["p1", "p2"],
    consul_roles: ["r1"],
    service_identities: ["web:dc1"],
    node_identities: [],
    lease: 3_600_000_000_000,
    max_ttl: 7_200_000_000_000,
    token_type: "client",
    local: true,
    consul_namespace: "",
    partition: "",
  };
  const access = {
    address: "127.0.0.1:1",
    scheme: "http",
    token: "t1",
    ca_cert: "",
    client_cert: "",
    client_key: "",
  };
  const records = {
    "config/access": access,
    "policy/a": role,
    "policy/old": { ...role, token_type: "management" },
  };
  const { core, left } = await imported(consulEngine, records);
  const { data } = await core.get("old/roles/a");
  assert.deepEqual(
    [data.consul_policies, data.consul_roles, data.ttl, data.max_ttl],
    [["p1", "p2"], ["r1"], 3600, 7200],
  );
  assert.equal((await core.get("old/config/access")).data.address, "127.0.0.1:1");
  assert.deepEqual(left, ["the Consul role old"]);
});

test("a role with a malformed service identity is skipped", async () => {
  const identities = { all: "web", some: "web:dc1,dc2", none: "web:", joined: "web:dc1;db:dc2" };
  const records = Object.entries(identities).map(([name, one]) => [
    `policy/${name}`,
    { service_identities: [one] },
  ]);
  const { core } = await imported(consulEngine, Object.fromEntries(records));
  assert.deepEqual((await core.list("old/roles")).data.keys, ["all", "some"]);
});

test("an imported lease is renewed only while its role exists", async () => {
  const { mount } = await imported(consulEngine, { "policy/web": { policies: ["read"] } });
  for (const role of ["web", "deleted"])
    assert.equal(
      await isRenewable(consulEngine, mount, "token", { token: "a", version: "v", role }),
      role === "web",
    );
});

for (const scheme of ["http", "HTTP"])
  test(`scheme=https overrides ${scheme}:// in the address, as on the old server`, async () => {
    const access = { address: `${scheme}://127.0.0.1:1`, scheme: "https", token: "t1" };
    const { core } = await imported(consulEngine, { "config/access": access });
    assert.equal((await core.get("old/config/access")).data.scheme, "https");
  });
