// Which parameters of a write the list of lost writes records as its targets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import { WriteNote } from "#core/state/write-note.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { Response } from "#sdk/logical/response.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { principalOf } from "../tokens/stage/token-state.ts";

interface Options {
  readonly declared?: Fields;
  readonly captured?: Record<string, string>;
  readonly response?: Response;
}

function targets(
  fields: Record<string, unknown>,
  { declared, captured = {}, response }: Options = {},
): string[] {
  const note = new WriteNote({ request: { path: "a", operation: "update" } });
  const path = {
    fields: declared ?? Object.fromEntries(Object.keys(fields).map((name) => [name, text("")])),
  };
  const route = { match: { captured: new Map(Object.entries(captured)) } };
  note.handled({ operation: "update", fields, path, route }, response);
  const noted = note.of({ after: new Map(), before: () => undefined })?.targets ?? [];
  return noted.map(({ type, id }) => `${type}=${id}`);
}

test("identifiers in the body are targets, and other parameters are not", () => {
  assert.deepEqual(targets({ name: "ada", metadata: "private" }), ["name=ada"]);
  assert.deepEqual(targets({ method_id: "m", entity_id: "e" }), ["entity_id=e", "method_id=m"]);
  assert.deepEqual(targets({ versions: [1, 2] }), ["versions=1", "versions=2"]);
});

test("a generated ID comes from the response", () => {
  assert.deepEqual(targets({}, { declared: { id: text("") }, response: { data: { id: "new" } } }), [
    "id=new",
  ]);
});

test("secrets, undeclared values, path segments and alias names are not recorded", () => {
  const response = { data: { id: "token" } };
  assert.deepEqual(targets({ id: "token" }, { declared: { id: secretText("") }, response }), []);
  assert.deepEqual(targets({ name: "value" }, { declared: {}, response }), []);
  assert.deepEqual(targets({ path: "diary" }, { captured: { path: "diary" } }), []);
  assert.deepEqual(targets({ name: "role-id", mount_accessor: "m" }), ["mount_accessor=m"]);
});

test("a note has at most 100 targets", () => {
  assert.equal(targets({ entity_ids: Array.from({ length: 500 }, (_, at) => `e${at}`) }).length, 100);
});

test("an automatic rotation is recorded with its namespace and path", () => {
  const note = new WriteNote({});
  note.attributeRotation({ namespacePath: "team/", path: "transit/" }, "keys/orders");
  assert.deepEqual(note.of({ after: new Map(), before: () => undefined }), {
    path: "team/transit/keys/orders",
    accessor: "",
    operation: "rotate",
    namespace: "team/",
  });
});

test("of the server's own writes, only the use of a token is recorded", async () => {
  const core = await aCore();
  const { entry } = principalOf(core, core.rootToken);
  const withUses = (usesLeft: number) => tokenRecord.encode({ ...entry, usesLeft });
  const noteOf = (usesLeft: number) =>
    new WriteNote({}).of({
      after: new Map([
        ["core/a", Uint8Array.of(1)],
        [tokenKey("a"), withUses(usesLeft)],
      ]),
      before: () => withUses(3),
    });
  assert.deepEqual(
    [noteOf(2)?.operation, noteOf(2)?.accessor, noteOf(3)],
    ["use", entry.accessor, undefined],
  );
});
