import assert from "node:assert/strict";
import { test } from "node:test";
import { radiusEngine } from "#auth/radius/radius-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("a user with uppercase letters stops the import", async () => {
  const user = { Policies: ["admin"] };
  const { stopped } = await imported(radiusEngine, { "user/Ada": user, "user/bob": user });
  assert.deepEqual(stopped, ["users/Ada"]);
});
