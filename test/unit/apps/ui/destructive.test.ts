// Every destructive action in the web UI asks first.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isDestructive } from "#apps/ui/screens/api/destructive.ts";
import { pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { openApiOf } from "#core/help/open-api.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { ownPaths } from "#test/security/written-fields.ts";

const declared = [
  ...ENGINES.map(({ paths }) => paths),
  ...Object.values(await ownPaths()),
].flat() as AnyPath<unknown>[];

function asks(path: AnyPath<unknown>): boolean {
  return pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }])).some(isDestructive);
}

test("a generated form asks before each write that is declared to remove data", () => {
  const removing = declared.filter(({ operations }) => operations.update?.freesSpace && !operations.read);
  assert.ok(removing.length > 10);
  // Unwrapping returns what it removes.
  assert.deepEqual(
    removing.filter((path) => !asks(path)).map(({ pattern }) => pattern),
    ["wrapping/unwrap"],
  );
});

test("it also asks before replacing keys or moving data, but not before creating something", () => {
  const asked = new Set(declared.filter(asks).map(({ pattern }) => pattern));
  for (const pattern of ["rotate-root/:name", "keys/:name/trim", "entity/merge", "remount", "seal"])
    assert.ok(asked.has(pattern), pattern);
  for (const pattern of ["issue/:role", "encrypt/:name", "role/:role_name/secret-id", "unseal", "create"])
    assert.ok(!asked.has(pattern), pattern);
});

const SOURCES = join(import.meta.dirname, "../../../../src/apps/ui");
const DESTROYS = /method: "DELETE"|"POST" \| "DELETE"|path: [`"][^`"]*(revoke|destroy|rotate)/;

/** Files that send such a request without a question of their own. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "api/session.ts": "the menu item says that it revokes the user's own token",
  "screens/access/access-requests.tsx": "a withdrawn request can be made again",
  "screens/mounts/setup-test.tsx": "revokes only what its test created",
  "screens/secrets/kv.ts": "its callers ask",
  "screens/tools/typed-command.ts": "command-line.tsx asks",
};

test("each screen that deletes, revokes or rotates has a question", () => {
  const silent = globSync("{api,parts,screens}/**/*.{ts,tsx}", { cwd: SOURCES }).filter((file) => {
    const text = readFileSync(join(SOURCES, file), "utf8");
    return DESTROYS.test(text) && !/confirmed\(|question=/.test(text) && !(file in EXCEPTIONS);
  });
  assert.deepEqual(silent, []);
});
