// Plugins that served an old Vault or OpenBao go on with what it has stored.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const TEAM = "4cd7f628-358a-1a20-b248-4c8c518fec35";
const MOUNT = "dd29ffd9-5721-9b1e-26ad-e6d39d7553e8";

function register(vault: OldVault, type: "database" | "secret", directory: PluginDirectory): string {
  const { command, sha256, env } = directory.registration();
  const plugin = { name: "ledger", version: "", command, args: [], env };
  const stored = { ...plugin, sha256: Buffer.from(sha256, "hex").toString("base64") };
  vault.put(`core/plugin-catalog/${type}/ledger`, stored);
  return sha256;
}

function fillTeam(vault: OldVault, running_sha256: string): void {
  vault.put(`core/namespaces/${TEAM}`, { id: "pv8yQl", uuid: TEAM, path: "team/" });
  vault.put(`namespaces/${TEAM}/core/mounts/${MOUNT}`, {
    uuid: MOUNT,
    path: "books/",
    type: "ledger",
    accessor: "ledger_424df962",
    running_sha256,
    config: {},
  });
  vault.put(`namespaces/${TEAM}/logical/${MOUNT}/notes/a`, { text: "from before" });
}

test("an engine in a namespace of an OpenBao has its data", async () => {
  using directory = new PluginDirectory();
  const vault = await OldVault.open();
  fillTeam(vault, register(vault, "secret", directory));
  await using server = await UnsealedServer.start({ tls: false, config: directory.config });
  const { imported } = await bringEntries(server, vault.entries);
  assert.equal((imported as Record<string, number>)["plugin records"], 1);
  (await server.root.put("/v1/sys/leases/release")).expect(204);
  assert.deepEqual((await server.root.get("/v1/team/books/notes/a")).expect(200).json.data, {
    text: "from before",
  });
});

test("a database makes accounts by its registered plugin", async () => {
  using directory = new PluginDirectory("ledger-database-plugin.ts");
  writeFileSync(join(directory.ledger, "root"), "root-pw");
  const vault = await OldVault.open();
  register(vault, "database", directory);
  const config = {
    plugin_name: "ledger",
    plugin_version: "",
    allowed_roles: ["*"],
    connection_details: { username: "root", password: "root-pw", region: "north" },
  };
  const role = { db_name: "books", statements: {}, default_ttl: 3_600_000_000_000, max_ttl: 0 };
  vault.mount("core/mounts", "database", { "config/books": config, "role/reader": role }, "ledgers");
  await using server = await UnsealedServer.start({ tls: false, config: directory.config });
  const { left_behind: left } = await bringEntries(server, vault.entries);
  const ofLedgers = (left as { what: string }[]).filter(({ what }) => what.includes("ledgers/"));
  assert.deepEqual(ofLedgers, []);
  (await server.root.put("/v1/sys/leases/release")).expect(204);
  const { username } = (await server.root.get("/v1/ledgers/creds/reader")).expect(200).json.data;
  assert.deepEqual(directory.accounts.sort(), [username, "root"].sort());
});
