// Collects the tests of published advisories and of the corpus of bad inputs, from test titles and the rows of their
// tables.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "@typescript/typescript6";

const ADVISORY = /(?<![\w%])(?:CVE-\d{4}-\d+|GHSA-[\w-]*\w|CL-\d[\d.]*\d[a-z]?)/;
/** "S3" names Amazon's service, so no bad input has that ID. */
const BAD_INPUT = /(?<![\w%.])(?!S3)[ACDHJKLPRSTUX]\d{1,2}(?![\w.])/;
const ANY_ID = new RegExp(`${ADVISORY.source}|${BAD_INPUT.source}`, "g");
const RANGE = /(?<![\w%])([A-Z])(\d+)(?: to |[–-])\1(\d+)/g;

export interface Mention {
  readonly ids: readonly string[];
  /** The title or row without its ids. */
  readonly says: string;
  /** Below test/. */
  readonly file: string;
}

const TESTS = join(import.meta.dirname, "../..");

export const advisoriesInTests = (): Mention[] => mentionsOf(ADVISORY);
export const badInputsInTests = (): Mention[] => mentionsOf(BAD_INPUT);

/** Every title and row that names such an id, by file and then as they stand there. */
function mentionsOf(id: RegExp): Mention[] {
  return globSync("**/*.ts", { cwd: TESTS, exclude: ["**/testdata"] })
    .sort()
    .flatMap((file) => {
      const text = readFileSync(join(TESTS, file), "utf8");
      return id.test(text) ? sentencesOf(text).map((sentence) => mentionOf(sentence, id, file)) : [];
    })
    .filter(({ ids, says }) => ids.length > 0 && says !== "");
}

function mentionOf(sentence: string, id: RegExp, file: string): Mention {
  const whole = sentence.replaceAll(RANGE, (_, letter, from, to) =>
    Array.from({ length: to - from + 1 }, (_, at) => `${letter}${Number(from) + at}`).join(", "),
  );
  const says = whole
    .replaceAll(ANY_ID, "")
    .replaceAll(/ ?\([\s,]*\)/g, "")
    .replace(/^(?:[\s,:]|and )+/, "")
    .replaceAll(/ {2,}/g, " ")
    .trim();
  return { ids: whole.match(new RegExp(id.source, "g")) ?? [], says, file };
}

function sentencesOf(text: string): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    const sentence = titleOf(node) ?? rowOf(node) ?? caseOf(node);
    if (sentence !== undefined) found.push(sentence);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("test.ts", text, ts.ScriptTarget.Latest));
  return found;
}

/** `test("title", …)` and its kin. */
function titleOf(node: ts.Node): string | undefined {
  if (!ts.isCallExpression(node) || !/^(test|describe)$/.test(nameOf(node.expression))) return undefined;
  return node.arguments[0] && textOf(node.arguments[0]);
}

/** `["id", "what", …]` or `refused("id", "what", …)`, whose last part may be the response. */
function rowOf(node: ts.Node): string | undefined {
  const parts = ts.isArrayLiteralExpression(node)
    ? node.elements
    : ts.isCallExpression(node)
      ? node.arguments
      : [];
  const [id = "", what, ...more] = parts.map(textOf);
  if (what === undefined || more.length === 0 || !isOnlyIds(id) || isOnlyIds(what)) return undefined;
  const response = more.at(-1);
  return `${id}: ${asCode(what)}${response === undefined ? "" : ` → ${asCode(response)}`}`;
}

function isOnlyIds(text: string): boolean {
  return text.replaceAll(ANY_ID, "").replaceAll(/[\s,]/g, "") === "";
}

/** `{ id: "id", says: "what", status: 400, message: "answer", … }` or `{ id: "id what", … }` */
function caseOf(node: ts.Node): string | undefined {
  if (!ts.isObjectLiteralExpression(node)) return undefined;
  const member = (name: string): string | undefined => {
    const found = node.properties.find((one) => one.name !== undefined && nameOf(one.name) === name);
    return found && ts.isPropertyAssignment(found) ? textOf(found.initializer) : undefined;
  };
  const id = member("id") ?? "";
  const says = member("says");
  if (says === undefined) return isOnlyIds(id) ? undefined : id;
  const response = [member("status"), member("message")].filter((part) => part !== undefined).join(" ");
  return `${id}: ${says}${response === "" ? "" : ` → ${response}`}`;
}

function nameOf(node: ts.Node): string {
  return ts.isIdentifier(node) ? node.text : "";
}

/** Text whose variable parts are dots, those of `"k".repeat(9)` too. */
function textOf(node: ts.Node): string | undefined {
  if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)) {
    const repeated = textOf(node.expression.expression);
    return repeated && `${repeated}…`;
  }
  if (ts.isStringLiteralLike(node) || ts.isNumericLiteral(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return node.head.text + node.templateSpans.map(({ literal }) => `…${literal.text}`).join("");
}

/** Formats an input that is no word or sentence as code. */
function asCode(text: string): string {
  if (/\w,? [\w']|^[A-Za-z]{2,}$/.test(text)) return text;
  return text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``;
}
