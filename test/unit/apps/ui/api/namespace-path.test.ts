import assert from "node:assert/strict";
import { test } from "node:test";
import { namespaceOf } from "#apps/ui/api/namespace-path.ts";

for (const [path, namespace] of [
  ["kv/data/a", "team/"],
  ["sys/mounts/books", "team/"],
  ["sys/plugins/catalog", "team/"],
  ["sys/plugins/reload/backend", "team/"],
  ["sys/plugins/catalog/secret/ledger", ""],
  ["sys/managed-keys/pkcs11/ca", "team/"],
  ["sys/control-group/request", "team/"],
  ["sys/config/control-group", ""],
  ["sys/audit", ""],
  ["auth/token/lookup-self", ""],
] as const) {
  test(`in the namespace team/, the page asks ${namespace || "the root"} for ${path}`, () => {
    assert.equal(namespaceOf(path, { namespace: "team/", home: "" }), namespace);
  });
}
