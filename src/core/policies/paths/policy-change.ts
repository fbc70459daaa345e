// Computes the new record of a policy from the stored one and the request.
import type { JsonValue } from "#lib/base/json/raw-json.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Field, type FieldValues, givesAnyRight, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, longText } from "#sdk/logical/fields/form.ts";
import { boolean, integer, jsonOf, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { decodePolicyText } from "../document/decode-policy.ts";
import { problemsOf } from "../document/ineffective-rules.ts";
import { parsePolicyInSlices } from "../document/parse-policy.ts";
import { nameProblem } from "../document/policy-name.ts";
import type { Rule } from "../document/rule.ts";
import type { PolicyRecord } from "../policy-record.ts";

const MAX_PROBLEMS = 20;
const UNIX_SECONDS = /^\d{1,11}$/;

/** A field for an expiry time: RFC 3339 or Unix seconds, read as milliseconds. JSON's null means never. */
function endTime(description: string): Field<number | "never"> {
  return {
    type: "string",
    description,
    expected: "a date and time (RFC 3339, or seconds since 1970)",
    parse: (parameter) => timeOf(jsonOf(parameter)),
  };
}

function timeOf(value: JsonValue): number | "never" | undefined {
  if (value === null) return "never";
  const text = typeof value === "number" ? String(value) : value;
  if (typeof text !== "string") return undefined;
  if (UNIX_SECONDS.test(text)) return Number(text) * 1000;
  return parseRfc3339(text);
}

export const policyFields = {
  name: text("The name of the policy."),
  policy: givesAnyRight(longText("The policy: HCL or JSON, or base64 of either.")),
  cas: integer("Check-and-set: the current version. 0 or -1: the policy must not exist yet."),
  cas_required: narrowing(boolean("Require `cas` for later changes.")),
  expiration: narrowing(endTime("Time when the policy expires.")),
  ttl: seconds("Duration after which the policy expires."),
  allow_wildcards_in_identity_templates: apiOnly(boolean("Only false is supported.")),
  allow_slashes_in_identity_templates: boolean(
    "Allow slashes in template values, such as the path of a GitLab project. The value a/b then gives access to paths under a. If omitted, the current setting is kept.",
  ),
  exact_allowed_parameters: narrowing(
    boolean(
      "Match each value against `allowed_parameters` as a whole, as Vault before 1.21 does. If omitted, the current setting is kept.",
    ),
  ),
};
export type SentPolicy = FieldValues<typeof policyFields>;

export interface PolicyChange {
  record: PolicyRecord;
  warnings: readonly string[];
}

const SLASHES =
  "allow_slashes_in_identity_templates: a caller with the value a/b gets access to paths under a, so users must not be able to choose this value";

export interface ChangeInput {
  name: string;
  /** The stored policy, unless it has expired. */
  stored: PolicyRecord | undefined;
  sent: SentPolicy;
  nowMs: number;
  /** By an import or a recovery, which keeps ineffective rules. */
  isRestored?: boolean;
}

/** Replaces the policy. @throws VaultError invalid_request, too_large */
export function replacePolicy(input: ChangeInput): Promise<PolicyChange> {
  const { stored, sent } = input;
  const isCasRequired = sent.cas_required ?? false;
  checkVersion(stored, sent.cas, isCasRequired || stored?.casRequired === true);
  return changed(input, { casRequired: isCasRequired, text: sent.policy ?? "" });
}

/** Changes only the given fields. @throws VaultError invalid_request, too_large */
export function patchPolicy(input: ChangeInput): Promise<PolicyChange> {
  const { stored, sent } = input;
  if (!stored) throwInvalid("policy not found");
  // A patch is applied to the record that the transaction read, so it needs no `cas`.
  checkVersion(stored, sent.cas, false);
  const kept = sent.expiration === undefined && sent.ttl === undefined ? stored.expiresAtMs : undefined;
  return changed(input, {
    casRequired: sent.cas_required ?? stored.casRequired,
    text: sent.policy ?? stored.text,
    ...(kept !== undefined && { expiresAtMs: kept }),
  });
}

async function changed(
  { name, stored, sent, nowMs, isRestored }: ChangeInput,
  content: Pick<PolicyRecord, "text" | "casRequired" | "expiresAtMs">,
): Promise<PolicyChange> {
  if (sent.allow_wildcards_in_identity_templates) {
    throwInvalid(
      "allow_wildcards_in_identity_templates cannot be true: users could widen a rule by their choice of name",
    );
  }
  if (content.text === "") throwInvalid("'policy' parameter not supplied or empty");
  const text = decodePolicyText(content.text);
  const { isTemplated, rules } = await parsePolicyInSlices(text);
  const warnings = isRestored || sent.policy === undefined ? [] : checkRules(name, rules);
  const expiresAtMs = content.expiresAtMs ?? endOf(sent, nowMs);
  if (expiresAtMs !== undefined) rejectEnd(name, expiresAtMs, nowMs);
  // `vault policy write` cannot send these settings, and must not change access by omitting them.
  const allowsSlashes = sent.allow_slashes_in_identity_templates ?? stored?.allowsSlashes;
  const matchesExactly = sent.exact_allowed_parameters ?? stored?.matchesExactly;
  const record = {
    name,
    text,
    version: (stored?.version ?? 0) + 1,
    casRequired: content.casRequired,
    modifiedAtMs: nowMs,
    ...(allowsSlashes && { allowsSlashes: true }),
    ...(matchesExactly && { matchesExactly }),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
  };
  return {
    record,
    warnings: allowsSlashes && isTemplated ? [...warnings, SLASHES] : warnings,
  };
}

/** @returns warnings about rules that grant less than they say @throws VaultError if one restricts less */
function checkRules(name: string, rules: readonly Rule[]): string[] {
  const problems = problemsOf(rules);
  const described = (some: typeof problems): string[] => [
    ...some.slice(0, MAX_PROBLEMS).map(({ line, message }) => `line ${line}: ${message}`),
    ...(some.length > MAX_PROBLEMS ? [`and ${some.length - MAX_PROBLEMS} more`] : []),
  ];
  const errors = described(problems.filter(({ restrictsLess }) => restrictsLess));
  if (errors.length > 0) throwInvalid(`the policy would not restrict as written: ${errors.join("; ")}`);
  const ofName = nameProblem(name);
  if (ofName !== undefined) throwInvalid(ofName);
  return described(problems);
}

/** @param cas 0 or -1: the policy must not exist */
function checkVersion(stored: PolicyRecord | undefined, cas: number | undefined, isRequired: boolean): void {
  if (cas === undefined) {
    if (isRequired) throwInvalid("check-and-set parameter required for this call");
    return;
  }
  if (cas === -1) {
    if (!stored) return;
    throwInvalid("check-and-set parameter set to -1 on existing entry");
  }
  if (cas !== (stored?.version ?? 0)) {
    throwInvalid("check-and-set parameter did not match the current version");
  }
}

function endOf(sent: SentPolicy, nowMs: number): number | undefined {
  if (sent.expiration !== undefined && sent.ttl !== undefined) {
    throwInvalid("cannot supply both 'expiration' and 'ttl' for policies");
  }
  if (sent.ttl !== undefined) return nowMs + sent.ttl * 1000;
  return sent.expiration === "never" ? undefined : sent.expiration;
}

function rejectEnd(name: string, expiresAtMs: number, nowMs: number): void {
  if (expiresAtMs <= nowMs) {
    throwInvalid("refusing to update policy as expiration time has already elapsed");
  }
  if (name === DEFAULT_POLICY) throwInvalid("the default policy cannot expire");
}
