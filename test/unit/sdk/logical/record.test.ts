// The format of records over releases: what an earlier one has stored is completed, and a later one blocks nobody needlessly.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { completedJson, jsonRecord, UnknownRecordError } from "#sdk/logical/record.ts";

interface Role {
  name: string;
  isOpen: boolean;
  limits: { most: number; hours: readonly number[] };
  organizations: readonly string[];
}

const stored = (header: string, content: unknown) => utf8(`${header}\n${JSON.stringify(content)}`);

test("members that an earlier release did not know have their defaults, nested ones too", () => {
  const record = jsonRecord<Role>("role", 1, {
    defaults: { isOpen: true, limits: { hours: [1] }, organizations: [] },
  });
  assert.deepEqual(record.decode(stored("role/1", { name: "a", limits: { most: 5 } })), {
    name: "a",
    isOpen: true,
    limits: { most: 5, hours: [1] },
    organizations: [],
  });
  const whole = { name: "a", isOpen: false, limits: { most: 0, hours: [] }, organizations: ["b"] };
  assert.deepEqual(record.decode(record.encode(whole)), whole);
});

test("a member that nobody may ignore raises the version of the records that use it, and of no other", () => {
  const before = jsonRecord<Role>("role", 1);
  const now = jsonRecord<Role>("role", 2, {
    oldest: 1,
    defaults: { organizations: [] },
    versionOf: ({ organizations }) => (organizations.length > 0 ? 2 : 1),
  });
  const role = { name: "a", isOpen: false, limits: { most: 0, hours: [] }, organizations: [] };
  assert.deepEqual(before.decode(now.encode(role)), role);
  const narrowed = now.encode({ ...role, organizations: ["b"] });
  assert.throws(() => before.decode(narrowed), UnknownRecordError);
  assert.match(utf8Text(narrowed), /^role\/2\n/);
  assert.deepEqual(now.decode(narrowed).organizations, ["b"]);
  assert.throws(() => now.decode(stored("role/3", role)), UnknownRecordError);
});

test("a record is completed by the name of its kind, so that a recovery can compare it with a newer one", () => {
  jsonRecord<Role>("completed-role", 2, { oldest: 1, defaults: { isOpen: true } });
  assert.deepEqual(completedJson(stored("completed-role/1", { name: "a" })), { name: "a", isOpen: true });
  assert.deepEqual(completedJson(stored("completed-role/2", { isOpen: false })), { isOpen: false });
});
