import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

test("unloading the snapshot during a mount recovery is not an internal error", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const mount = "/v1/sys/mounts/large";
  const load = "/v1/sys/storage/raft/snapshot-load";
  (await root.put(mount, { type: "kv" })).expect(204);
  for (let index = 0; index < 100; index++)
    (await root.put(`/v1/large/${index}`, { value: "x".repeat(200_000) })).expect(204);
  const { bytes: body } = (await root.get("/v1/sys/storage/raft/snapshot")).expect(200);
  (await root.send({ method: "DELETE", path: mount })).expect(204);
  const id = (await root.send({ method: "POST", path: load, body })).expect(200).data.snapshot_id;
  (await root.get(`/v1/large/0?read_snapshot_id=${id}`)).expect(200);

  const recovery = root.put(`${mount}?recover_snapshot_id=${id}`, {});
  await setTimeout(30);
  (await root.send({ method: "DELETE", path: `${load}/${id}` })).expect(204);
  const { status } = await recovery;
  // A fast recovery may finish first.
  assert.ok(status === 400 || status === 204, String(status));
});
