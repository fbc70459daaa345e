// Runs the scripts of templates in a sandbox, QuickJS in WebAssembly: authors of resources must not reach the
// memory, files or network of the operator, nor block it.
import variant from "@jitl/quickjs-wasmfile-release-sync";
import {
  newQuickJSWASMModuleFromVariant,
  newVariant,
  type QuickJSContext,
  type QuickJSHandle,
  type QuickJSRuntime,
  type QuickJSSyncVariant,
  shouldInterruptAfterDeadline,
} from "quickjs-emscripten-core";
import { parse, stringify } from "yaml";
import { Rejection } from "../rejection.ts";
import { scriptOf } from "./script-template.ts";

/** The engine's own limit does not count all of its memory. */
const MEMORY_PAGES = { initial: 256, maximum: 768 };
const STACK_BYTES = 512 * 1024;
/** For all templates of a resource together. */
const TIME_MS = 1000;

/** The globals that scripts had in the original operator. */
const GLOBALS = `
class Buffer {
  constructor(binary) { this.binary = binary; }
  static from(value, encoding = "utf8") { return new Buffer(__toBinary(value.toString(), encoding)); }
  toString(encoding = "utf8") { return __fromBinary(this.binary, encoding); }
}
const btoa = (text) => __fromBinary(text.toString(), "base64");
const atob = (text) => __toBinary(String(text), "base64");
const yaml = {
  dump: (value) => __toYaml(JSON.stringify(value)),
  load: (text) => JSON.parse(__fromYaml(String(text))),
};
const _ = {
  escape: (value) => String(value).replace(/[&<>"']/g, (one) => "&" + { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "#39" }[one] + ";"),
};
`;

const HELPERS: Readonly<Record<string, (text: string, encoding: string) => string>> = {
  __toBinary: (text, encoding) => Buffer.from(text, encodingOf(encoding)).toString("latin1"),
  __fromBinary: (binary, encoding) => Buffer.from(binary, "latin1").toString(encodingOf(encoding)),
  __toYaml: (json) => stringify(JSON.parse(json), { singleQuote: true, compat: "yaml-1.1" }),
  __fromYaml: (text) => JSON.stringify(parse(text, { logLevel: "silent" })),
};

function encodingOf(name: string): BufferEncoding {
  if (Buffer.isEncoding(name)) return name;
  throw new TypeError(`"${name}" is not an encoding`);
}

/** Missing from Node's type definitions. */
const { WebAssembly: wasm } = globalThis as unknown as {
  readonly WebAssembly: { readonly Memory: new (pages: typeof MEMORY_PAGES) => object };
};
const engine = newQuickJSWASMModuleFromVariant(
  // The package's types describe its CommonJS build.
  newVariant(variant as unknown as QuickJSSyncVariant, { wasmMemory: new wasm.Memory(MEMORY_PAGES) }),
);

export class ScriptEngine implements Disposable {
  readonly #runtime: QuickJSRuntime;
  readonly #context: QuickJSContext;
  readonly #data: QuickJSHandle;

  private constructor(runtime: QuickJSRuntime, data: Readonly<Record<string, string>>) {
    runtime.setMaxStackSize(STACK_BYTES);
    runtime.setInterruptHandler(shouldInterruptAfterDeadline(Date.now() + TIME_MS));
    this.#runtime = runtime;
    this.#context = runtime.newContext();
    const context = this.#context;
    for (const [name, help] of Object.entries(HELPERS)) {
      using helper = context.newFunction(name, (text, encoding) =>
        context.newString(help(context.getString(text), encoding ? context.getString(encoding) : "")),
      );
      context.setProp(context.global, name, helper);
    }
    context.unwrapResult(context.evalCode(GLOBALS)).dispose();
    const json = JSON.stringify(JSON.stringify(data));
    this.#data = context.unwrapResult(context.evalCode(`JSON.parse(${json})`));
  }

  /** @param data the variable `data` of the scripts */
  static async start(data: Readonly<Record<string, string>>): Promise<ScriptEngine> {
    return new ScriptEngine((await engine).newRuntime(), data);
  }

  /** @param place the template's location, for messages. @throws Rejection that quotes no value of `data` */
  render(text: string, place: string): string {
    const context = this.#context;
    const compiled = context.evalCode(scriptOf(text));
    if (compiled.error) {
      using error = compiled.error;
      throw rejection(place, `${context.dump(error)?.message ?? "it"} is not valid JavaScript`);
    }
    using script = compiled.value;
    const response = context.callFunction(script, context.undefined, this.#data);
    if (response.error) {
      using error = response.error;
      throw rejection(place, reasonOf(context.dump(error), text));
    }
    using result = response.value;
    return context.getString(result);
  }

  [Symbol.dispose](): void {
    this.#data.dispose();
    this.#context.dispose();
    this.#runtime.dispose();
  }
}

function rejection(place: string, reason: string): Rejection {
  return new Rejection("InvalidSpec", `${place}: ${reason}`);
}

/** Messages may quote values: only text of the template itself is shown. */
function reasonOf(error: unknown, text: string): string {
  const { name, message } = (error ?? {}) as { name?: unknown; message?: unknown };
  if (message === "interrupted") return `the template takes longer than ${TIME_MS} ms`;
  if (message === "out of memory") return "the template takes too much memory";
  if (name === "SyntaxError") return "a value is not valid JSON or YAML";
  const quoted = String(message).match(/'[^']*'/g) ?? [];
  const isOfTemplate = name === "ReferenceError" || name === "TypeError";
  return isOfTemplate && quoted.length > 0 && quoted.every((one) => text.includes(one.slice(1, -1)))
    ? String(message)
    : "the template fails";
}
