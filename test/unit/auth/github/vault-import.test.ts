import assert from "node:assert/strict";
import { test } from "node:test";
import { githubEngine } from "#auth/github/github-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("a mapping is skipped if the old server ignores its value", async () => {
  const { core, left } = await imported(githubEngine, {
    "struct/map/teams/text": { value: "2024" },
    "struct/map/teams/number": { value: 2024 },
  });
  assert.deepEqual(left, ["map/teams/number"]);
  assert.deepEqual((await core.get("auth/old/map/teams")).data.keys, ["text"]);
});
