// A parameter of a path. Types are converted as leniently as in Vault.
import type { Parameter } from "../request.ts";

export interface Field<T> {
  /** For help and OpenAPI. */
  type: "string" | "integer" | "number" | "boolean" | "array" | "object" | "duration" | "any";
  description: string;
  /** Completes the error message "expected …". */
  expected: string;
  /** `undefined`: the value is invalid. Never throws. */
  parse(parameter: Parameter): T | undefined;
  /** Marked as secret in OpenAPI and never part of a message. */
  sensitive?: boolean;
  /** Its texts are the same in upper and lower case. Policies compare them so. */
  isCaseless?: true;
  /**
   * For a text that another system interprets, such as a URL path. Policies apply these in addition to their
   * own comparison, with the values of `allowed_parameters` or `denied_parameters`.
   */
  interpretations?: {
    areAllAllowed(patterns: readonly string[], text: string): boolean;
    isAnyDenied(patterns: readonly string[], text: string): boolean;
  };
  /**
   * Whoever the written record lets in later gets what this names: policies, or the rights of a group or an
   * account. "own": the caller must have the policies too, or `sudo` on the path (core/model/given-policies.ts).
   * "any": all but `root`, as in Vault, so that a right to write the path is a right to everything.
   * docs/concepts/policies.md lists these paths. "path": others get what is read at this path, so the caller
   * must be allowed to read there.
   */
  givesRights?: "own" | "any" | "path";
  /**
   * It bounds what others may do, and for how long. test/security/bounds.md names the test of each such
   * bound.
   */
  narrows?: true;
  /** A list of what is allowed: an empty one allows nothing, where an empty bound holds nobody back. */
  isAllowList?: true;
  /** A text that names several things, with commas between them. Policies judge each of them. */
  hasCommas?: true;
  /** Vault has the parameter. Here it is dropped with a warning, which lets nobody do more. */
  isIgnored?: true;
  /** This is an old name of that parameter. What a policy says of either holds for both. */
  currentName?: string;
  /** Many leave out this beginning of its name. The rest means it too, where no field has that name. */
  prefix?: "token_";
}

/** A parameter under the name that it had before. */
export function oldNameOf<T>(currentName: string, field: (description: string) => Field<T>): Field<T> {
  return { ...field(`Deprecated alias of ${currentName}.`), currentName };
}

/** Marks what gives any right, as in Vault. For paths that Vault does not have there is `givenPolicies`. */
export function givesAnyRight<T>(field: Field<T>): Field<T> {
  return { ...field, givesRights: "any" };
}

/** Marks a setting that bounds what others may do (`narrows`). */
export function narrowing<T>(field: Field<T>): Field<T> {
  return { ...field, narrows: true };
}

/** Marks a list of what others may do (`isAllowList`). */
export function allowing<T>(field: Field<T>): Field<T> {
  return { ...narrowing(field), isAllowList: true };
}

/** The declared name of what a parameter means. */
export function declaredName(fields: Fields, given: string): string | undefined {
  if (Object.hasOwn(fields, given)) return given;
  const whole = `token_${given}`;
  return Object.hasOwn(fields, whole) && fields[whole]?.prefix ? whole : undefined;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;

/** Values by name, without absent parameters. */
export type FieldValues<F extends Fields> = {
  readonly [Name in keyof F]?: F[Name] extends Field<infer T> ? T : never;
};
