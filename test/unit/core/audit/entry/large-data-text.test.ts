import assert from "node:assert/strict";
import { test } from "node:test";
import { valueText } from "#core/audit/entry/data-text.ts";
import { largeDataText } from "#core/audit/entry/large-data-text.ts";
import { HashedValues } from "#core/audit/entry/value-text.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { isLarge } from "#sdk/framework/json/large-json.ts";
import { aSubject } from "../stage/a-subject.ts";
import { auditedCore, declaredFile } from "../stage/audited-core.ts";
import { ScratchDirectory } from "../stage/scratch-directory.ts";

const RULES = { values: new HashedValues(new Uint8Array(32)), clearKeys: new Set(["open"]) };
const STRINGS = Array.from({ length: 3000 }, (_, at) => `é"${at}`);
const NESTED = {
  open: [STRINGS, { closed: STRINGS }],
  absent: undefined,
  time: "2020-01-01T00:00:00Z",
  n: 1,
};
const raw = (value: unknown): RawJson => new RawJson(utf8(JSON.stringify(value, undefined, 1)));

const VALUES: Readonly<Record<string, unknown>> = {
  "raw JSON": raw(NESTED),
  "an object": NESTED,
  "raw JSON in an object": { open: raw(NESTED), closed: [raw(STRINGS)] },
  "an object with bytes": { open: [STRINGS, Secret.ofText("a"), new Uint8Array(20_000)] },
};

for (const [what, value] of Object.entries(VALUES) as [string, JsonValue][]) {
  test(`${what} has the same text in slices as in one step`, async () => {
    let pauses = 0;
    const text = (await largeDataText(value, RULES, () => void pauses++)).text();
    assert.equal(text, valueText(value, RULES, false));
    assert.ok(isLarge([value]) && pauses > 3);
  });
}

test("a small entry is written while a large one is being hashed", async () => {
  using scratch = new ScratchDirectory();
  const { audit, core } = await auditedCore({ declared: [declaredFile("a/", scratch.file("a.log"))] });
  core.thread.cache.refresh();
  const parameters = new Map([["pad", raw(Array(50_000).fill("a"))]]);
  await Promise.all([
    audit.request(aSubject({ id: "large", parameters }), {}),
    audit.request(aSubject({ id: "small" }), {}),
  ]);
  const [small, large] = scratch.entries("a.log");
  assert.deepEqual([small?.request.id, large?.request.data.pad.length], ["small", 50_000]);
});

test("a large response is recorded with every value hashed", async () => {
  using scratch = new ScratchDirectory();
  const { core } = await auditedCore({ declared: [declaredFile("a/", scratch.file("a.log"))] });
  await core.post("b/box/a", { value: { list: STRINGS } });
  await core.get("b/box/a");
  const list: string[] = scratch.entries("a.log").at(-1)?.response.data.list;
  assert.equal(list.filter((one) => one.startsWith("hmac-sha256:")).length, STRINGS.length);
});

const hugeSubject = () => aSubject({ parameters: new Map([["pad", raw(Array(60_000).fill("a"))]]) });

test("every device records a huge request in both of its entries", async () => {
  using scratch = new ScratchDirectory();
  const declared = ["a", "b"].map((name) => declaredFile(`${name}/`, scratch.file(name)));
  const { audit, core } = await auditedCore({ declared });
  core.thread.cache.refresh();
  const subject = hugeSubject();
  await audit.request(subject, {});
  await audit.response(subject, {});
  const lengths = ["a", "b"].flatMap((name) =>
    scratch.entries(name).map(({ request }) => request.data.pad.length),
  );
  assert.deepEqual(lengths, Array(4).fill(60_000));
});

test("a huge request fails if no device records it", async () => {
  using scratch = new ScratchDirectory();
  const { audit, core } = await auditedCore({ declared: [declaredFile("a/", scratch.file("."))] });
  core.thread.cache.refresh();
  await assert.rejects(async () => await audit.request(hugeSubject(), {}), /failed to audit request/);
});

test("long keys count toward the size of an entry", () => assert.ok(isLarge([{ ["k".repeat(20_000)]: 1 }])));
