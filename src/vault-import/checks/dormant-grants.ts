// Finds the parts of a policy that grant nothing on the old server, but would grant access in Coffer. Pure.
import { bitOfOperation } from "#core/policies/capability-set.ts";
import type { ParameterValue, Rule } from "#core/policies/document/rule.ts";
import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import { grantsBelow } from "./policy-reach.ts";

/** Stands for the text that a wildcard matches. */
const SAMPLE = "NAME";

/** @returns a path at or below `target` on which the rules grant `create` but not `update` */
export function dormantCreate(rules: readonly Rule[], target: string): string | undefined {
  const isFolder = target.endsWith("/");
  const creating = grantsBelow(rules.filter(createsOnly), isFolder ? target : `${target}/`);
  if (creating.length === 0) return undefined;
  // A template's value depends on the caller, so no other rule is sure to override it.
  if (creating.some(({ pattern }) => pattern.isTemplate)) return isFolder ? target + SAMPLE : target;
  const acl = compileAcl(rules, undefined);
  const paths = isFolder ? [SAMPLE, ...creating.map(matchedName)].map((name) => target + name) : [target];
  return paths.find((path) => {
    const granted = acl.capabilities(path);
    return granted.includes("create") && !granted.includes("update");
  });
}

function createsOnly({ capabilities }: Rule): boolean {
  return (capabilities & bitOfOperation("create")) !== 0 && (capabilities & bitOfOperation("update")) === 0;
}

/** A last path segment that the rule matches. */
function matchedName({ pattern }: Rule): string {
  const last = pattern.parts.join("").split("/").at(-1) ?? "";
  if (last === "+" || last === "") return SAMPLE;
  return pattern.isPrefix ? last + SAMPLE : last;
}

/** @returns why the import stops, if the rules allow a number */
export function numberFault(rules: readonly Rule[]): string | undefined {
  const parameters = dormantNumbers(rules);
  if (parameters.length === 0) return undefined;
  return `has a number in the allowed_parameters of ${parameters.join(", ")}, which matches a request only in Coffer: quote or replace it, then import again`;
}

/**
 * Vault compares a policy's number with a request's JSON text, so the number matches nothing.
 * @returns the parameters that allow a number without also allowing it as a string
 */
export function dormantNumbers(rules: readonly Rule[]): string[] {
  const names = rules
    .flatMap(({ constraints }) => [...(constraints?.allowed ?? [])])
    .filter(([, values]) => {
      const listed = new Set(values);
      return (
        !listed.has("*") &&
        values.some((value) => (typeof value === "number" ? !listed.has(`${value}`) : hasNumber(value)))
      );
    })
    .map(([name]) => name);
  return [...new Set(names)];
}

function hasNumber(value: ParameterValue): boolean {
  return typeof value === "object" ? Object.values(value).some(hasNumber) : typeof value === "number";
}
