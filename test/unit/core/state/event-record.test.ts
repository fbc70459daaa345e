import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeEvents, type EventRecord, encodeEvents, eventOfRequest } from "#core/state/event-record.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";

function written(dataPath: string): EventRecord {
  return {
    type: "kv-v2/data-write",
    namespace: "root",
    mount: { kind: "secret", type: "kv", path: "secret/", accessor: "kv_1" },
    dataPath,
    metadata: { path: dataPath, operation: "data-write" },
  };
}

test("events are read as they were written, whatever their texts hold and however long they are", () => {
  // Longer ones have lengths that look like the beginning of a character.
  const names = ["app", "ключ/é/😀", "\ufeffapp", "a".repeat(0xc3), "b".repeat(0xc3a9)];
  for (const name of names) assert.deepEqual(decodeEvents(encodeEvents([written(name)])), [written(name)]);
  assert.deepEqual(decodeEvents(encodeEvents(names.map(written))), names.map(written));
});

test("the path that decides who receives an event has no trailing slash, except in KV", () => {
  const dataPathOf = (type: string, path: string) =>
    eventOfRequest({ path }, { type, path: "m/" } as MountEntry, { type: "a/b" }).dataPath;
  assert.deepEqual(
    [dataPathOf("database", "m/ab"), dataPathOf("database", "m/ab/"), dataPathOf("kv", "m/ab/")],
    ["m/ab", "m/ab", "m/ab/"],
  );
});
