import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { asUtf8, decodeText, passphraseIn } from "#lib/base/text-file.ts";

const text = "Gr\u00fcn #5\r\n";
const wide = Buffer.from(`\ufeff${text}`, "utf16le");
const saved: Record<string, Uint8Array> = {
  "UTF-8": utf8(text),
  "UTF-8 with a byte order mark": utf8(`\ufeff${text}`),
  "UTF-16": wide,
  "UTF-16, big-endian": Buffer.from(wide).swap16(),
};

for (const [encoding, bytes] of Object.entries(saved)) {
  test(`a text in ${encoding} is read, as a secret in bytes too`, () => {
    assert.equal(decodeText(bytes), text);
    assert.deepEqual(new Uint8Array(asUtf8(bytes)), utf8(text));
    assert.equal(passphraseIn(bytes), "Gr\u00fcn #5");
  });
}

test("bytes that are no text are told apart, and stay as they are", () => {
  const bytes = Buffer.from(text, "latin1");
  assert.equal(decodeText(bytes), undefined);
  assert.equal(asUtf8(bytes), bytes);
});
