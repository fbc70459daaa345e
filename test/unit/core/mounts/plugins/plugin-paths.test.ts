import assert from "node:assert/strict";
import { test } from "node:test";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { PluginRegistry } from "#core/mounts/plugins/plugin-registry.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { catalogueCore } from "./stage/catalogue-core.ts";

const aServer = () => catalogueCore([userpassEngine, kvEngine, cubbyholeEngine]);
const version = "v1.21.0+builtin.vault";

test("the catalog names what can be mounted, by type and in detail", async () => {
  const core = await aServer();
  const detail = { builtin: true, deprecation_status: "supported", version };
  assert.deepEqual((await core.get("sys/plugins/catalog")).data, {
    auth: ["userpass"],
    secret: ["kv"],
    detailed: [
      { ...detail, name: "userpass", type: "auth" },
      { ...detail, name: "kv", type: "secret" },
    ],
  });
  assert.deepEqual((await core.list("sys/plugins/catalog/auth")).data, { keys: ["userpass"] });
  assert.equal((await core.list("sys/plugins/catalog/database")).status, 404);
});

test("an auth method with two names is listed under both", async () => {
  const core = await catalogueCore([jwtEngine]);
  assert.deepEqual((await core.list("sys/plugins/catalog/auth")).data, { keys: ["jwt", "oidc"] });
});

test("a plugin is found with its type or without, and nowhere else", async () => {
  const core = await aServer();
  const found = await core.get("sys/plugins/catalog/secret/kv");
  const empty = { args: [], command: "", sha256: "" };
  assert.deepEqual(found.data, {
    ...empty,
    builtin: true,
    deprecation_status: "supported",
    name: "kv",
    version,
  });
  assert.deepEqual((await core.get("sys/plugins/catalog/kv")).data, found.data);
  assert.equal((await core.get("sys/plugins/catalog/auth/kv")).status, 404);
  const wrong = await core.get("sys/plugins/catalog/engine/kv");
  assert.deepEqual([wrong.status, wrong.errors], [400, ['"engine" is not a supported plugin type']]);
});

test("without a plugin directory none can be added, and none is there to be removed", async () => {
  const core = await aServer();
  const rejected = await core.post("sys/plugins/catalog/secret/mine", {
    sha256: "ab".repeat(32),
    command: "mine",
  });
  assert.equal(rejected.status, 400);
  assert.deepEqual(rejected.errors, ["could not set plugin, plugin directory is not configured"]);
  assert.equal((await core.delete("sys/plugins/catalog/secret/mine")).status, 204);
});

test("a restored copy on hold does not start a plugin for a new mount", async () => {
  const plugin = { type: "secret", name: "ledger", version: "" } as const;
  const registry = new PluginRegistry({
    cache: { read: () => ({ value: plugin }) } as unknown as StateCache,
    programs: { isEnabled: true, check: () => assert.fail("the plugin was started") },
    copyReason: () => "on hold",
  });
  await assert.rejects(registry.forNewMount({} as Transaction, plugin), /on hold/);
});
