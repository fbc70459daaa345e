// A parameter of a path. Types are converted as leniently as in Vault.
import type { Parameter } from "../request.ts";

/** Declared with the functions of form.ts. */
export interface FormHints {
  readonly choices?: readonly string[];
  /** What a form saves for an emptied number, since the handler may take 0 literally. */
  readonly default?: string;
  /** The field whose value is the default. */
  readonly defaultFrom?: string;
  /** Once true, it stays true. */
  readonly irreversible?: boolean;
  readonly hidden?: boolean;
  /** The current name of a deprecated parameter. */
  readonly aliasOf?: string;
  /** Needs a text area. "pem": a list whose items are PEM blocks. */
  readonly multiline?: boolean | "pem";
  /** The field applies only in these cases. */
  readonly cases?: readonly FormCase[];
}

export type FormCase = {
  /** Any of these: a selected choice or database type, or the name of a field that is set. */
  readonly when: readonly string[];
  readonly description: string;
  readonly hidden?: boolean;
  readonly multiline?: boolean | "pem";
};

export interface Field<T> {
  /** For help and OpenAPI. */
  type: "string" | "integer" | "number" | "boolean" | "array" | "object" | "duration" | "any";
  description: string;
  /** Completes the error message "expected …". */
  expected: string;
  /** `undefined`: the value is invalid. Never throws. */
  parse(parameter: Parameter): T | undefined;
  /** The value of an omitted parameter, for OpenAPI and forms. The handler still has to apply it. */
  byDefault?: true;
  form?: FormHints;
  /** Marked as secret in OpenAPI and never part of a message. */
  sensitive?: boolean;
  /** Policies compare its values case-insensitively. */
  isCaseless?: true;
  /**
   * For a string that another system interprets, such as a URL path. Policies apply these to
   * `allowed_parameters` and `denied_parameters` in addition to their own comparison.
   */
  interpretations?: {
    areAllAllowed(patterns: readonly string[], text: string): boolean;
    /** @param textOf reads another parameter of the request; `undefined` unless it is a string */
    isAnyDenied(
      patterns: readonly string[],
      text: string,
      textOf: (name: string) => string | undefined,
    ): boolean;
  };
  /**
   * The record grants what this field names (policies, or a group's or account's permissions) to later
   * callers.
   * - "own": the writer must have the policies too, or `sudo` on the path (core/model/given-policies.ts).
   * - "any": anything but `root`, as in Vault, so write access allows privilege escalation.
   *   docs/concepts/policies.md lists these paths.
   * - "path": others get what is read at this path, so the writer must be allowed to read it.
   */
  grantsAccess?: "own" | "any" | "path";
  /** With "own": a read below this path of any such mount can include others, so its deny rules count. */
  readsBelow?: string;
  /** Constrains what others may do, or for how long. test/security/bounds.md names each constraint's test. */
  narrows?: true;
  /** An empty allowlist allows nothing, whereas an empty constraint restricts nothing. */
  isAllowList?: true;
  /** Contains certificates, CSRs or keys, which count toward the request's DER limits. */
  holdsPem?: true;
  /** A list or map of settings, which counts toward the request's size limit for those. */
  isCollection?: true;
  /** A list of numbers, which audit devices do not hash. */
  listsNumbers?: true;
  /** A comma-separated string. Policies check each item. */
  hasCommas?: true;
  /** A Vault parameter that is dropped with a warning; ignoring it widens no access. */
  isIgnored?: true;
  /** With `isIgnored`: only the values that `parse` accepts are harmless. Others get this reason. */
  unsupportedReason?: string;
  /** Marks an alias of that parameter. A policy rule on either name applies to both. */
  currentName?: string;
  /** An optional prefix: the name also matches without it, unless another field has that name. */
  prefix?: "token_";
}

/** A parameter's legacy name. */
export function oldNameOf<T>(currentName: string, field: (description: string) => Field<T>): Field<T> {
  return { ...field(`Deprecated alias of ${currentName}.`), currentName };
}

/** Marks a field that can grant any permission, as in Vault. Coffer-only paths use `givenPolicies`. */
export function givesAnyRight<T>(field: Field<T>): Field<T> {
  return { ...field, grantsAccess: "any" };
}

/** Marks a value that the handler reads without case, so that no spelling escapes `denied_parameters`. */
export function caseless<T>(field: Field<T>): Field<T> {
  return { ...field, isCaseless: true };
}

/** Marks a field whose certificates, CSRs or keys are parsed (`holdsPem`). Multiline by default. */
export function holdingPem<T>(field: Field<T>): Field<T> {
  return { ...field, form: { multiline: true, ...field.form }, holdsPem: true };
}

/** Marks a constraint (`narrows`). */
export function narrowing<T>(field: Field<T>): Field<T> {
  return { ...field, narrows: true };
}

/** Marks an allowlist (`isAllowList`). */
export function allowing<T>(field: Field<T>): Field<T> {
  return { ...narrowing(field), isAllowList: true };
}

/** Resolves a parameter name to its declared field. */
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
