// Applies the DER limits to all fields that are marked with `holdingPem`, before any handler parses them.
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";

/** @throws VaultError invalid_request */
export function limitPemFields(fields: Fields, values: Readonly<Record<string, unknown>>): void {
  let budget: DerBudget | undefined;
  for (const name in values) {
    if (!fields[name]?.holdsPem) continue;
    budget ??= new DerBudget();
    for (const text of textsIn(values[name])) budget.addPem(name, text);
  }
}

/** A string, or the strings in a list, a map or JSON text such as a Google key file. */
function textsIn(value: unknown): string[] {
  return typeof value === "string" ? [value, ...stringsIn(parsedObject(value), 2)] : stringsIn(value, 2);
}

function stringsIn(value: unknown, depth: number): string[] {
  if (typeof value === "string") return [value];
  if (depth === 0 || typeof value !== "object" || value === null) return [];
  return Object.values(value).flatMap((member) => stringsIn(member, depth - 1));
}

function parsedObject(text: string): unknown {
  try {
    return text.trimStart().startsWith("{") ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
