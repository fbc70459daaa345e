// Disables functions: `function_denylist` of consul-template.
import { matchesGlob } from "#lib/base/glob.ts";
import { FunctionError } from "../function-error.ts";
import type { TemplateFunction } from "../values/value.ts";
import { defineOpen } from "./define.ts";

const DENIED: TemplateFunction = defineOpen([], "any", () => {
  throw new FunctionError("function is disabled");
});

type FunctionsByName = Pick<ReadonlyMap<string, TemplateFunction>, "get">;

/** @param patterns names, in which `*` matches any text */
export function withoutDenied(functions: FunctionsByName, patterns: readonly string[]): FunctionsByName {
  if (patterns.length === 0) return functions;
  const isDenied = (name: string): boolean => patterns.some((pattern) => matchesGlob(pattern, name));
  return { get: (name) => (isDenied(name) ? DENIED : functions.get(name)) };
}
