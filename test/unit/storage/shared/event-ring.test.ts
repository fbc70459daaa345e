import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type EntryEvents, EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";

/** Room for some entries of 100 bytes. */
const RING_BYTES = 32 + 1000;

function ring() {
  const memory = new SharedArrayBuffer(RING_BYTES);
  const writer = new EventRingWriter(memory);
  writer.reset(5);
  return { writer, reader: new EventRingReader(memory) };
}

function entry(index: number): EntryEvents {
  return { index, logTimeMs: index * 10, bytes: utf8(String(index).padStart(80, ".")) };
}

function numbers(entries: readonly EntryEvents[]): number[] {
  return entries.map(({ index, logTimeMs, bytes }) => {
    assert.equal(logTimeMs, index * 10);
    return Number(utf8Text(bytes).replaceAll(".", ""));
  });
}

test("a reader gets whole entries in order, also where the ring begins anew", () => {
  const { writer, reader } = ring();
  let { position } = reader.end;
  const seen: number[] = [];
  for (let index = 6; index < 60; index += 2) {
    writer.publish([entry(index), entry(index + 1)], index + 1);
    const page = reader.read(position, 150);
    assert.ok(page);
    const rest = reader.read(page.next, 1);
    assert.ok(rest);
    seen.push(...numbers(page.entries), ...numbers(rest.entries));
    position = rest.next;
  }
  assert.deepEqual(
    seen,
    Array.from({ length: 54 }, (_, at) => at + 6),
  );
});

test("a reader that falls behind by more than the ring is told so, and so is one that asks for what is gone", () => {
  const { writer, reader } = ring();
  const { position } = reader.end;
  for (let index = 6; index < 40; index++) writer.publish([entry(index)], index);
  assert.equal(reader.read(position, 1000), undefined);
  assert.equal(reader.holds(position), false);
  assert.equal(reader.positionOf(20), undefined);
  const place = reader.positionOf(35);
  assert.ok(place !== undefined);
  assert.deepEqual(numbers(reader.read(place, 10_000)?.entries ?? []), [35, 36, 37, 38, 39]);
});

test("after a reset nothing from before is promised, and the next entry is", () => {
  const { writer, reader } = ring();
  writer.publish([entry(6)], 8);
  assert.deepEqual(reader.end.index, 8);
  writer.reset(100);
  assert.equal(reader.positionOf(100), undefined);
  assert.equal(reader.positionOf(101), reader.end.position);
});

test("an entry that is too large for the ring is not kept, and nobody believes to have seen it", () => {
  const { writer, reader } = ring();
  writer.publish([{ index: 6, logTimeMs: 1, bytes: new Uint8Array(900) }], 6);
  assert.equal(reader.positionOf(6), undefined);
  assert.equal(reader.positionOf(7), reader.end.position);
});

test("a place is found without a look at all records before it, also after the ring began anew", () => {
  const memory = new SharedArrayBuffer(32 + 400_000);
  const writer = new EventRingWriter(memory);
  writer.reset(0);
  const reader = new EventRingReader(memory);
  const placeOf = (index: number) => {
    const position = reader.positionOf(index);
    return position === undefined ? undefined : numbers(reader.read(position, 1)?.entries ?? [])[0];
  };
  for (let index = 1; index <= 10_000; index++) {
    writer.publish([entry(index)], index);
    if (index % 1000 !== 0) continue;
    for (const wanted of [index, index - 900, index - 10]) assert.equal(placeOf(wanted), wanted);
  }
  assert.equal(reader.positionOf(10_001), reader.end.position);
  assert.equal(reader.positionOf(1), undefined);
});

test("only a single zero byte marks an entry as unannounced", () => {
  for (const [content, isKept] of [
    [[0], false],
    [[0, 0], true],
    [[1], true],
    [[], true],
  ] as const) {
    const { writer, reader } = ring();
    const { position } = reader.end;
    const entries = [{ index: 6, logTimeMs: 1, bytes: Uint8Array.from(content) }];
    writer.publish(entries, 6);
    assert.deepEqual(reader.read(position, 1000)?.entries, isKept ? entries : undefined);
  }
});

test("a subscriber resumes at exactly its entry, whatever the reader has searched for before", () => {
  const { writer, reader } = ring();
  for (const first of [6, 40]) {
    const entries = Array.from({ length: 10 }, (_, at) => entry(first + at));
    writer.publish(entries, first + 9);
    for (const one of entries.toReversed())
      assert.deepEqual(reader.read(reader.positionOf(one.index) ?? -1, 1)?.entries, [one]);
  }
});
