import type { Factor } from "#sdk/logical/control-group.ts";
import type { ListRule } from "../../model/acl.ts";
import type { CapabilitySet } from "../capability-set.ts";
import type { PathPattern } from "./path-pattern.ts";

/** A value in a policy or request, without JSON's null. */
export type ParameterValue =
  string | number | boolean | readonly ParameterValue[] | { readonly [name: string]: ParameterValue };

/** Allowed or denied values by lower-case parameter name. An empty list means any value. */
export type ParameterValues = ReadonlyMap<string, readonly ParameterValue[]>;

/** Requirements of a rule in addition to the capability. */
export interface Constraints {
  /** Empty: every parameter is allowed. */
  readonly allowed: ParameterValues;
  /** A value must also match `allowed` as sent, not only item by item. */
  readonly matchesExactly?: boolean;
  readonly denied: ParameterValues;
  /** If several rules were merged: those with denied parameters. */
  readonly denying?: readonly Constraints[];
  readonly required: ReadonlySet<string>;
  /** 0: no bound. */
  readonly minWrappingTtlSeconds: number;
  readonly maxWrappingTtlSeconds: number;
  readonly list?: ListRule;
  /** Of the rule's control group. */
  readonly factors?: readonly Factor[];
}

export interface Rule {
  /** Line in the policy's text. */
  readonly line: number;
  readonly pattern: PathPattern;
  readonly capabilities: CapabilitySet;
  /** `undefined` without constraints, and always for a deny rule. */
  readonly constraints: Constraints | undefined;
  /** Event types that `subscribe` grants; `*` matches any string. Absent: none. */
  readonly eventTypes?: readonly string[];
}

export function listsAllowedValues({ constraints }: Rule): boolean {
  return constraints?.allowed.values().some(({ length }) => length > 0) === true;
}
