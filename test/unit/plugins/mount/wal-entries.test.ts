import assert from "node:assert/strict";
import { test } from "node:test";
import { WalEntries } from "#plugins/mount/wal-entries.ts";

test("the deletion of a note waits for the lease of the request that made it", () => {
  const notes = new WalEntries();
  notes.begin("one");
  assert.equal(notes.hold("wal/a", "one"), true);
  assert.equal(notes.isDeleted("wal/a"), true);
  assert.deepEqual(notes.end("one", true), ["wal/a"]);
});

test("a plugin that cleans up sees no note of an account that is being made", () => {
  const notes = new WalEntries();
  notes.begin("one");
  notes.wrote("wal/a", "one");
  notes.beginRollback();
  assert.equal(notes.isUnlisted("wal/a"), true);
  assert.equal(notes.isDeleted("wal/a"), false, "the request itself may read it");
  notes.end("one", false);
  assert.equal(notes.isUnlisted("wal/a"), false);
});

test("nor of one whose lease is being committed; later it does, since the commit must have failed", () => {
  const notes = new WalEntries();
  notes.begin("one");
  notes.wrote("wal/a", "one");
  notes.hold("wal/a", "one");
  notes.end("one", true);
  notes.beginRollback();
  assert.equal(notes.isUnlisted("wal/a"), true);
  notes.beginRollback();
  assert.equal(notes.isUnlisted("wal/a"), false);
});

test("a note of an unknown request stays unlisted until all concurrent requests have finished", () => {
  const notes = new WalEntries();
  notes.begin("one");
  notes.begin("two");
  notes.wrote("wal/a", "");
  notes.begin("later");
  notes.end("one", false);
  assert.equal(notes.isUnlisted("wal/a"), true);
  notes.end("two", false);
  assert.equal(notes.isUnlisted("wal/a"), false);
});

test("a note that is written again is there again", () => {
  const notes = new WalEntries();
  notes.begin("one");
  notes.hold("wal/a", "one");
  notes.wrote("wal/a", "one");
  assert.equal(notes.isDeleted("wal/a"), false);
  assert.deepEqual(notes.end("one", true), []);
});

test("other records, and notes of the plugin's own work, are deleted at once", () => {
  const notes = new WalEntries();
  notes.begin("one");
  assert.equal(notes.hold("role/a", "one"), false);
  assert.equal(notes.hold("wal/a", "another"), false);
  notes.end("one", false);
  assert.equal(notes.hold("wal/a", ""), false);
});

test("where nobody knows whose note it is, it goes with the next lease", () => {
  const notes = new WalEntries();
  notes.begin("read");
  notes.begin("creds");
  notes.hold("wal/a", "");
  assert.deepEqual(notes.end("read", false), []);
  assert.deepEqual(notes.end("creds", true), ["wal/a"]);
});

test("without any lease it goes with the last request", () => {
  const notes = new WalEntries();
  notes.begin("one");
  notes.begin("two");
  notes.hold("wal/a", "");
  assert.deepEqual(notes.end("one", false), []);
  assert.deepEqual(notes.end("two", false), ["wal/a"]);
});
