import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";

test("ready-made parts go out as they are, however many bytes a letter of the text around them takes", () => {
  const raw = new RawJson(utf8('{ "n": 1e400 }'));
  for (const name of ["a", "ключ", "🔑".repeat(50), "é"]) {
    const text = utf8Text(encodeJson({ [name]: raw, [`${name}2`]: name, last: raw }));
    const named = JSON.stringify(name);
    assert.equal(
      text,
      `{${named}:{ "n": 1e400 },${JSON.stringify(`${name}2`)}:${named},"last":{ "n": 1e400 }}`,
    );
  }
});
