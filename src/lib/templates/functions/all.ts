import { FunctionError, SafeError } from "../function-error.ts";
import type { TemplatePorts } from "../ports.ts";
import { quote } from "../text/quoted.ts";
import type { TemplateFunction, Value } from "../values/value.ts";
import { ARITHMETIC } from "./arithmetic.ts";
import { BUILTINS } from "./builtins.ts";
import { COLLECTION_FUNCTIONS } from "./collections.ts";
import { defineOpen, type Functions, renamed } from "./define.ts";
import { PARSING_FUNCTIONS } from "./parsing.ts";
import { scratchFunction } from "./scratch.ts";
import { sprigDates } from "./sprig/dates.ts";
import { SPRIG_DICTS } from "./sprig/dicts.ts";
import { SPRIG_ENCODINGS } from "./sprig/encodings.ts";
import { SPRIG_LISTS } from "./sprig/lists.ts";
import { SPRIG_NUMBERS } from "./sprig/numbers.ts";
import { SPRIG_PASSWORDS } from "./sprig/passwords.ts";
import { SPRIG_TEXTS } from "./sprig/texts.ts";
import { SPRIG_URLS } from "./sprig/urls.ts";
import { SPRIG_VALUES } from "./sprig/values.ts";
import { SPRIG_VERSIONS } from "./sprig/versions.ts";
import { systemFunctions } from "./system.ts";
import { TEXT_FUNCTIONS } from "./texts.ts";
import { UNSUPPORTED } from "./unsupported.ts";
import { type FindResponse, vaultFunctions } from "./vault.ts";

/** What functions use during one rendering besides their arguments. */
export interface FunctionDependencies {
  ports: TemplatePorts;
  findResponse: FindResponse;
  hasTemplate: (name: string) => boolean;
  runTemplate: (name: string, dot: Value) => string;
}

const prefixed = (functions: Functions): Functions => renamed(functions, (name) => `sprig_${name}`);

/** Hundreds of functions that are the same for all renderings. */
const PURE: ReadonlyMap<string, TemplateFunction> = mapOf({
  ...BUILTINS,
  ...TEXT_FUNCTIONS,
  ...PARSING_FUNCTIONS,
  ...COLLECTION_FUNCTIONS,
  ...ARITHMETIC,
  ...UNSUPPORTED,
  ...prefixed({
    ...SPRIG_TEXTS,
    ...SPRIG_LISTS,
    ...SPRIG_DICTS,
    ...SPRIG_NUMBERS,
    ...SPRIG_VALUES,
    ...SPRIG_ENCODINGS,
    ...SPRIG_URLS,
    ...SPRIG_VERSIONS,
    ...SPRIG_PASSWORDS,
  }),
});

function mapOf(functions: Functions): Map<string, TemplateFunction> {
  return new Map(Object.entries(functions));
}

/** Functions that use more than their arguments. */
function impureFunctions(dependencies: FunctionDependencies): ReadonlyMap<string, TemplateFunction> {
  const { ports, findResponse } = dependencies;
  return mapOf({
    ...prefixed(sprigDates(() => ports.nowMs())),
    ...scratchFunction(),
    ...systemFunctions(ports),
    ...vaultFunctions(findResponse),
    executeTemplate: executeTemplate(dependencies),
  });
}

export function functionsFor(
  dependencies: FunctionDependencies,
): Pick<ReadonlyMap<string, TemplateFunction>, "get"> {
  const impure = impureFunctions(dependencies);
  return { get: (name) => impure.get(name) ?? PURE.get(name) };
}

function executeTemplate({ hasTemplate, runTemplate }: FunctionDependencies): TemplateFunction {
  return defineOpen(["string"], "any", (name, ...data) => {
    if (data.length > 1) {
      throw new SafeError(
        `executeTemplate: wrong number of arguments, expected 1 or 2, but got ${data.length + 1}`,
      );
    }
    if (hasTemplate(name)) return runTemplate(name, data[0] ?? undefined);
    throw new FunctionError(
      `template: no template ${quote(name)} associated with template ""`,
      "no such template",
    );
  });
}

/** The parser needs the names before the dependencies exist. */
export const FUNCTION_NAMES: ReadonlySet<string> = new Set([
  ...PURE.keys(),
  ...impureFunctions({
    ports: { files: {} } as TemplatePorts,
    findResponse: () => undefined,
    hasTemplate: () => false,
    runTemplate: () => "",
  }).keys(),
]);
