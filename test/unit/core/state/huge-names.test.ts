import assert from "node:assert/strict";
import { test } from "node:test";
import { childNames } from "#core/state/name-lists.ts";

const list = (count: number, limit?: number) =>
  childNames({ children: async () => Array(count).fill("a".repeat(16_384)) } as never, "", { limit });

test("a list can have 128 names of 16 KiB", async () => assert.equal((await list(128)).length, 128));

test("a list with more names of 16 KiB is rejected", () => assert.rejects(list(129), /at most 128 names/));

test("a single page is never rejected", async () => assert.equal((await list(129, 1000)).length, 129));
