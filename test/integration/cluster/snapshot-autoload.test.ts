import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { HttpClient } from "#test/http-client/http-client.ts";
import { startServer } from "#test/server-for-tests.ts";
import { until } from "#test/until.ts";

const AUTO = "sys/storage/raft/snapshot-auto";
const LOAD = "/v1/sys/storage/raft/snapshot-load";
const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-autoload-"));
const root = new HttpClient(server);
after(async () => {
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

test("autoload replaces its own snapshot, but not one that an operator loaded", async () => {
  const client = root.with({ token: server.rootToken });
  const write = async (path: string, body: object) =>
    (await client.put(`/v1/${path}`, body)).expect(200, 204);
  const loadedId = async () => (await client.get(`${LOAD}?list=true`)).expect(200).data.keys[0];
  const status = async () => (await client.get(`/v1/${AUTO}/status/local`)).expect(200).data;
  const settings = { interval: "1h", storage_type: "local", path_prefix: folder, local_max_space: 1e9 };
  const run = async () => {
    const before = (await client.get(`/v1/${AUTO}/status/local`)).json?.data?.last_snapshot_end ?? "";
    await write(`${AUTO}/config/local`, { ...settings, retain: 9, autoload_enabled: true });
    return await until("the run has finished", async () => {
      const now = await status();
      return now.last_snapshot_end !== before && now;
    });
  };
  const first = await run();
  const chosen = await write(`${AUTO}/snapshot-load/local`, { url: first.last_snapshot_url });
  assert.match((await run()).loading_error, /already loaded/);
  assert.equal(await loadedId(), chosen.data.snapshot_id);
  (await client.delete(`${LOAD}/${chosen.data.snapshot_id}`)).expect(204);
  const [older, newest] = [await run(), await run()];
  assert.notEqual(newest.loaded_snapshot_id, older.loaded_snapshot_id);
  assert.deepEqual([newest.loaded_snapshot_id, newest.loaded_snapshot_status], [await loadedId(), "ready"]);
  (await client.get(`/v1/sys/policies/acl/default?read_snapshot_id=${newest.loaded_snapshot_id}`)).expect(
    200,
  );
});
