// Which side an import blames when the cluster stops waiting for the upload.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CliError } from "#apps/cli/cli-error.ts";
import { withKeepalives } from "#apps/cli/commands/import/import-source.ts";
import { SourceUpload } from "#apps/cli/commands/import/source-upload.ts";
import { ApiError } from "#lib/client/response.ts";
import { EntryReader } from "#vault-import/reader/snapshot-entries.ts";

const response: unknown = Object.assign(Object.create(ApiError.prototype), { status: 408 });
const TIMEOUT = new CliError("the request took too long to arrive", 2, response);

async function* stalling(): AsyncGenerator<Uint8Array> {
  yield new Uint8Array(1);
  await new Promise(() => {});
}

const anUpload = (): SourceUpload =>
  new SourceUpload({ format: "entries", totalBytes: undefined, storageType: "consul", data: stalling });

test("a timeout while waiting for the old storage names that storage", async () => {
  const upload = anUpload();
  const parts = upload.parts();
  await parts.next();
  void parts.next();
  await Promise.resolve();
  assert.match(String(upload.explain(TIMEOUT)), /timed out waiting for data from its consul storage/);
});

test("a timeout while sending keeps the cluster's error", async () => {
  const upload = anUpload();
  await upload.parts().next();
  assert.equal(upload.explain(TIMEOUT), TIMEOUT);
});

test("a slow storage backend keeps the upload open and loses no data", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const page = Promise.withResolvers<Uint8Array>();
  async function* throttled(): AsyncGenerator<Uint8Array> {
    yield await page.promise;
  }
  const parts = withKeepalives(throttled());
  const first = parts.next();
  t.mock.timers.tick(29_000);
  assert.equal(new EntryReader().take((await first).value)[0]?.key, "core/lock");
  page.resolve(Uint8Array.of(1));
  assert.deepEqual(await Array.fromAsync(parts), [Uint8Array.of(1)]);
});
