import assert from "node:assert/strict";
import { test } from "node:test";
import { createdHosts } from "#engines/database/plugins/mysql/account-hosts.ts";

for (const [statement, hosts] of [
  ["CREATE USER '{{name}}'@'10.0.0.0/255.0.0.0' IDENTIFIED BY '{{password}}'", ["10.0.0.0/255.0.0.0"]],
  ['create user `{{username}}`@`::1`,"{{name}}"@localhost;', ["::1", "localhost"]],
  ["CREATE USER {{name}}@'a'; GRANT ALL ON `{{name}}`.* TO {{name}}@'a'", ["a"]],
  ["CREATE USER IF NOT EXISTS '{{name}}' IDENTIFIED BY 'x' -- not '{{name}}'@'b'", ["%"]],
  ["CREATE USER '{{name}}'; RENAME USER '{{name}}' TO '{{name}}'@'a'", ["a", "%"]],
  ["CREATE USER 'app_{{name}}'@'a'", undefined],
  ["CREATE USER '{{name}}'@'a'; CALL more_hosts('{{name}}')", undefined],
  ["CREATE USER '{{name}}'@'a', '{{name}}'@'b\\_c'", undefined],
  ["INSERT INTO logins VALUES ('{{name}}')", undefined],
] as const)
  test(`the hosts of ${statement}`, () => assert.deepEqual(createdHosts([statement]), hosts));
