// The MFA methods that a login requires, from its `mfa_requirement`.
import { isJsonObject, type JsonObject, textOf } from "#lib/client/json-text.ts";

export interface MfaMethod {
  /** The enforcement that requires it. One method per enforcement is sufficient. */
  readonly constraint: string;
  readonly id: string;
  readonly type: string;
  readonly name: string;
  readonly usesPasscode: boolean;
}

export function mfaMethodsOf({ mfa_constraints: constraints }: JsonObject): MfaMethod[] {
  if (!isJsonObject(constraints)) return [];
  return Object.entries(constraints).flatMap(([constraint, rule]) => {
    const factors = isJsonObject(rule) && Array.isArray(rule.any) ? rule.any.filter(isJsonObject) : [];
    return factors.map(({ id, type, name, uses_passcode: usesPasscode }) => ({
      constraint,
      id: String(id),
      type: String(type),
      name: textOf(name),
      usesPasscode: usesPasscode === true,
    }));
  });
}
