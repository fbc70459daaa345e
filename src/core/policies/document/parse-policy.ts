// Parses the text of a policy into rules. Anything unknown is rejected, because a misread rule might grant
// what it should deny.
import { HclError } from "#lib/base/hcl/ast.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { parseRule } from "./parse-rule.ts";
import type { PathPattern } from "./path-pattern.ts";
import { POLICY_LIMITS } from "./policy-limits.ts";
import { quoted, rejecting, rejectPolicy } from "./reject-policy.ts";
import { type Constraints, listsAllowedValues, type Rule } from "./rule.ts";

export interface ParsedPolicy {
  readonly rules: readonly Rule[];
  /** The path of some rule contains a template. */
  readonly isTemplated: boolean;
}

/** Options that are stored with the policy, outside of its text. */
export type PolicyOptions = Pick<PathPattern, "allowsSlashes"> & Pick<Constraints, "matchesExactly">;

/** @param text HCL or JSON; not base64. @throws VaultError invalid_request, too_large */
export function parsePolicy(text: string, options: PolicyOptions = {}): ParsedPolicy {
  return policyOf(pathBlocks(text).map(parseRule), options);
}

/** Like `parsePolicy`, but a large policy lets the thread serve other requests in between. */
export async function parsePolicyInSlices(text: string, options: PolicyOptions = {}): Promise<ParsedPolicy> {
  return policyOf(await mapInSlices(pathBlocks(text), parseRule), options);
}

export function pathBlocks(text: string): readonly HclBlock[] {
  const reader = new HclReader(parseDocument(text));
  rejecting("name", () => reader.text("name"));
  const blocks = rejecting("path", () => reader.blocks("path", 1));
  const [unknown] = reader.unread();
  if (unknown) {
    const { name, position } = unknown.keys[0];
    throw rejectPolicy(`invalid key ${quoted(name)}`, position.line);
  }
  if (blocks.length > POLICY_LIMITS.maxRules) {
    throw new VaultError("too_large", `failed to parse policy: more than ${POLICY_LIMITS.maxRules} paths`);
  }
  return blocks;
}

function policyOf(read: readonly Rule[], options: PolicyOptions): ParsedPolicy {
  const rules = read.map((rule) => withOptions(rule, options));
  return { rules, isTemplated: rules.some((rule) => rule.pattern.isTemplate) };
}

function withOptions(rule: Rule, { allowsSlashes, matchesExactly }: PolicyOptions): Rule {
  const { pattern, constraints } = rule;
  const isExact = matchesExactly && constraints && listsAllowedValues(rule);
  if (!allowsSlashes && !isExact) return rule;
  return {
    ...rule,
    ...(allowsSlashes && { pattern: { ...pattern, allowsSlashes } }),
    ...(isExact && { constraints: { ...constraints, matchesExactly } }),
  };
}

function parseDocument(text: string): ReturnType<typeof parseHcl> {
  const { maxDepth, maxTextLength: maxLength } = POLICY_LIMITS;
  try {
    return parseHcl(text, { maxDepth, maxLength });
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    throwInvalid(`failed to parse policy: ${error.message}`);
  }
}
