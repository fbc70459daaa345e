import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { inRealTime } from "#test/core-harness/real-time.ts";

const noteRecord = jsonRecord<{ text: string }>("note", 1);
const noteFields = { name: text("Name."), text: text("Text.") };
const restField = { rest: text("Nothing.") };

/** The smallest engine: notes by name. */
const notes = defineEngine<null>({
  type: "notes",
  kind: "secret",
  open: () => null,
  paths: [
    definePath<null>()(noteFields, {
      pattern: ":name",
      summary: "A note.",
      operations: {
        read: reads((_engine, call) => {
          const note = call.storage.read(noteRecord, call.fields.name ?? "");
          return note && { data: { text: note.text } };
        }),
        update: writes(
          (_engine, call) =>
            void call.storage.write(noteRecord, call.fields.name ?? "", { text: call.fields.text ?? "" }),
        ),
        delete: writes((_engine, call) => void call.storage.delete(call.fields.name ?? "")),
      },
    }),
    definePath<null>()(restField, {
      pattern: ":rest*",
      summary: "All notes.",
      operations: {
        list: reads(async (_engine, call) => ({ data: { keys: await call.storage.list("") } })),
      },
    }),
  ],
});

const withNotes = () => aCore({ engines: [notes], mounts: [{ path: "notes/", type: "notes" }] });

test("one thread reads what another wrote, and a restart keeps it", async () => {
  const core = await withNotes();
  assert.equal((await core.post("notes/a", { text: "first" })).status, 204);
  assert.deepEqual((await core.anotherThread().get("notes/a")).data, { text: "first" });
  const later = await core.restarted();
  assert.deepEqual((await later.get("notes/a")).data, { text: "first" });
  assert.deepEqual((await later.list("notes")).data, { keys: ["a"] });
  assert.equal((await later.delete("notes/a")).status, 204);
  assert.equal((await later.get("notes/a")).status, 404);
});

test("a token that nobody gave is rejected", async () => {
  const core = await withNotes();
  assert.equal((await core.get("notes/a", "hvs.unknown")).status, 403);
  assert.equal((await core.get("notes/a", null)).status, 403);
});

test("injected outcomes reach the client as what they mean", async () => {
  const core = await withNotes();
  core.consensus.rejectNext(1, { kind: "unknown", reason: "the leader died" });
  assert.equal((await core.post("notes/a", { text: "x" })).status, 409);
  core.consensus.rejectNext(1, { kind: "not-leader" });
  assert.equal((await core.post("notes/a", { text: "x" })).status, 503);
  core.consensus.rejectNext(1, { kind: "conflict", key: "any" });
  assert.equal((await core.post("notes/a", { text: "x" })).status, 204);
});

test("sealed, it serves nothing", async () => {
  const core = await withNotes();
  core.node.seal();
  assert.equal((await core.get("notes/a")).status, 503);
});

test("a slow server has as much time as the core's clock says", async () => {
  const { clock, node } = await withNotes();
  const startMs = clock.monotonicMs();
  await node.turns.during(inRealTime(() => setTimeout(100)));
  assert.ok(clock.monotonicMs() - startMs <= 110);
});
