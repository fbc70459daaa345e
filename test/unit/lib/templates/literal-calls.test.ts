import assert from "node:assert/strict";
import { test } from "node:test";
import { Template } from "#lib/templates/template.ts";
import { nameOfDependency } from "#lib/templates/vault/dependency.ts";

const NAME = nameOfDependency({ kind: "certificate", path: "pki/issue/a", data: { common_name: "a" } });

for (const [source, expected] of [
  ['{{ with secret "a" }}{{ (pkiCert `/pki/issue/a` "common_name = a" "").Key }}{{ end }}', [NAME]],
  ['{{/* pkiCert "pki/issue/a" "common_name=a" */}}', []],
  ['{{ pkiCert "pki/issue/a" "common_name=a" (env "A") }}', []],
  ['{{ pkiCert "pki/issue/a" "no pair" }}', []],
] as const)
  test(`${source} has ${expected.length} literal calls`, () =>
    assert.deepEqual(new Template(source).literalCertificates(), expected));
