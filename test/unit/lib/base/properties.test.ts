import assert from "node:assert/strict";
import { test } from "node:test";
import { readProperties, writeProperties } from "#lib/base/properties.ts";

const valuesIn = (text: string) =>
  Object.fromEntries([...readProperties(text)].map(({ key, value }) => [key, value]));

test("files as java.util.Properties describes them are read", () => {
  const text = [
    "# a comment",
    "! another",
    "Truth = Beauty",
    " Truth2:Beauty",
    "Truth3                    :Beauty",
    "fruits                           apple, banana, pear, \\",
    "                                 cantaloupe, watermelon, \\",
    "                                 kiwi, mango",
    "cheeses",
    "path=c:\\\\temp\\\\",
    "a\\ b\\=c=d=e",
    "u=\\u00fcber\\tall",
  ].join("\r\n");
  assert.deepEqual(valuesIn(text), {
    Truth: "Beauty",
    Truth2: "Beauty",
    Truth3: "Beauty",
    fruits: "apple, banana, pear, cantaloupe, watermelon, kiwi, mango",
    cheeses: "",
    path: "c:\\temp\\",
    "a b=c": "d=e",
    u: "über\tall",
  });
});

test("comments belong to the item below them", () => {
  const [first, second] = readProperties("# of the file\n\n# seconds\n# at most 60\ntimeout=30\nsize=1\n");
  assert.deepEqual([first?.comment, second?.comment], ["seconds\nat most 60", ""]);
});

test("encoding and decoding round-trip", () => {
  const values = { "a b": " x", "#c": "=:#", "d=e:f": "1\\2\n3\t4\r\f", g: "", ü: "ü " };
  assert.deepEqual(valuesIn(writeProperties(values)), values);
});

test("a value can be continued over 200,000 lines", () =>
  assert.equal(valuesIn(`a=${"bc\\\n".repeat(200_000)}d`).a?.length, 400_001));
