import assert from "node:assert/strict";
import { test } from "node:test";
import { namespaceOf } from "#apps/ui/api/namespace-path.ts";
import { examplePath, systemPaths } from "#test/declared-paths.ts";

/** The web UI loads a snapshot in the root namespace, and names the compared paths from there. */
const COMPARISON = "storage/raft/snapshot-load/:snapshot_id/compare";

test("a sys/ route goes to the selected namespace if the server declares it for namespaces", () => {
  const misdirected = systemPaths().filter(({ pattern, inNamespaces }) => {
    const actual = namespaceOf(`sys/${examplePath(pattern)}`, { namespace: "team/", home: "team/" });
    return actual !== (inNamespaces && pattern !== COMPARISON ? "team/" : "");
  });
  assert.deepEqual(
    misdirected.map(({ pattern }) => pattern),
    [],
  );
});

for (const [path, namespace] of [
  ["kv/data/a", "team/"],
  ["sys/unknown", "team/"],
  ["sys/wrapping/wrap", ""],
  ["auth/token/lookup-self", ""],
] as const) {
  test(`in team/, a session of the root namespace sends ${path} to ${namespace || "the root"}`, () => {
    assert.equal(namespaceOf(path, { namespace: "team/", home: "" }), namespace);
  });
}
