import assert from "node:assert/strict";
import { test } from "node:test";
import { Composer, parseAllDocuments } from "yaml";
import { parseManifest } from "#sdk/framework/kubernetes/label-selector.ts";
import { parseYamlDocuments, requireYamlSize } from "#sdk/framework/parse-yaml.ts";

const TEXTS = [
  "",
  "# only a comment\n",
  "a: &x 1 # one\nb: *x\n---\na: 2\n",
  "a: 1\nb:\n  c: 1\n  c: 2\n",
  "x: {a: 1, 'a': 2}",
  "1: a\n'1': b\n",
  "a: 1\n---\nb: [c\n",
  "a: 1\n]\n",
  "a: !custom 1\n",
  "a: !custom 1\nb: [,,,]\n",
  "%YAML 1.1\n---\n<<: {a: 1}\n<<: {b: 1}\n",
];

for (const text of TEXTS) {
  test(`${JSON.stringify(text)} is parsed as the library parses it`, async () => {
    const expected = [...parseAllDocuments(text)];
    const mistake = expected.flatMap(({ errors }) => errors)[0]?.linePos?.[0];
    const parsed = await parseYamlDocuments(text);
    if ("mistake" in parsed) assert.deepEqual(parsed.mistake, mistake);
    else assert.deepEqual(parsed.documents.map(String), expected.map(String));
  });
}

test("only the first of many errors is created", async (t) => {
  const { compose } = Composer.prototype;
  const counts: number[] = [];
  t.mock.method(
    Composer.prototype,
    "compose",
    function* (this: Composer, ...args: Parameters<typeof compose>) {
      for (const document of compose.apply(this, args)) {
        counts.push(document.errors.length);
        yield document;
      }
    },
  );
  await parseYamlDocuments("[,,,,]");
  assert.deepEqual(counts, [1]);
});

test("other work runs while a large mapping is parsed", async () => {
  const text = Array.from({ length: 20_000 }, (_, at) => `k${at}: v\n`).join("");
  let turns = 0;
  const timer = setInterval(() => turns++, 1);
  const parsed = await parseYamlDocuments(`${text}k0: v\n`).finally(() => clearInterval(timer));
  assert.deepEqual(parsed, { mistake: { line: 20_001, col: 1 } });
  assert.ok(turns > 0);
});

test("a Kubernetes manifest has at most 1,000 anchors and aliases", async () => {
  const pairs = (length: number) => Array.from({ length }, (_, at) => `- &a${at} 1\n- *a${at}\n`).join("");
  assert.deepEqual(await parseManifest(pairs(500)), Array(1000).fill(1));
  assert.equal(await parseManifest(pairs(501)), undefined);
});

test("YAML that would block a thread is rejected with the limit", async () => {
  await requireYamlSize("content", "  key: value\n".repeat(24_000));
  await assert.rejects(requireYamlSize("content", `[${"a,".repeat(70_000)}]`), /content: .*200,000 tokens/);
});

test("nesting that would overflow the stack is a mistake", async () => {
  assert.ok("mistake" in (await parseYamlDocuments(`a: {${"b: ".repeat(20_000)}c}`)));
});
