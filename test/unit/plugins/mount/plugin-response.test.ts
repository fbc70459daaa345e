import assert from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { authGrant } from "#plugins/mount/plugin-response.ts";
import { decoder, encoder } from "#plugins/program/plugin-client.ts";
import { AuthSchema } from "#proto/plugin-backend_pb.js";

const LOGIN = { displayName: "ada", leaseOptions: { TTL: 600_000_000_000n }, alias: { name: "ada" } };

test("a stored login has numbers, as earlier releases wrote it, and the plugin gets it back whole", () => {
  const auth = create(AuthSchema, { ...LOGIN, numUses: 3n });
  const stored = authGrant("login", auth, 0).internal.auth as JsonObject;
  const { displayName, numUses, leaseOptions } = stored;
  assert.deepEqual(
    { displayName, numUses, TTL: (leaseOptions as JsonObject).TTL },
    { displayName: "ada", numUses: 3, TTL: 600_000_000_000 },
  );
  assert.deepEqual(decoder(AuthSchema)(encoder(AuthSchema)(stored)), auth);
});

test("a login that an earlier release stored has nothing where a message is missing", () => {
  const stored = { ...LOGIN, leaseOptions: { TTL: 600_000_000_000, issueTime: null }, groupAliases: [] };
  const sent = encoder(AuthSchema)(stored as unknown as typeof LOGIN);
  assert.deepEqual(decoder(AuthSchema)(sent), create(AuthSchema, LOGIN));
});
