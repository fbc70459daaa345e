import assert from "node:assert/strict";
import { test } from "node:test";
import { VersionInfos } from "#engines/kv/v2/version-infos.ts";

test("another info of a version leaves the infos that there were, though they lie in one of Node's buffers", () => {
  const info = { createdMs: 5, deletionMs: 0, isDestroyed: false };
  const before = new VersionInfos(1, Buffer.from(VersionInfos.none.append(info).append(info).bytes));
  const after = before.with(2, { ...info, isDestroyed: true });
  assert.deepEqual([before.at(2).isDestroyed, after.at(2).isDestroyed], [false, true]);
  assert.deepEqual(after.at(1), info);
});
