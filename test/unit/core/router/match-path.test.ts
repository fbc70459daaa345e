import assert from "node:assert/strict";
import { test } from "node:test";
import { PathMatcher } from "#core/router/match-path.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads } from "#sdk/logical/path.ts";

const fields = { path: text("Path."), name: text("Name.") };
const operations = { read: reads<null, typeof fields>(() => undefined) };
const declare = definePath<null>();
const of = (pattern: string) => declare(fields, { pattern, operations, summary: "" });
const matcher = new PathMatcher(["mounts", "mounts/:path*", "mounts/:path*/tune"].map(of));

function matched(path: string): [string | undefined, string | undefined] {
  const match = matcher.match(path);
  return [match?.path.pattern, match?.captured.get("path")];
}

test("words behind a rest belong to the path, however many segments the rest has", () => {
  assert.deepEqual(matched("mounts/kv/tune"), ["mounts/:path*/tune", "kv"]);
  assert.deepEqual(matched("mounts/aws/east/tune"), ["mounts/:path*/tune", "aws/east"]);
  assert.deepEqual(matched("mounts/tune/tune"), ["mounts/:path*/tune", "tune"]);
});

test("without them, or with nothing in front, all is the rest", () => {
  assert.deepEqual(matched("mounts/aws/east"), ["mounts/:path*", "aws/east"]);
  assert.deepEqual(matched("mounts/tune"), ["mounts/:path*", "tune"]);
  assert.deepEqual(matched("mounts/kv/tuned"), ["mounts/:path*", "kv/tuned"]);
  assert.deepEqual(matched("mounts"), ["mounts", undefined]);
});

test("a pattern that captures behind its rest is a mistake of ours", () => {
  assert.throws(() => new PathMatcher([of("mounts/:path*/:name")]), /only literal segments may follow/);
});
