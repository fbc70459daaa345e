import assert from "node:assert/strict";
import { test } from "node:test";
import { asCommand } from "#apps/ui/api/commands.ts";

test("a path that starts with a dash is not shown as a flag", () => {
  assert.equal(
    asCommand({ method: "POST", path: "-old/a", wrapTtl: "1m" }),
    "vault write -f -wrap-ttl=1m -- -old/a",
  );
});

test("a key that the CLI would split is shown in JSON", () => {
  const line = asCommand({ method: "POST", path: "old/a", body: { "a=b": "x" } });
  assert.equal(line, `printf %s '{"a=b":"…"}' | vault write old/a -`);
});

test("no CLI command is shown for a name that the CLI would trim", () => {
  for (const path of ["secret/metadata/db ", "secret/metadata/ db"])
    assert.equal(asCommand({ method: "DELETE", path, command: "vault kv metadata delete" }), "");
});
