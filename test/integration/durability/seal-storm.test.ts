// Sealing zeroes the keys that running writers share, so a race would encrypt records with a key of zeros. Only
// real threads show that.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readStoredRecords } from "#test/durability/stored-records.ts";
import { seedCount } from "#test/seeds.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const SEALS = 50 * seedCount(10);
const WRITERS = 8;

test("seals under write load lose no write, and every stored record opens", async () => {
  await using server = await UnsealedServer.start({ tls: false, requestThreads: 2 });
  const { root, process } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  const contents = new Map<string, number>();
  let [seals, rejected, written] = [0, 0, Promise.withResolvers<void>()];
  const write = async (writer: number): Promise<void> => {
    for (let number = 1; seals < SEALS; number++) {
      const path = `/v1/kv/${writer}/${number % 50}`;
      const response = (await root.put(path, { number })).expect(204, 503);
      if (response.status === 204) {
        contents.set(path, number);
        written.resolve();
      } else {
        assert.match(String(response.errors), /^Vault is sealed$|^not executed: the node was sealed$/);
        rejected++;
      }
    }
  };
  const seal = async (): Promise<void> => {
    for (; seals < SEALS; seals++) {
      await server.seal();
      await server.unseal();
      written = Promise.withResolvers();
      await written.promise;
    }
  };
  await Promise.all([seal(), ...Array.from({ length: WRITERS }, (_, at) => write(at))]);
  assert.ok(rejected > 0);
  await server.restart();
  for (const [path, number] of contents) assert.equal((await root.get(path)).expect(200).data.number, number);
  await process.end("SIGTERM");
  assert.deepEqual((await readStoredRecords(process.dataDirectory, server.unsealKey)).unopened, []);
});
