import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { LocalServer } from "#apps/local/local-server.ts";
import { localSettings, readLine } from "#apps/local/local-settings.ts";
import { initialize } from "#apps/local/root-token.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

/** A node whose process prints its arguments and exits. */
async function aNode(t: TestContext, port: number) {
  const data = mkdtempDisposableSync(join(tmpdir(), "coffer-local-"));
  t.after(() => data.remove());
  const settings = localSettings({ data: data.path, nodes: 1, port });
  const node = settings.nodes[0] ?? assert.fail();
  mkdirSync(settings.directory);
  writeFileSync(node.logPath, "Error starting the server: an earlier run\n");
  const server = LocalServer.start(node, { launcher: "echo" });
  await server.ended;
  return { settings, server };
}

test("an error of an earlier run is not the cause of an exit", async (t) => {
  const { server } = await aNode(t, 1);
  assert.match(server.exitCause(), /^server -config=/);
});

test("an initialization that takes a minute still stores the keys", async (t) => {
  await using vault = await FakeVault.start(() => {
    t.mock.timers.tick(60_000);
    return { json: { recovery_keys: ["key"], root_token: "token" } };
  });
  const { settings, server } = await aNode(t, Number(new URL(vault.address).port));
  t.mock.timers.enable({ apis: ["setTimeout"] });
  await initialize(settings, server.setupClient);
  assert.equal(readLine(settings.recoveryKeyPath), "key");
});
