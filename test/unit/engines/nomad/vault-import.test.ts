// What a Vault keeps of Nomad comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { nomadEngine } from "#engines/nomad/nomad-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("access, terms and roles of a Vault work as before", async () => {
  const { core } = await imported(nomadEngine, {
    "config/access": {
      address: "http://127.0.0.1:1",
      token: "t2",
      max_token_name_length: 64,
      ca_cert: "",
      client_cert: "",
      client_key: "",
    },
    "config/lease": { ttl: 3_600_000_000_000, max_ttl: 7_200_000_000_000 },
    "role/a": { policies: ["p1", "p2"], type: "client", global: true },
  });
  assert.deepEqual((await core.get("old/role/a")).data, {
    policies: ["p1", "p2"],
    type: "client",
    global: true,
  });
  assert.deepEqual((await core.get("old/config/lease")).data, { ttl: 3600, max_ttl: 7200 });
});
