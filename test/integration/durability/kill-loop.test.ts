// One real node, so that no other member hides what its log or LevelDB has lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { readStoredRecords } from "#test/durability/stored-records.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { seedsToTry } from "#test/seeds.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const WRITERS = 8;

/** A large value has a record of its own, beside that of its key. */
const contentOf = (version: number) => ({ version, padding: "x".repeat(version % 5 === 0 ? 6000 : 20) });

async function assertWhole(root: HttpClient, [key, acknowledged]: [string, number]): Promise<void> {
  const metadata = (await root.get(`/v1/kv/metadata/${key}`)).expect(200, 404);
  const stored: number = metadata.status === 404 ? 0 : metadata.data.current_version;
  // The write that the kill interrupted may have been executed.
  assert.ok([0, 1].includes(stored - acknowledged), `${key} has ${stored} of ${acknowledged} versions`);
  for (let version = 1; version <= stored; version++) {
    const { data } = (await root.get(`/v1/kv/data/${key}?version=${version}`)).expect(200);
    assert.deepEqual(data.data, contentOf(version));
  }
}

test("kills among writers lose no acknowledged write, and leave none half applied", async () => {
  await using server = await UnsealedServer.start({ tls: false, requestThreads: 2 });
  const { root, process } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv-v2" })).expect(204);
  (await root.put("/v1/kv/config", { max_versions: 4096 })).expect(204);
  const acknowledged = new Map<string, number>();
  for (const seed of seedsToTry(10)) {
    let left = new SeededRandom(seed).between(1, 100);
    const writeUntilKilled = async (key: string): Promise<void> => {
      for (let version = 1; ; version++) {
        const response = await root.put(`/v1/kv/data/${key}`, { data: contentOf(version) }).catch(() => {});
        if (!response) return;
        acknowledged.set(key, response.expect(200).data.version);
        if (--left === 0) await process.end("SIGKILL");
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, (_, at) => writeUntilKilled(`${seed}-${at}`)));
    assert.ok(left <= 0, process.output);
    await server.restart("SIGKILL");
  }
  for (const written of acknowledged) await assertWhole(root, written);
  assert.equal(await process.end("SIGTERM"), 0);
  assert.deepEqual((await readStoredRecords(process.dataDirectory, server.unsealKey)).unopened, []);
});
