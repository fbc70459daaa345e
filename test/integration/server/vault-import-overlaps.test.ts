// Requests that overlap with an import, or come too late for it.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { concatBytes } from "#lib/base/bytes.ts";
import { bringEntries, entriesOf, NEWEST, planEntries, withLength, writtenTo } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";

const ID = "0123456789abcdef";
const PLAN = `/v1/sys/import/${ID}`;

/** Begins an upload. @returns a function that completes it, and returns the response's body */
async function pausedUpload(server: UnsealedServer, keys = {}): Promise<() => Promise<string>> {
  const head = withLength({ shares: writtenTo(NEWEST).init.keys_base64, format: "entries", id: ID, ...keys });
  const data = concatBytes(...(await entriesOf(NEWEST)).map(encodeEntry));
  const responded = Promise.withResolvers<string>();
  const upload = request(
    `${server.process.address}/v1/sys/import`,
    { method: "POST", headers: { "X-Vault-Token": server.rootToken } },
    (response) => responded.resolve(text(response)),
  );
  upload.on("error", (error) => responded.resolve(String(error)));
  upload.write(head);
  await until("the import has begun", async () => (await server.root.get(PLAN)).status === 200);
  return () => {
    upload.end(data);
    return responded.promise;
  };
}

test("a plan cannot be deleted during its conversion", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const finish = await pausedUpload(server);
  assert.match((await server.root.delete(PLAN)).expect(400).text, /the plan is not complete/);
  await finish();
  (await server.root.put(PLAN, {})).expect(204);
});

test("deleting an applied plan fails", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await bringEntries(server, await entriesOf(NEWEST), { id: ID });
  assert.match((await server.root.delete(PLAN)).expect(400).text, /already applied/);
});

test("deleting a plan is idempotent", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await planEntries(server, await entriesOf(NEWEST), { id: ID });
  (await server.root.delete(PLAN)).expect(204);
  (await server.root.delete(PLAN)).expect(204);
});

test("reading the changes of a deleted plan leaves no files", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await planEntries(server, await entriesOf(NEWEST), { id: ID });
  (await server.root.delete(PLAN)).expect(204);
  (await server.root.get(`${PLAN}/changes`)).expect(400);
  assert.deepEqual(
    readdirSync(server.process.dataDirectory).filter((name) => name.includes(ID)),
    [],
  );
});

test("an import during the upload of -since leaves no plan that compares with older data", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const entries = await entriesOf(NEWEST);
  await bringEntries(server, entries);
  const finish = await pausedUpload(server, { since: true });
  await bringEntries(server, entries, { since: true });
  assert.match(await finish(), /another import has replaced this cluster's data/);
});

test("a release during the upload of -since leaves no plan", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await bringEntries(server, await entriesOf(NEWEST));
  const finish = await pausedUpload(server, { since: true });
  (await server.root.put("/v1/sys/leases/release")).expect(204);
  assert.match(await finish(), /sys\/leases\/release has deleted/);
});
