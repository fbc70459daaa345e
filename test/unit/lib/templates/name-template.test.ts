import assert from "node:assert/strict";
import { test } from "node:test";
import { NameTemplate } from "#lib/templates/name-template.ts";
import { processorMs } from "#test/thread-time.ts";

const NOW_MS = Date.UTC(2026, 0, 2, 3, 4, 5, 678);
const FACTS = { DisplayName: "token-Ann", RoleName: "reader" };
const render = (text: string) => new NameTemplate(text).render(FACTS, NOW_MS);

for (const [template, expected] of [
  ["{{.DisplayName}}_{{.RoleName | uppercase}}", "token-Ann_READER"],
  ['{{printf "v-%s-%s" (.DisplayName | truncate 5) (unix_time)}}', "v-token-1767323045"],
  ["{{unix_time_millis}}", "1767323045678"],
  ['{{timestamp "2006-01-02T15:04:05Z"}}', "2026-01-02T03:04:05Z"],
  ['{{.DisplayName | replace "-" "_" | lowercase}}', "token_ann"],
  ["{{.DisplayName | truncate_sha256 9}}", "token-Ann"],
  // The SHA-256 of "ken-Ann-1" replaces those characters.
  ['{{printf "%s-1" .DisplayName | truncate_sha256 10}}', "to20e3571e"],
  ['{{"é" | base64}} {{"w6k=" | decode_base64}} {{"é" | hex}} {{"c3a9" | decode_hex}}', "w6k= é c3a9 é"],
  ['{{"" | sha256 | truncate 8}}', "e3b0c442"],
  ['{{if eq .RoleName "reader"}}r{{else}}w{{end}}', "r"],
] as const) {
  test(template, () => assert.equal(render(template), expected));
}

test("random letters and UUIDs are new each time", () => {
  const template = new NameTemplate("{{random 20}} {{uuid}}");
  const names = [template.render(FACTS, NOW_MS), template.render(FACTS, NOW_MS)];
  for (const name of names)
    assert.match(name, /^[0-9A-Za-z]{20} [\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f-]{17}$/);
  assert.notEqual(names[0], names[1]);
});

test("D1: what looks like a template in a name stays as it is", () => {
  const facts = { DisplayName: "{{7*7}}${7*7}<%= 7*7 %>", RoleName: "" };
  assert.equal(new NameTemplate("{{.DisplayName}}").render(facts, NOW_MS), facts.DisplayName);
});

test("D2: a name without an end is rejected", () => {
  for (const text of [
    '{{printf "%9000d" 1}}',
    "{{random 5000}}",
    '{{define "a"}}{{template "a"}}{{end}}{{template "a"}}',
  ]) {
    assert.throws(() => render(text), text);
  }
});

test("a template error names its position", () => {
  assert.throws(() => new NameTemplate("{{env `HOME`}}"), /function "env" not defined/);
  assert.throws(() => render("{{.Password}}"), /Password/);
  assert.throws(() => render("{{random 0}}"), /random takes a length from 1 to 1024/);
});

const LONG = '{{$a := printf "%10000s" ""}}';
const TOO_MANY_BYTES = /passes more than 262144 bytes to functions/;
const TOO_MANY_STEPS = /more than 10000 steps/;
const loop = (body: string): string => `{{range 4000}}${body}{{end}}`;

for (const [what, text, error] of [
  ["a long source", "{{.RoleName}}".repeat(6000), /longer than 65536 bytes/],
  ["long arguments with short results", LONG + loop('{{replace " " "" $a}}'), TOO_MANY_BYTES],
  ["one argument many times", `${LONG}{{urlquery ${"$a ".repeat(1500)}}}`, TOO_MANY_BYTES],
  ["a format that rereads its argument", `${LONG}{{printf "${"%[1]q".repeat(1500)}" $a}}`, TOO_MANY_BYTES],
  ["a large precision", '{{printf "%.999999f" 1.5}}', TOO_MANY_BYTES],
  ["a large precision in an argument", '{{printf "%.*f" 999999 1.5}}', TOO_MANY_BYTES],
  ["many operands", loop(`{{$b := and ${"1 ".repeat(10_000)}}}`), TOO_MANY_STEPS],
  ["many variables", "{{$a := 1}}".repeat(3000) + loop(`{{$b := and ${"$ ".repeat(8)}}}`), TOO_MANY_STEPS],
  ["a regular expression", '{{regexMatch "a" "a"}}', /"regexMatch" not defined/],
] as const)
  test(`a template with ${what} is rejected`, () => assert.throws(() => render(text), error));

test("trimming before an action takes linear time", () => {
  assert.ok(processorMs(() => new NameTemplate(`${" ".repeat(65_000)}a{{- 1}}`)) < 250);
});
