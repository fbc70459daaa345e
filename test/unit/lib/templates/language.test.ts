// A few templates of our own; the whole language is tried by recordings (test/compatibility/templates.test.ts).
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { TemplateError } from "#lib/templates/language/template-error.ts";
import { renderText } from "#test/templates/render.ts";

describe("a template gives", () => {
  const cases: [text: string, output: string][] = [
    ['{{ range $i, $h := split "," "a,b" }}{{ if $i }}, {{ end }}"{{ $h }}"{{ end }}', '"a", "b"'],
    ['{{ define "row" }}<{{ . }}>{{ end }}{{ range loop 3 }}{{ template "row" . }}{{ end }}', "<0><1><2>"],
    ["a  {{- /* gone */ -}}  b", "ab"],
    ['{{ printf "%5.1f|%-4d|%q|%x" 2.25 7 "é" "hi" }}', '  2.2|7   |"é"|6869'],
    ['{{ len "é" }} {{ slice "aéb" 1 3 }} {{ index "a" 0 }}', "2 é 97"],
    ["{{ parseJSON `[1e6, 0.1, 123456789]` }}", "[1e+06 0.1 1.23456789e+08]"],
    ['{{ regexReplaceAll "(a+)+$" "<$1>" "baaa" }}', "b<aaa>"],
    ["{{ parseYAML `{on: 0o17, k: [~, '1']}` }}", "map[k:[<nil> 1] true:15]"],
    ['{{ toYAML (sprig_dict "a" "yes" "b" (sprig_list 1 "2")) }}', 'a: "yes"\nb:\n- 1\n- "2"'],
    ['{{ timestamp "Mon Jan _2 15:04:05.000 2006" }}', "Tue Feb  3 04:05:06.789 2026"],
    ['{{ sprig_toDate "2006-01-02T15:04:05Z" "2026-02-03T04:05:06.7Z" }}', "2026-02-03 04:05:06.7 +0000 UTC"],
    ['{{ sprig_urlJoin (sprig_dict "scheme" "a" "host" "h" "userinfo" "u:p!") }}', "a://u:p%21@h"],
    ['{{ parseYAML "! 0x10" | toUpper }}', "0X10"],
    ['{{ sprig_duration "090" }}', "1m30s"],
    ['{{ sprig_snakecase "ΑΣ İD" }}', "ασ_id"],
    [
      '{{ (sprig_toDate "2006-01-02T15:04:05Z07:00" "2024-05-06T01:08:09.000000007+02:00").Format "Jan 2 15:04:05.999999999 MST" }}',
      "May 6 01:08:09.000000007 +0200",
    ],
    ['{{ printf "%.3T %w" 1.5 (sprig_list 1) }}', "flo %!w([]interface {}=[1])"],
    ['{{ parseYAML `a: {\n"b": "1\n2"\n}\nc: !!binary aGk=` }}', "map[a:map[b:1 2] c:hi]"],
  ];
  for (const [text, output] of cases)
    test(JSON.stringify(output), () => assert.equal(renderText(text), output));
});

describe("an error names the place", () => {
  const cases: [text: string, place: { line: number; column?: number }, message: RegExp][] = [
    ["a\n{{ if }}", { line: 2 }, /^parse: template: app\.conf:2: missing value for if$/],
    [
      'é\n  {{ "5" | add 1 }}',
      { line: 2, column: 11 },
      /^execute: template: app\.conf:2:11: executing "app\.conf" at <add 1>/,
    ],
    ["{{ unknown }}", { line: 1 }, /function "unknown" not defined/],
    ["{{ add 1 .port }}", { line: 1, column: 3 }, /add: unknown type for <invalid reflect.Value> \(<nil>\)$/],
    ['{{ split "," "a" | contains .x }}', { line: 1, column: 19 }, /reflect.Value.Type on zero Value$/],
    ['{{ sprig_substr 3 1 "abcd" }}', { line: 1, column: 3 }, /slice bounds out of range \[3:1\]$/],
    [
      "{{ parseYAML `a: 1\nb: [1` }}",
      { line: 1, column: 3 },
      /yaml: line 1: did not find expected ',' or '\]'$/,
    ],
    ["{{ parseYAML `a: 1\nb` }}", { line: 1, column: 3 }, /yaml: line 3: could not find expected ':'$/],
    [
      "{{ sprig_regexFind `a(` `a` }}",
      { line: 1, column: 3 },
      /regexp: Compile\(`a\(`\): error parsing regexp/,
    ],
    ["{{ parseYAML `a: &x [*x]` }}", { line: 1, column: 3 }, /an anchor's value contains itself$/],
  ];
  for (const [text, { line, column }, message] of cases) {
    test(JSON.stringify(text), () => {
      assert.throws(
        () => renderText(text, { name: "app.conf" }),
        (error: Error) =>
          error instanceof TemplateError &&
          error.line === line &&
          error.column === column &&
          message.test(error.message),
      );
    });
  }
});
