// A node that is killed again and again, before a minute is over, does not replay more each time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runCommand } from "#test/run-command.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const WRITES = 200;

/** The log's last entry, and up to where a start needs none of it. */
async function logOf(dataDirectory: string): Promise<{ last: number; checkpoint: number }> {
  const { stdout } = await runCommand(`operator raft log ${dataDirectory}`);
  const [, last, checkpoint] = /^log: entries \d+ to (\d+), .*checkpoint (\d+)/m.exec(stdout) ?? [];
  return { last: Number(last), checkpoint: Number(checkpoint) };
}

test("entries that a killed node replays soon become durable", async () => {
  await using server = await UnsealedServer.start();
  const { root, process } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  for (let at = 0; at < WRITES; at++) (await root.put(`/v1/kv/${at}`, { at })).expect(204);
  const before = await logOf(process.dataDirectory);
  assert.ok(before.checkpoint < before.last - WRITES, "it has much to replay");
  await server.restart("SIGKILL");
  await until("a checkpoint", async () => {
    const { checkpoint } = await logOf(process.dataDirectory);
    return checkpoint >= before.last || undefined;
  });
});
