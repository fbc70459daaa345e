import assert from "node:assert/strict";
import { test } from "node:test";
import { Exposition } from "#test/exposition.ts";
import { byName, changesIn } from "../../../scripts/test/released/chart-differences.ts";
import { changedShapes, shapesIn } from "../../../scripts/test/released/metric-differences.ts";
import { judge } from "../../../scripts/test/released/verdict.ts";

const FOUND = { source: "chart", subject: "Job/check.spec.ttl", error: "was 600, is 15" };
const ENTRY = { ...FOUND, baseline: "abc", reason: "the Job is finished by then" };

test("an entry accepts exactly its difference", () => {
  assert.deepEqual(judge([FOUND], [ENTRY], "abc"), { breaks: [], unused: [] });
});

for (const change of [
  { baseline: "old" },
  { error: "was 600" },
  { subject: "Job/check.spec" },
  { source: "metrics" },
  { reason: "" },
])
  test(`an entry with ${JSON.stringify(change)} accepts nothing, and is unused`, () => {
    const entry = { ...ENTRY, ...change };
    assert.deepEqual(judge([FOUND], [entry], "abc"), { breaks: [FOUND], unused: [entry] });
  });

test("a Job whose name has a digest is compared by field", () => {
  const job = (digest: string, spec: object) => [
    { kind: "Job", metadata: { name: `check-${digest}` }, spec },
  ];
  assert.deepEqual(changesIn(byName(job("dfd4dc73", { ttl: 600 })), byName(job("b6d0a8dc", { ttl: 15 }))), [
    { subject: "Job/check-DIGEST.spec.ttl", error: "was 600, is 15" },
  ]);
});

test("manifests differ by objects, fields, named items and lines", () => {
  const was = { pod: {}, job: { ttl: 600, env: [{ name: "B" }], file: "a\nb\n" } };
  const now = { job: { ttl: 15, env: [{ name: "A" }, { name: "B" }], file: "a\n" } };
  assert.deepEqual(changesIn(was, now), [
    { subject: "pod", error: "removed" },
    { subject: "job.ttl", error: "was 600, is 15" },
    { subject: "job.env.A", error: 'added {"name":"A"}' },
    { subject: "job.file", error: "- b" },
  ]);
});

test("a lost metric and a new label are differences, but a new metric is not", () => {
  const was = shapesIn([new Exposition("# TYPE a gauge\na 1\n# TYPE b gauge\nb 1")]);
  const now = shapesIn([new Exposition('# TYPE a gauge\na{cluster="x"} 1\n# TYPE c gauge\nc 1')]);
  assert.deepEqual(
    changedShapes(was, now).map(({ subject, error }) => `${subject} ${error}`),
    ["a was gauge{}, is gauge{cluster}", "b was gauge{}, is missing"],
  );
});
