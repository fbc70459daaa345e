// What a PushSecret writes into kv engines of both versions, whose responses a map in memory gives.
import assert from "node:assert/strict";
import { test } from "node:test";
import { KvWriter } from "#apps/kubernetes/operator/push/kv-writer.ts";
import type { JsonObject } from "#lib/client/json-text.ts";

const MARK = { "managed-by": "external-secrets" };
const bytes = (text: string) => new TextEncoder().encode(text);

function writerOf(isVersion2: boolean, stored: Map<string, JsonObject>) {
  const written: [string, JsonObject][] = [];
  const client = {
    read: async (path: string) => (stored.has(path) ? { data: stored.get(path) } : undefined),
    write: async (path: string, data: JsonObject) => {
      written.push([path, data]);
    },
    delete: async (path: string) => {
      written.push([path, {}]);
    },
  };
  const store = { access: undefined as never, mount: "kv", isVersion2, needsVersion: false };
  const server = { withClient: (task: (one: never) => unknown) => task(client as never), cache: undefined };
  return { writer: new KvWriter(store, server as never), written };
}

const data = new Map([
  ["user", bytes("web")],
  ["all", bytes('{"a":1}')],
]);
const entry = (remoteKey: string, property?: string, secretKey?: string) => ({
  match: { ...(secretKey && { secretKey }), remoteRef: { remoteKey, ...(property && { property }) } },
});

test("version 1 keeps its mark in the secret, and other fields stay", async () => {
  const { writer, written } = writerOf(false, new Map([["kv/db", { port: 1, custom_metadata: MARK }]]));
  await writer.push({ entry: entry("db", "user", "user"), data }, false);
  await writer.push({ entry: entry("new", undefined, "all"), data }, false);
  assert.deepEqual(written, [
    ["kv/db", { port: 1, user: "web", custom_metadata: MARK }],
    ["kv/new", { a: 1, custom_metadata: MARK }],
  ]);
});

test("version 2 writes over the version that it has read, and nothing that is there already", async () => {
  const stored = new Map<string, JsonObject>([
    ["kv/data/db", { data: { user: "old" }, metadata: { version: 3 } }],
    ["kv/metadata/db", { custom_metadata: MARK }],
    ["kv/data/same", { data: { user: "web" }, metadata: { version: 1 } }],
    ["kv/metadata/same", { custom_metadata: MARK }],
  ]);
  const { writer, written } = writerOf(true, stored);
  await writer.push({ entry: entry("db", "user", "user"), data }, false);
  await writer.push({ entry: entry("same", "user", "user"), data }, false);
  await writer.push({ entry: entry("db", "user", "user"), data }, true);
  await writer.remove(entry("db", "user"));
  assert.deepEqual(written, [
    ["kv/data/db", { data: { user: "web" }, options: { cas: 3 } }],
    ["kv/metadata/db", {}],
  ]);
});

test("a whole Secret in one field is JSON text", async () => {
  const { writer, written } = writerOf(true, new Map());
  await writer.push({ entry: entry("all", "env"), data }, false);
  assert.deepEqual(written.at(-1), ["kv/data/all", { data: { env: '{"all":"{\\"a\\":1}","user":"web"}' } }]);
});

test("a secret with another owner stays, and a value that is not an object needs a property", async () => {
  const stored = new Map<string, JsonObject>([
    ["kv/data/theirs", { data: { a: "b" }, metadata: { version: 1 } }],
  ]);
  const { writer, written } = writerOf(true, stored);
  const push = (key: string) => writer.push({ entry: entry(key, undefined, "user"), data }, false);
  await assert.rejects(push("theirs"), /"theirs" was not created by this operator/);
  await assert.rejects(push("new"), /"user" is not a JSON object: name a property/);
  await writer.remove(entry("theirs"));
  assert.deepEqual(written, []);
});
