import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "#apps/cli/commands/policy/check-policy.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { HclError } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";

const valid = [
  "",
  'name = "n"\npath "a/+/b*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }',
  'path "a" { capabilities = ["deny"] comment = "why" }\npath "a" { policy = "write" }',
  'path "a" { capabilities = ["scan", "subscribe", "recover"] subscribe_event_types = ["kv*"] }',
  'path "a" { policy = "" }\npath "b" { policy = "read" }\npath "c" { policy = "sudo" }\npath "d" { policy = "deny" }',
  `path "a" {
    capabilities = ["update"]
    allowed_parameters = { "x" = [], "*" = ["1"] }
    denied_parameters { "y" = [] }
    required_parameters = ["x"]
    min_wrapping_ttl = "1s"
    max_wrapping_ttl = 90
  }`,
  'path "a/*" { capabilities = ["list"] list_scan_response_keys_filter_path = "b/{{ .key }}" pagination_limit = 9 }',
  `path "a" {
    capabilities = ["update"]
    control_group = { factor "f" { identity { group_names = ["g"] approvals = 1 } } }
  }`,
  '{"path": {"a": {"capabilities": ["read"], "comment": null}}}',
];

const invalid = [
  'pth "a" { capabilities = ["read"] }',
  'path "a" { capabilities = ["zap"] }',
  'path "a" { capabilities = ["root"] }',
  'path "a" { capabilities = "read" }',
  'path "a" { capabilites = ["read"] }',
  'path "a" { policy = "admin" }',
  'path "a" { required_parameters = "x" }',
  'path "a" { allowed_parameters = ["x"] }',
  'path "a/+*" { capabilities = ["read"] }',
  'path "a" { pagination_limit = "many" }',
  'path = "a"',
  '{"path": {"a": {"capabilities": ["zap"]}}}',
];

test("the command line and the server agree on what is a policy", () => {
  for (const text of valid) {
    checkPolicy(parseHcl(text));
    parsePolicy(text);
  }
  for (const text of invalid) {
    assert.throws(() => checkPolicy(parseHcl(text)), HclError, text);
    assert.throws(() => parsePolicy(text), /failed to parse policy/, text);
  }
});
