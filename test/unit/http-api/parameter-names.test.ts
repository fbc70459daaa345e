import assert from "node:assert/strict";
import { test } from "node:test";
import { parseBody } from "#http-api/parameters.ts";
import { utf8 } from "#lib/base/bytes.ts";

test("a body with more than 4 MiB of parameter names is rejected", () => {
  const body = utf8([..."abcde"].map((letter) => `${letter.repeat(1_000_000)}=1`).join("&"));
  assert.throws(() => parseBody(body, "application/x-www-form-urlencoded", {} as never), /at most 4194304/);
});
