// A warning that means "this restricts less than you wrote" must be an error. So each one needs a reason.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { warningsIn } from "#test/warnings/find-warnings.ts";

const SOURCE = new URL("../../src/", import.meta.url);
const SERVING =
  "{apps/server/request,auth,backup,cluster,core,engines,http-api,integrations,lib/base,plugins,sdk}";
const LISTED_LENGTH = 64;

function warningsInSource(): Set<string> {
  const entries = globSync(`${SERVING}/**/*.ts`, { cwd: fileURLToPath(SOURCE) }).flatMap((file) => {
    const source = readFileSync(new URL(file, SOURCE), "utf8");
    const warnings = /warn/i.test(source) ? warningsIn(source) : [];
    return warnings.map((warning) => `${file}: ${warning.slice(0, LISTED_LENGTH).trim()}`);
  });
  return new Set(entries);
}

/** Each paragraph is a reason, in lines that start with `#`, and the warnings to which it applies. */
function listedWarnings(): Set<string> {
  const paragraphs = readFileSync(new URL("response-warnings.txt", import.meta.url), "utf8").split("\n\n");
  for (const paragraph of paragraphs) assert.match(paragraph, /^# /, "a paragraph starts with its reason");
  return new Set(paragraphs.flatMap((one) => one.split("\n")).filter((line) => /^[^#]/.test(line)));
}

test("response-warnings.txt has every response warning, and no others", () => {
  const [found, listed] = [warningsInSource(), listedWarnings()];
  assert.deepEqual(
    { unlisted: [...found.difference(listed)], stale: [...listed.difference(found)] },
    { unlisted: [], stale: [] },
  );
});

test("a warning is found in each way that a handler can give it, but a log entry is not", () => {
  const source = `
    const FOURTH = "fourth";
    function* warningsOf() { yield "first"; }
    function handle({ warn }, call) {
      warn("second");
      call.warn(isLong ? \`third \${name}\` : FOURTH);
      warnings.push("fifth " + name);
      for (const warning of problems()) warn(warning);
      logger.warn("logged");
      return { warnings: [...warningsOf(), ...(isShort ? ["sixth"] : [])] };
    }`;
  const expected = ["first", "second", "third …", "fourth", "fifth …", "problems()", "sixth"];
  assert.deepEqual(warningsIn(source), expected);
});
