import assert from "node:assert/strict";
import { test } from "node:test";
import { MemberEncoder } from "#sdk/framework/encoded-members.ts";

test("an encoded member keeps its value", async () => {
  const value = { description: '"中"', options: null };
  assert.deepEqual((await new MemberEncoder("mounts").encode(value)).parse(), value);
});

test("members are limited by their total size in bytes", async () => {
  const encoder = new MemberEncoder("mounts");
  const text = "中".repeat(6 * 2 ** 20);
  await encoder.encode(text);
  await assert.rejects(encoder.encode(text), /the mounts exceed the limit of 32 MiB/);
});
