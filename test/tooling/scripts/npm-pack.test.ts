import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePacked } from "../../../scripts/build/npm-pack.ts";

const archive = { filename: "a-1.0.0.tgz" };

test("the output of npm 11 and npm 12 names the same archive", () => {
  for (const output of [[archive], { a: archive }])
    assert.deepEqual(parsePacked(JSON.stringify(output)), archive);
});

test("output without an archive is an error", () => {
  for (const output of ["[]", '{"error":{}}']) assert.throws(() => parsePacked(output), /no archive/);
});
