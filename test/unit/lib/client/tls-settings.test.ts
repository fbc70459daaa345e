import assert from "node:assert/strict";
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { loadTlsSettings, tlsFiles } from "#lib/client/tls-settings.ts";
import { testFile } from "#test/fakes/fake-vault.ts";

test("roots come from the file, else the bytes, else every file of the directory", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "coffer-ca-"));
  t.after(() => rm(directory, { recursive: true }));
  await copyFile(testFile("test-ca.pem"), join(directory, "a.pem"));
  await copyFile(testFile("test-server.pem"), join(directory, "b.pem"));
  const caFile = testFile("test-ca.pem");
  const caBytes = await readFile(testFile("test-server.pem"));
  assert.equal((await loadTlsSettings({ caFile, caBytes, caDirectory: directory })).ca?.length, 1);
  assert.deepEqual((await loadTlsSettings({ caBytes, caDirectory: directory })).ca, trustAnchors(caBytes));
  assert.equal((await loadTlsSettings({ caDirectory: directory })).ca?.length, 2);
});

test("without a CA of our own the system's roots and Node's are trusted", async () => {
  const { ca, rejectUnauthorized } = await loadTlsSettings({});
  assert.ok(Array.isArray(ca) && ca.length > 50);
  assert.equal(rejectUnauthorized, true);
});

test("a missing file, a directory without files and a file that is no PEM are named", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "coffer-ca-"));
  t.after(() => rm(directory, { recursive: true }));
  await assert.rejects(
    loadTlsSettings({ caFile: "/none.pem" }),
    /cannot read the CA certificate \/none\.pem: ENOENT/,
  );
  await assert.rejects(
    loadTlsSettings({ caDirectory: "/none" }),
    /cannot read the CA directory \/none: ENOENT/,
  );
  await assert.rejects(loadTlsSettings({ caDirectory: directory }), /is empty/);
  await writeFile(join(directory, "junk"), "junk");
  await assert.rejects(loadTlsSettings({ caDirectory: directory }), /junk contains no PEM block/);
  await assert.rejects(
    loadTlsSettings({ keyFile: "/none" }),
    /both client cert and client key must be provided/,
  );
});

test("the CA directory can have subdirectories, or be a file", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "coffer-ca-"));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, "team", "ca.pem");
  await mkdir(join(directory, "team"));
  await copyFile(testFile("test-ca.pem"), file);
  for (const caDirectory of [directory, file]) {
    assert.deepEqual((await loadTlsSettings({ caDirectory })).ca, trustAnchors(await readFile(file)));
    assert.ok(tlsFiles({ caDirectory }).includes(file), "a change of the file is detected");
  }
});
