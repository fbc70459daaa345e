import assert from "node:assert/strict";
import { test } from "node:test";
import { accept, decide, lines, MINIMAL } from "./decide.ts";

const OPTIONS = 'options = { file_path = "/a.log" }';
const JSON_OPTIONS = { options: { file_path: "/a.log" } };
const inJson = (audit: unknown): string =>
  JSON.stringify({ storage: { inmem: {} }, listener: { tcp: { tls_disable: true } }, audit });

const FORMS = {
  "two labels": `${MINIMAL}audit "file" "main" { ${OPTIONS} }`,
  "one label": `${MINIMAL}audit "file" {\ntype = "file"\npath = "main/"\n${OPTIONS}\n}`,
  "no label": `${MINIMAL}audit {\ntype = "file"\npath = "main/"\n${OPTIONS}\n}`,
  "JSON keys": inJson([{ type: "file", path: "main", ...JSON_OPTIONS }]),
  "JSON labels": inJson([{ file: [{ main: JSON_OPTIONS }] }]),
};

for (const [form, text] of Object.entries(FORMS)) {
  test(`an audit block with ${form} declares the device`, () => {
    const devices = accept(text).auditDevices.map(({ type, path, options }) => [type, path, [...options]]);
    assert.deepEqual(devices, [["file", "main/", [["file_path", "/a.log"]]]]);
  });
}

test("an audit block without a path is rejected with an example", () => {
  const { errors } = decide(`${MINIMAL}audit { file { file_path = "/a.log" } }`);
  assert.match(lines(errors).join("\n"), /as in audit "file" "main" \{ options/);
});
