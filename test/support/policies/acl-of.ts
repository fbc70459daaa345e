// Policies straight from text to verdicts.

import type { LiveGrant } from "#core/model/access-grant.ts";
import type { Acl, AclQuestion } from "#core/model/acl.ts";
import type { TemplateContext } from "#core/model/caller-identity.ts";
import { DelegatedAcl } from "#core/model/delegation.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import { type CompiledAcl, ROOT_ACL } from "#core/policies/matching/compiled-acl.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { Scope } from "#sdk/logical/delegator.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Parameter } from "#sdk/logical/request.ts";

/** One caller with these policies. */
export function aclOf(...texts: readonly string[]): CompiledAcl {
  return aclFrom(texts, undefined);
}

export function aclFrom(texts: readonly string[], templates: TemplateContext | undefined): CompiledAcl {
  return compileAcl(
    texts.flatMap((text) => parsePolicy(text).rules),
    templates,
  );
}

/** `{ "a/*": "read list" }` as a policy. */
export function policyText(rules: Readonly<Record<string, string>>): string {
  return Object.entries(rules)
    .map(([path, words]) => {
      const capabilities = words === "" ? [] : words.split(" ");
      return `path ${JSON.stringify(path)} { capabilities = ${JSON.stringify(capabilities)} }`;
    })
    .join("\n");
}

export const CONTROL_GROUP =
  'control_group = { factor "f" { identity { group_names = ["g"], approvals = 1 } } }';

/** One rule with further settings, such as constraints. */
export function ruleText(path: string, words: string, settings = ""): string {
  return `${policyText({ [path]: words }).slice(0, -1)}\n${settings}\n}\n`;
}

/** An access grant of everything that the policy `text` allows. @param gives as its record describes that */
export function grantOf(request: string, text: string, gives: Scope = { policies: [] }): LiveGrant {
  const scope = aclOf(text);
  const acl = new DelegatedAcl({ scope, delegator: ROOT_ACL, recipient: aclOf(), within: "" });
  return { grant: { request, gives } as LiveGrant["grant"], acl };
}

export interface QuestionDetails {
  body?: Readonly<Record<string, unknown>>;
  query?: Readonly<Record<string, string | readonly string[]>>;
  wrapTtlSeconds?: number;
  needsSudo?: boolean;
  /** Of the path. Default: it keeps parameters as they came. */
  fields?: Fields;
}

export function may(acl: Acl, operation: Operation, path: string, details: QuestionDetails = {}): boolean {
  return acl.allows(questionOf(operation, path, details));
}

export function questionOf(operation: Operation, path: string, details: QuestionDetails = {}): AclQuestion {
  const parameters = new Map<string, Parameter>(Object.entries(details.query ?? {}));
  for (const [name, value] of Object.entries(details.body ?? {})) {
    parameters.set(name, new RawJson(utf8(JSON.stringify(value))));
  }
  const { wrapTtlSeconds, needsSudo = false, fields } = details;
  return { operation, path, parameters, fields, wrapTtlSeconds, needsSudo };
}
