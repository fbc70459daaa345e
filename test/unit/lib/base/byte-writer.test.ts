import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";

const ODD_TEXTS = ["", "a", "path/to/secret", "ключ", "鍵🔑", "x".repeat(5000)];
const EDGES = [0, 1, 0xff, 0x1_0000, 0x7fff_ffff, 0x8000_0000, 0xffff_ffff];

describe("binary formats are written and read back", () => {
  test("numbers at the edges of what they may be", () => {
    const out = new ByteWriter(1);
    for (const value of EDGES) out.u32(value).u64(value * 0x10_0000);
    out.u8(0xff).u16(0xffff).u64(Number.MAX_SAFE_INTEGER);
    const input = new ByteReader(out.finish());
    for (const value of EDGES) assert.deepEqual([input.u32(), input.u64()], [value, value * 0x10_0000]);
    assert.deepEqual([input.u8(), input.u16(), input.u64()], [0xff, 0xffff, Number.MAX_SAFE_INTEGER]);
    assert.equal(input.remaining, 0);
  });

  test("texts of any letters, however small the writer began", () => {
    const out = new ByteWriter(1);
    for (const text of ODD_TEXTS) out.text16(text).text32(text);
    const input = new ByteReader(out.finish());
    for (const text of ODD_TEXTS) {
      assert.equal(input.text16(), text);
      assert.equal(textOf(input.raw(input.u32())), text);
    }
    assert.equal(input.remaining, 0);
  });

  test("big-endian, whatever the size of the whole", () => {
    for (const filler of [0, 60, 300]) {
      const whole = new ByteWriter(512).raw(new Uint8Array(filler)).u32(0x0102_0304).u64(5).finish();
      assert.deepEqual([...whole.subarray(filler)], [1, 2, 3, 4, 0, 0, 0, 0, 0, 0, 0, 5]);
    }
  });
});

describe("a writer that is used again", () => {
  test("gives copies that later writing does not touch", () => {
    const out = new ByteWriter(8);
    const first = out.text("first").take();
    const second = out.text("and").text(" second").take();
    assert.deepEqual([first, second].map(textOf), ["first", "and second"]);
    assert.equal(out.length, 0);
  });

  test("keeps nothing of what it gave away", () => {
    const out = new ByteWriter(64);
    out.text("a secret").take();
    out.cutTo(8);
    assert.deepEqual([...out.finish()], [0, 0, 0, 0, 0, 0, 0, 0]);
  });

  test("leaves nothing behind where it was before it grew", () => {
    const out = new ByteWriter(8).raw(new Uint8Array(8).fill(7));
    const memory = out.finish();
    out.u8(7);
    assert.deepEqual([...memory], [0, 0, 0, 0, 0, 0, 0, 0]);
  });

  test("fills in a length afterwards, and takes back what does not fit", () => {
    const out = new ByteWriter(16).text("kept");
    const lengthAt = out.length;
    out.u32(0).text("12345");
    out.setU32(lengthAt, out.length - lengthAt - 4);
    const end = out.length;
    out.text("refused");
    out.cutTo(end);
    const input = new ByteReader(out.take(), 4);
    assert.equal(input.u32(), 5);
    assert.equal(input.remaining, 5);
  });
});

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
