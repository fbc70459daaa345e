// Kubernetes Secret templates: rendered over given data, with Sprig's functions under unprefixed names.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { readJson } from "./encodings/json-reader.ts";
import { BUILTINS } from "./functions/builtins.ts";
import { CERTIFICATE_FUNCTIONS, KEY_STORE_FUNCTIONS } from "./functions/certificates.ts";
import type { Functions } from "./functions/define.ts";
import { PARSING_FUNCTIONS } from "./functions/parsing.ts";
import { SPRIG_CLOCK } from "./functions/sprig/clock.ts";
import { sprigDates } from "./functions/sprig/dates.ts";
import { SPRIG_DICTS } from "./functions/sprig/dicts.ts";
import { SPRIG_ENCODINGS } from "./functions/sprig/encodings.ts";
import { SPRIG_LISTS } from "./functions/sprig/lists.ts";
import { SPRIG_CERTIFICATES } from "./functions/sprig/new-certificates.ts";
import { SPRIG_NUMBERS } from "./functions/sprig/numbers.ts";
import { SPRIG_PASSWORDS } from "./functions/sprig/passwords.ts";
import { SPRIG_RANDOM } from "./functions/sprig/random.ts";
import { SPRIG_TEXTS } from "./functions/sprig/texts.ts";
import { SPRIG_URLS } from "./functions/sprig/urls.ts";
import { SPRIG_VALUES } from "./functions/sprig/values.ts";
import { SPRIG_VERSIONS } from "./functions/sprig/versions.ts";
import { SPRIG_UNSUPPORTED } from "./functions/unsupported.ts";
import { Budget, DEFAULT_LIMITS } from "./language/budget.ts";
import { execute } from "./language/execution.ts";
import { joinTemplates, parseTemplate, type Templates } from "./language/parser.ts";
import { ResultCache } from "./result-cache.ts";
import { toBuffer, toBytes } from "./text/byte-text.ts";
import type { TemplateFunction } from "./values/value.ts";
import { Dict } from "./values/value.ts";

/** Functions whose result changes with each call. */
const CHANGING: Functions = {
  ...SPRIG_RANDOM,
  ...SPRIG_CLOCK,
  ...SPRIG_CERTIFICATES,
  ...sprigDates(Date.now),
  ...KEY_STORE_FUNCTIONS,
};

const FUNCTIONS: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries({
    ...SPRIG_UNSUPPORTED,
    ...SPRIG_PASSWORDS,
    ...CERTIFICATE_FUNCTIONS,
    ...CHANGING,
    ...SPRIG_TEXTS,
    ...SPRIG_LISTS,
    ...SPRIG_DICTS,
    ...SPRIG_NUMBERS,
    ...SPRIG_VALUES,
    ...SPRIG_ENCODINGS,
    ...SPRIG_URLS,
    ...SPRIG_VERSIONS,
    ...BUILTINS,
    ...(PARSING_FUNCTIONS.toYAML && { toYaml: PARSING_FUNCTIONS.toYAML }),
    ...(PARSING_FUNCTIONS.parseYAML && { fromYaml: PARSING_FUNCTIONS.parseYAML }),
  }),
);

export interface DataTemplateOptions {
  /** Each owner gets separate random values, which are stable while template and data are unchanged. */
  readonly owner?: string | undefined;
  /** Used in messages. */
  readonly name: string;
  /** Further templates that this one can include by name. */
  readonly others?: Readonly<Record<string, string>>;
  /** Reading a missing key is an error. Printing one always is. */
  readonly errorOnMissingKey?: boolean;
}

/** Without this cache a Secret would change at every reconciliation, and restart its workloads. */
const RESULTS = new ResultCache<Uint8Array>();

/** Values can be any bytes, like Go's strings. */
export type DataBytes = ReadonlyMap<string, Uint8Array>;

/** @param data JSON, or bytes by name. @throws TemplateError with the line; it holds no value of `data` */
export function renderData(text: string, data: string | DataBytes, options: DataTemplateOptions): Uint8Array {
  const { name: plainName, others = {}, errorOnMissingKey = false } = options;
  const name = toBytes(plainName);
  let isChanging = false;
  const isFunction = (one: string): boolean => {
    isChanging ||= Object.hasOwn(CHANGING, one);
    return FUNCTIONS.has(one);
  };
  const parsed = (own: string, source: string): Templates =>
    parseTemplate(toBytes(source), {
      name: toBytes(own),
      delimiters: { left: "{{", right: "}}" },
      isFunction,
    });
  const templates = joinTemplates([
    ...Object.entries(others).map(([other, source]) => parsed(other, source)),
    parsed(plainName, text),
  ]);
  const render = (): Uint8Array => rendered(templates, data, { name, errorOnMissingKey });
  if (!isChanging) return render();
  const given = typeof data === "string" ? data : [...data].map(([key, bytes]) => [key, encodeBase64(bytes)]);
  return RESULTS.resultOf(JSON.stringify([options, text, given]), render);
}

interface Rendering {
  readonly name: string;
  readonly errorOnMissingKey: boolean;
}

function rendered(
  templates: Templates,
  data: string | DataBytes,
  { name, errorOnMissingKey }: Rendering,
): Uint8Array {
  const dot = typeof data === "string" ? readJson(toBytes(data)) : dictOf(data);
  const output = execute(
    {
      templates,
      functions: FUNCTIONS,
      budget: new Budget(DEFAULT_LIMITS),
      failsOnMissingKey: errorOnMissingKey,
      hasReadSecret: () => true,
    },
    name,
    dot,
  );
  return toBuffer(output);
}

function dictOf(data: DataBytes): Dict {
  const entries = [...data].map(
    ([name, bytes]) => [toBytes(name), Buffer.from(bytes).toString("latin1")] as const,
  );
  return new Dict({ key: "string", value: "string" }, new Map(entries));
}
