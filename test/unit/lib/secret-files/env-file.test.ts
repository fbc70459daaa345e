// Where an unquoted .env value ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { scanEnv } from "#lib/secret-files/env-file.ts";

const JWT = "A_b.".repeat(16);

for (const text of ["A = #Made4up", "A= ##Made4up", "export A=\t#Made 4up"])
  test(`${JSON.stringify(text)} is an empty value with a reported comment`, () => {
    const { values, commented } = scanEnv(text);
    assert.deepEqual({ values, commented }, { values: { A: "" }, commented: [1] });
  });

test("a wrapped JWT needs quotes", () => assert.deepEqual(scanEnv(`A=${JWT}\nMade4.up_X`).unclear, [1]));

test("comments are distinguished from values that start with #", () => {
  const { values } = scanEnv("A= # note\nB= ## note\nC=#c\nD = '#d'\nE=e #note");
  assert.deepEqual(values, { A: "", B: "", C: "#c", D: "#d", E: "e" });
});

test("a bare variable name does not continue a JWT", () => {
  assert.deepEqual(scanEnv(`A=${JWT}\nhttp_proxy`).values, { A: JWT });
});

for (const text of [
  "A=-Xmx1g \\\n  -Dpassword=Made4up",
  "A=https://example.com/?a=1&\\\nsig=Made4up",
  "A=Server=db;\\\nPWD=Made4up",
  "A=Made\\\nup=4",
  "A=Server=db\\\n;Password=Made4up",
  "A=C:\\bin\\\n;D:\\bin",
  "A=Made\\\n#4up",
  "A=\\\nPASSWORD=Made4up",
  "A=x \\\n# note\n  -Dp=Made4up",
  "A=user=app,\n# note\n  password=Made4up",
  "A=user=app,\n  password=Made4up",
])
  test(`the continued value in ${JSON.stringify(text)} needs quotes`, () => {
    assert.deepEqual(scanEnv(text).unclear, [1]);
  });

for (const [text, values] of [
  ["A=C:\\logs\\\n#B=0\nB=x,\n; note\nC=1", { A: "C:\\logs\\", B: "x,", C: "1" }],
  ["A=Made4up\\\nB=1", { A: "Made4up\\", B: "1" }],
  ["  a=C:\\\n  b=.\\logs\\\n  c=x,\n  d=1", { a: "C:\\", b: ".\\logs\\", c: "x,", d: "1" }],
] as const)
  test(`each line of ${JSON.stringify(text)} is a variable`, () => {
    assert.deepEqual(scanEnv(text).values, values);
  });

for (const text of ['A={"p":"Made #4up"}', "A=[a, #b]", 'A={"p":"}\\" #4up"}', "A=-Dp='Made #4up'"])
  test(`the # inside ${JSON.stringify(text)} is reported`, () => {
    assert.deepEqual(scanEnv(text).commented, [1]);
  });

test("a comment after an unquoted value is reported", () => {
  const { values, commented } = scanEnv("A=Made #4up\nB='b' # note\nC= # note\nD={\"d\":1} # see {d}");
  assert.deepEqual(values, { A: "Made", B: "b", C: "", D: '{"d":1}' });
  assert.deepEqual(commented, [1, 4]);
});

for (const text of [
  "A=-----BEGIN X-----\nab\nB=-----BEGIN X-----\ncd\n-----END X-----",
  "A = <<eot\nb=c\neot",
  "A=$(cat <<EOF\nb=c\nEOF\n)",
  "read -r A <<EOF\nb=c\nEOF",
  " A<< EOF\nb=c\nEOF",
])
  test(`${JSON.stringify(text)} needs quotes`, () => assert.deepEqual(scanEnv(text).unclear, [1]));
