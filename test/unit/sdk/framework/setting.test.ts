// Settings that are told once: record, change and answer agree.
import assert from "node:assert/strict";
import { test } from "node:test";
import { constant, orNull, setting, settingsOf, unlessEmpty, withSent } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { oldNameOf } from "#sdk/logical/fields/field.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";

const size = (given: string) => (given === "" ? undefined : given.length);
const settings = settingsOf({
  name: text("Name of the role."),
  groups: setting("inGroups", textList("Groups."), { show: orNull }),
  teams: oldNameOf("groups", textList),
  default_ttl: setting("ttlSeconds", seconds("TTL."), { first: 60 }),
  note: setting("noteLength", text("Only its length is kept."), { first: 0, take: size }),
  place: setting("place", text("A place."), { show: unlessEmpty }),
  kind: constant("person", text("The only kind."), "there are no others"),
});

test("a new record has the first values, or nothing of the field's type", () => {
  assert.deepEqual(settings.first, { inGroups: [], ttlSeconds: 60, noteLength: 0, place: "" });
});

test("a change keeps what the request lacks, and members that are no settings", () => {
  const before = { ...settings.first, inGroups: ["a"], id: "1" };
  assert.deepEqual(settings.after(before, { default_ttl: 0, note: "four" }), {
    ...before,
    ttlSeconds: 0,
    noteLength: 4,
  });
  assert.deepEqual(settings.after(before, { note: "" }), before, "the rule leaves the value");
});

test("an old name is good as long as today's is not sent", () => {
  assert.deepEqual(settings.after(settings.first, { teams: ["old"] }).inGroups, ["old"]);
  assert.deepEqual(settings.after(settings.first, { teams: ["old"], groups: [] }).inGroups, []);
});

test("a response has the names and the order of the fields", () => {
  const shown = settings.describe({ ...settings.first, place: "here" });
  const response = { groups: null, default_ttl: 60, note: 0, place: "here", kind: "person" };
  assert.equal(JSON.stringify(shown), JSON.stringify(response));
  assert.ok(!("place" in settings.describe(settings.first)), "empty ones may be left out");
});

test("a field with one supported value rejects others", () => {
  assert.throws(() => settings.after(settings.first, { kind: "machine" }), /there are no others/);
  assert.deepEqual(settings.after(settings.first, { kind: "person" }), settings.first);
});

test("a record with the names of its fields changes by what was sent of them", () => {
  assert.deepEqual(withSent({ on: true, off: true }, { off: false }), { on: true, off: false });
});
