import assert from "node:assert/strict";
import { test } from "node:test";
import { readMountRequest } from "#apps/kubernetes/csi/mount-request.ts";

function pathOf(objectName: string): string | undefined {
  const objects = JSON.stringify([{ objectName, secretPath: "kv/data/db" }]);
  return readMountRequest(JSON.stringify({ roleName: "web", objects }), "420").files[0]?.path;
}

test("an object's name cannot lead out of its volume (CVE-2020-8567)", () => {
  assert.equal(pathOf("keys/tls.key"), "keys/tls.key");
  for (const name of ["../x", "keys/../../x", "..", "/etc/x", "..data/x", ""])
    assert.throws(() => pathOf(name), /objectName must be a relative file path/, name);
});
