// Templates in the language of Vault Agent and consul-template. Rendering is synchronous: secrets that have
// not been read yet are reported as missing, and the template is rendered again when they are available.
import { matchesGlob } from "#lib/base/glob.ts";
import { SafeError } from "./function-error.ts";
import { FUNCTION_NAMES, functionsFor } from "./functions/all.ts";
import { defineOpen } from "./functions/define.ts";
import { certificateDependency } from "./functions/vault.ts";
import { Budget, DEFAULT_LIMITS, type Limits } from "./language/budget.ts";
import type { EvaluatorOptions } from "./language/evaluator.ts";
import { execute, type Piece } from "./language/execution.ts";
import { literalCalls } from "./language/literal-calls.ts";
import { parseTemplate, type Templates } from "./language/parser.ts";
import type { TemplatePorts } from "./ports.ts";
import { ofBuffer, toBuffer, toBytes } from "./text/byte-text.ts";
import type { TemplateFunction } from "./values/value.ts";
import { nameOfDependency, type VaultDependency, type VaultResponse } from "./vault/dependency.ts";

const DENIED: TemplateFunction = defineOpen([], "any", () => {
  throw new SafeError("function is disabled");
});

type FunctionsByName = Pick<ReadonlyMap<string, TemplateFunction>, "get">;

/** Applies consul-template's `function_denylist`. In a pattern, `*` matches any string. */
function withoutDenied(functions: FunctionsByName, patterns: readonly string[]): FunctionsByName {
  if (patterns.length === 0) return functions;
  const isDenied = (name: string): boolean => patterns.some((pattern) => matchesGlob(pattern, name));
  // A list that was written for Vault Agent does not name this extension, which lists and reads secrets.
  const namesOf = (name: string) => (name === "secretFolder" ? [name, "secret", "secrets"] : [name]);
  return { get: (name) => (namesOf(name).some(isDenied) ? DENIED : functions.get(name)) };
}

export interface TemplateOptions {
  /** Name for messages, usually the file. */
  name?: string;
  leftDelimiter?: string;
  rightDelimiter?: string;
  /**
   * True: reading a missing key is an error. False: it prints as `<no value>`. Default: printing it is an
   * error.
   */
  errorOnMissingKey?: boolean | undefined;
  /** Disabled functions; `*` matches any text. */
  deniedFunctions?: readonly string[];
  limits?: Partial<Limits>;
}

export interface Rendering {
  /** Complete only if nothing is missing. */
  output: Uint8Array;
  /** The same output, by origin. */
  pieces: readonly Piece[];
  /** Unique requests that have no response yet. */
  missing: readonly VaultDependency[];
}

export class Template {
  readonly #options: TemplateOptions;
  readonly #name: string;
  readonly #templates: Templates;

  /** @param text bytes can have any encoding. @throws TemplateError with the line */
  constructor(text: string | Uint8Array, options: TemplateOptions = {}) {
    this.#options = options;
    this.#name = toBytes(options.name ?? "");
    this.#templates = parseTemplate(typeof text === "string" ? toBytes(text) : ofBuffer(text), {
      name: this.#name,
      delimiters: {
        left: toBytes(options.leftDelimiter || "{{"),
        right: toBytes(options.rightDelimiter || "}}"),
      },
      isFunction: (name) => FUNCTION_NAMES.has(name),
    });
  }

  /** The names of the `pkiCert` calls with literal arguments, whether or not a rendering reaches them. */
  literalCertificates(): string[] {
    const nodes = [...this.#templates.values()].flatMap(({ statements }) => statements);
    return literalCalls(nodes, "pkiCert").flatMap(([path = "", ...data]) => {
      try {
        return nameOfDependency(certificateDependency(path, data));
      } catch {
        // Rendering reports the invalid argument.
        return [];
      }
    });
  }

  /** @throws TemplateError with line and column; its message contains no value of a secret */
  render(ports: TemplatePorts): Rendering {
    let hasReadSecret = false;
    const noted = <T>(input: T): T => {
      hasReadSecret ||= input !== undefined;
      return input;
    };
    const dependencies = new Map<
      string,
      { dependency: VaultDependency; response: VaultResponse | undefined }
    >();
    const findResponse = (dependency: VaultDependency): VaultResponse | undefined => {
      const name = nameOfDependency(dependency);
      const known = dependencies.get(name);
      if (known) return known.response;
      const response = noted(ports.vaultResponse(dependency));
      dependencies.set(name, { dependency, response });
      return response;
    };
    const offered = functionsFor({
      // Environment variables and files can also hold secrets.
      ports: {
        vaultResponse: findResponse,
        environmentVariable: (name) => noted(ports.environmentVariable(name)),
        files: {
          read: (path) => noted(ports.files.read(path)),
          write: (...given) => ports.files.write(...given),
        },
        nowMs: () => ports.nowMs(),
      },
      findResponse,
      hasTemplate: (name) => this.#templates.has(name),
      runTemplate: (name, dot) => execute(execution, name, dot),
    });
    const functions = withoutDenied(offered, this.#options.deniedFunctions ?? []);
    const execution: EvaluatorOptions = {
      templates: this.#templates,
      functions,
      budget: new Budget({ ...DEFAULT_LIMITS, ...this.#options.limits }),
      failsOnMissingKey: this.#options.errorOnMissingKey ?? false,
      printsNoValue: this.#options.errorOnMissingKey === false,
      hasReadSecret: () => hasReadSecret,
    };
    const pieces: Piece[] = [];
    const output = toBuffer(execute(execution, this.#name, undefined, pieces));
    const missing = [...dependencies.values()].filter(({ response }) => response === undefined);
    return { output, pieces, missing: missing.map(({ dependency }) => dependency) };
  }
}
