// The policies of a directory, and the source of each rule.
import { isDeepStrictEqual } from "node:util";
import { DEFAULT_POLICY_TEXT, fixedPolicy } from "#core/policies/built-in-policies.ts";
import { wordsOf } from "#core/policies/capability-set.ts";
import { problemsOf } from "#core/policies/document/ineffective-rules.ts";
import { type PolicyOptions, parsePolicy, pathBlocks } from "#core/policies/document/parse-policy.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { type LibraryEntry, segmentsIn } from "#core/policies/policy-library.ts";
import { DEFAULT_POLICY, normalizePolicyName } from "#sdk/logical/policy-names.ts";
import type { Omission } from "./acceptances.ts";
import type { Message, RuleSource } from "./report.ts";

export interface SourceFile {
  /** As shown to the user. */
  readonly file: string;
  /** Relative to the directory, without the extension. */
  readonly name: string;
  readonly text: string;
}

export interface PolicyDirectory {
  readonly files: SourceFile[];
  readonly omissions: Omission[];
  /** Disabled files and templates, which only cause a warning. */
  readonly inactive: Omission[];
}

const BUILT_IN = "(built-in policy)";

/** A JSON policy may be generated from the HCL file beside it. */
function haveSameRules(first: readonly Rule[], second: readonly Rule[]): boolean {
  const withoutLines = (rules: readonly Rule[]): Set<Rule> =>
    new Set(rules.map((rule) => ({ ...rule, line: 0 })));
  return isDeepStrictEqual(withoutLines(first), withoutLines(second));
}

export class PolicyFiles {
  readonly warnings: Message[] = [];
  /** The rules that a write would reject. They are evaluated, as those of a stored policy are. */
  readonly rejected: Message[] = [];
  readonly omissions: Omission[] = [];
  /** The paths of the namespaces that have a policy file. */
  readonly namespaces = new Set<string>();
  readonly #files = new Map<string, LibraryEntry>();
  readonly #builtIn = new Map<string, LibraryEntry>();
  readonly #sources = new Map<Rule, RuleSource>();

  get count(): number {
    return this.#files.size;
  }

  /** Without those of built-in policies. */
  get rules(): RuleSource[] {
    return [...this.#sources.values()].filter(({ file }) => file !== BUILT_IN);
  }

  has(namespacePath: string, name: string): boolean {
    return this.#files.has(namespacePath.toLowerCase() + name);
  }

  /** @throws VaultError */
  add({ file, name: given, text }: SourceFile, options: ReadonlyMap<string, PolicyOptions>): void {
    const name = normalizePolicyName(given);
    const other = this.#files.get(name);
    if (other) {
      const message = `another file also defines the policy ${name}`;
      if (!haveSameRules(other.parsed?.rules ?? [], parsePolicy(text, options.get(name)).rules))
        this.omissions.push({ file, line: 0, message });
      return;
    }
    this.namespaces.add(given.slice(0, given.lastIndexOf("/") + 1));
    if (fixedPolicy(name))
      this.warnings.push({ file, line: 0, message: `ignored, because the ${name} policy cannot be changed` });
    else this.#files.set(name, this.#parse(file, text, options.get(name)));
  }

  find(namespacePath: string, name: string): LibraryEntry | undefined {
    const fixed = fixedPolicy(name);
    const own = fixed ? undefined : this.#files.get(namespacePath.toLowerCase() + name);
    if (own || (!fixed && name !== DEFAULT_POLICY)) return own;
    const entry = this.#builtIn.get(name) ?? this.#parse(BUILT_IN, fixed?.text ?? DEFAULT_POLICY_TEXT);
    this.#builtIn.set(name, entry);
    return entry;
  }

  sourcesOf(rules: Iterable<Rule>): RuleSource[] {
    return [...rules].flatMap((rule) => this.#sources.get(rule) ?? []);
  }

  #parse(file: string, text: string, options?: PolicyOptions): LibraryEntry {
    const parsed = parsePolicy(text, options);
    // A parsed policy does not keep its paths as written.
    for (const [index, block] of pathBlocks(text).entries()) {
      const rule = parsed.rules[index] as Rule;
      const { line, capabilities } = rule;
      this.#sources.set(rule, {
        file,
        line,
        path: block.labels[0] ?? "",
        capabilities: wordsOf(capabilities),
      });
    }
    for (const { line, message, restrictsLess } of problemsOf(parsed.rules))
      (restrictsLess ? this.rejected : this.warnings).push({ file, line, message });
    const size = { bytes: Buffer.byteLength(text), segments: segmentsIn(parsed.rules) };
    return { ...size, parsed, version: 0, expiresAtMs: Number.POSITIVE_INFINITY };
  }
}
