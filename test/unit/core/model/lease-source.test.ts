import assert from "node:assert/strict";
import { test } from "node:test";
import { sourceOfToken } from "#core/model/lease-source.ts";

test("lease count quotas apply to every token except root and wrapping tokens", () => {
  const path = "auth/token/create";
  const sourceWith = (policy: string) => sourceOfToken({ path, policies: [policy] } as never)?.path;
  assert.deepEqual(["app", "root", "response-wrapping"].map(sourceWith), [path, undefined, undefined]);
});
