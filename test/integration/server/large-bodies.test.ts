// A node that many large bodies reach at once: it stays within the memory of a usual container, and goes on serving others.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { manyPlaintexts, manyTexts, post, postWatched } from "#test/large-bodies/large-posts.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const MAX_MIB = 512;
const TOO_LARGE =
  /at most 1114112 bytes, because it is stored in one log entry, and max_entry_size is 1048576/;

describe("large bodies", () => {
  let server: UnsealedServer;
  before(async () => {
    server = await UnsealedServer.start({ tls: false });
    const { root } = server;
    (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
    (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
    (await root.put("/v1/transit/keys/k", {})).expect(200, 204);
    (await root.put("/v1/kv/small", { a: 1 })).expect(204);
  });
  after(() => server[Symbol.asyncDispose]());

  const postMany = (token: string, path: string, body: Buffer, count = 10) =>
    postWatched(
      server.process.pid,
      { address: server.process.address, token, path, body, count },
      { token: server.rootToken, path: "kv/small" },
    );

  test("a body too large to store is rejected unread, with the limit", async () => {
    const { responses, peakMiB, readMs } = await postMany(server.rootToken, "kv/large", manyTexts());
    assert.deepEqual([...new Set(responses.map(({ status }) => status))], [413]);
    for (const { text } of responses) assert.match(text, TOO_LARGE);
    assert.ok(peakMiB < MAX_MIB, `${peakMiB} MiB`);
    assert.ok(readMs.length > 0);
  });

  test("nobody's token makes the node read anything", async () => {
    const { responses, peakMiB } = await postMany("hvs.invented", "kv/large", manyTexts());
    assert.deepEqual([...new Set(responses.map(({ status }) => status))], [403]);
    assert.ok(peakMiB < MAX_MIB, `${peakMiB} MiB`);
  });

  test("large batches are served one after the other, and who must wait too long is told when to come again", async () => {
    const { responses, peakMiB } = await postMany(server.rootToken, "transit/encrypt/k", manyPlaintexts(), 4);
    const served = responses.filter(({ status }) => status === 200);
    assert.ok(served.length > 0);
    for (const { status, retryAfter } of responses) {
      assert.deepEqual([status, Number(retryAfter) >= 10], status === 200 ? [200, false] : [429, true]);
    }
    assert.ok(peakMiB < MAX_MIB, `${peakMiB} MiB`);
  });

  test("a value just below the limit is stored", async () => {
    const body = Buffer.from(`{"a":"${"x".repeat(1_040_000)}"}`);
    const { status } = await post({
      address: server.process.address,
      token: server.rootToken,
      path: "kv/most",
      body,
    });
    assert.equal(status, 204);
  });
});
