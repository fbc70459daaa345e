import assert from "node:assert/strict";
import { test } from "node:test";
import { formatEnv, scanEnv } from "#lib/secret-files/env-file.ts";
import { parseYaml } from "#lib/secret-files/yaml-file.ts";

for (const below of ["  #socket: /tmp/a", "\n## Section", "    #a: b", "#a"])
  test(`an empty YAML value can precede the comment line ${JSON.stringify(below)}`, async () => {
    const data = await parseYaml(`db:\n  password:\n${below}\n  host: h\n`);
    assert.deepEqual(data, { documents: [{ db: { password: "", host: "h" } }], warnings: [] });
  });

for (const text of ["a: #abc\n", "a:   #abc\nb: c\n", "a:\t##abc", "a:\n- #abc\n", "a: #abc\n  # more\n"])
  test(`a YAML value that starts with # causes a warning: ${JSON.stringify(text)}`, async () => {
    assert.equal((await parseYaml(text)).warnings[0]?.about, "comment");
  });

for (const path of String.raw`\\nas\share \\nas\reports \\dc1\netlogon Source=\\nas\a`.split(" "))
  test(`the network path ${path} in double quotes is unclear`, () => {
    assert.deepEqual(scanEnv(`A="${path}"`).unclear, [1]);
  });

test("keys that would get the same variable name are numbered", () => {
  assert.equal(formatEnv({ "a.b": "1", "a-b": "2", a_b: "3" }), "a_b_1=1\na_b_2=2\na_b=3\n");
});

test("a carriage return after a drive letter is written as an escape", () => {
  assert.equal(formatEnv({ A: "C:\r\nx" }), 'A="C:\\r\\nx"\n');
});

for (const [lineEnd, last] of [
  ["\\", ""],
  ["\\n\\", ""],
  ["", " # production"],
  ["", ";"],
])
  test(`an unquoted PEM value with ${lineEnd || last} is unclear`, () => {
    const text = `KEY=-----BEGIN KEY-----${lineEnd}\nAAAA${lineEnd}\n-----END KEY-----${last}\n`;
    assert.deepEqual(scanEnv(text).unclear, [1]);
  });
