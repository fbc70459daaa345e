// Parses `NAME.test.hcl`. Unknown keys are rejected, because a test that ignores one could pass by mistake.
import { parseTemplateExpression } from "#core/model/template-expression.ts";
import type { PolicyOptions } from "#core/policies/document/parse-policy.ts";
import { plainValue } from "#core/policies/document/parse-rule.ts";
import { quoted } from "#core/policies/document/reject-policy.ts";
import { describeDurationFault, parseDurationSeconds } from "#lib/base/duration.ts";
import { HclError, type HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { DEFAULT_POLICY, normalizePolicyName, normalizePolicyNames } from "#sdk/logical/policy-names.ts";
import { Acceptances, type AcceptedScope, FINDING_FILTERS } from "./acceptances.ts";
import { type Question, requestPath } from "./evaluator.ts";
import type { SourceFile } from "./policy-files.ts";
import type { FindingKind, Message, TestResult, Verdict } from "./report.ts";
import { OPERATIONS, PLUGIN, type Routes } from "./routes.ts";
import type { Identity } from "./traced-acl.ts";

export interface TestCase extends Pick<TestResult, "name" | "file" | "line" | "expected"> {
  readonly question: Question;
  /** The directory of its file, with a trailing slash; "" if the test names its namespace. */
  readonly directory: string;
}

const VERDICTS: readonly Verdict[] = ["allow", "deny", "approval"];
const FINDINGS: readonly FindingKind[] = ["now_denied", "now_allowed", "unsupported", "undecidable"];

export class TestFiles {
  readonly cases: TestCase[] = [];
  readonly acceptances = new Acceptances();
  readonly warnings: Message[] = [];
  readonly options = new Map<string, PolicyOptions & Omit<Message, "message">>();
  readonly #routes: Routes;

  /** @param routes receives the declared mounts */
  constructor(routes: Routes) {
    this.#routes = routes;
  }

  /** @returns false for a policy, whose name can also end in `.test`. @throws HclError, VaultError */
  add({ file, name, text }: SourceFile): boolean {
    if (!name.endsWith(".test")) return false;
    const reader = new HclReader(parseHcl(text));
    if (reader.object.items.length === 0) this.warnings.push({ file, line: 0, message: "contains no tests" });
    if (reader.object.items.every(({ keys }) => ["path", "name"].includes(keys[0].name))) return false;
    for (const block of reader.blocks("mount", 1)) this.#addMount(block);
    for (const block of reader.blocks("policy", 1)) this.#addOptions(file, block);
    const directory = name.slice(0, name.lastIndexOf("/") + 1);
    for (const block of reader.blocks("test", 1)) this.cases.push(readTest(file, directory, block));
    for (const { labels, object, position } of reader.blocks("accept", 1))
      this.acceptances.add(
        { name: labels[0] ?? "", file, line: position.line },
        readScope(new HclReader(object)),
      );
    rejectUnknownKeys(reader);
    return true;
  }

  #addMount({ labels: [label = ""], object }: HclBlock): void {
    const reader = new HclReader(object);
    const path = `${withoutSlashes(label)}/`;
    const full = namespaceIn(reader) + path;
    const type = reader.text("type") ?? reject(reader, "type", "is required");
    rejectUnknownKeys(reader);
    if (type !== PLUGIN && !this.#routes.engineOf({ path, type }))
      reject(
        reader,
        "type",
        `${quoted(type)} is not a built-in ${path.startsWith("auth/") ? "auth method" : "secrets engine"}`,
      );
    if ((this.#routes.declared.get(full) ?? type) !== type)
      reject(reader, "type", `differs from another declaration of ${full}`);
    this.#routes.declared.set(full, type);
  }

  #addOptions(file: string, { labels: [label = ""], object, position }: HclBlock): void {
    const reader = new HclReader(object);
    const name = normalizePolicyName(label);
    if (this.options.has(name)) reject(reader, "policy", `${quoted(name)} is declared twice`);
    const allowsSlashes = reader.flag("allow_slashes_in_identity_templates") ?? false;
    const matchesExactly = reader.flag("exact_allowed_parameters") ?? false;
    this.options.set(name, { allowsSlashes, matchesExactly, file, line: position.line });
    rejectUnknownKeys(reader);
  }
}

function readScope(reader: HclReader): AcceptedScope {
  const glob = reader.text("file");
  const scope = glob === undefined ? findingScope(reader) : fileScope(reader, glob);
  rejectUnknownKeys(reader);
  return scope;
}

function findingScope(reader: HclReader): AcceptedScope {
  const kind = oneOf(reader, "finding", FINDINGS);
  if (!reader.text("path")) reject(reader, "path", "is required");
  return { kind, globs: new Map(FINDING_FILTERS.map((key) => [key, reader.text(key) ?? "*"])) };
}

function fileScope(reader: HclReader, glob: string): AcceptedScope {
  const maxEntries = Number(reader.text("max_entries") ?? 0);
  if (!Number.isSafeInteger(maxEntries) || maxEntries < 0)
    reject(reader, "max_entries", "must be an integer of at least 0");
  return { kind: "file", glob, maxEntries };
}

function readTest(
  file: string,
  directory: string,
  { labels: [name = ""], object, position }: HclBlock,
): TestCase {
  const reader = new HclReader(object);
  const named = reader.texts("policies") ?? reject(reader, "policies", "is required");
  const operation = oneOf(reader, "operation", OPERATIONS);
  const path = reader.text("path")?.replace(/^\//, "") || reject(reader, "path", "is required");
  const wrapTtl = parseDurationSeconds(reader.text("wrap_ttl") ?? "0");
  if (typeof wrapTtl !== "number") reject(reader, "wrap_ttl", describeDurationFault(wrapTtl));
  const home = namespaceIn(reader);
  const question: Question = {
    policies: normalizePolicyNames(reader.flag("no_default_policy") ? named : [...named, DEFAULT_POLICY]),
    home,
    namespacePath: home,
    operation,
    path: requestPath(path, operation),
    identity: identityIn(reader),
    parameters: Object.fromEntries(
      pairsIn(reader, "parameters").map(([key, value]) => [key, plainValue(value)]),
    ),
    wrapTtlSeconds: wrapTtl || undefined,
  };
  const expected = oneOf(reader, "expect", VERDICTS);
  rejectUnknownKeys(reader);
  const hasNamespace = reader.text("namespace") !== undefined;
  return { name, file, line: position.line, expected, question, directory: hasNamespace ? "" : directory };
}

function identityIn(reader: HclReader): Identity {
  const values = new Map<string, string>();
  for (const [name, value] of pairsIn(reader, "identity")) {
    const expression = parseTemplateExpression(name) ?? parseTemplateExpression(`identity.${name}`);
    if (!expression) throw unfit(value, `${quoted(name)} is not an identity template, such as "entity.name"`);
    values.set(JSON.stringify(expression), toText(value));
  }
  return { isComplete: true, valueOf: (expression) => values.get(JSON.stringify(expression)) };
}

function pairsIn(reader: HclReader, key: string): [string, HclValue][] {
  const items = reader.blocks(key).flatMap(({ object }) => object.items);
  if (items.some(({ keys }) => keys.length > 1)) reject(reader, key, "must contain only NAME = VALUE");
  return items.map(({ keys, value }) => [keys[0].name, value]);
}

function namespaceIn(reader: HclReader): string {
  const name = withoutSlashes(reader.text("namespace") ?? "");
  return name === "" || name === "root" ? "" : `${name}/`;
}

function oneOf<T extends string>(reader: HclReader, key: string, words: readonly T[]): T {
  const given = reader.text(key);
  return words.find((word) => word === given) ?? reject(reader, key, `must be one of ${words.join(", ")}`);
}

function rejectUnknownKeys(reader: HclReader): void {
  const [unknown] = reader.unread();
  if (unknown) reject(reader, unknown.keys[0].name, "is not a valid key");
}

function reject(reader: HclReader, key: string, reason: string): never {
  throw new HclError("value", reader.positionOf(key), `${key} ${reason}`);
}
