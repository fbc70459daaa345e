// Forbids code generation from strings in the calling thread. Node's --disallow-code-generation-from-strings
// does the same, but makes Node recompile all of its own code at each start.

const KINDS = [() => {}, async () => {}, function* () {}, async function* () {}];

export function rejectCodeFromStrings(): void {
  for (const kind of KINDS) {
    const prototype = Object.getPrototypeOf(kind);
    Object.defineProperty(prototype, "constructor", { value: rejectionFor(prototype), configurable: false });
  }
  globalThis.Function = Function.prototype.constructor as FunctionConstructor;
  globalThis.eval = rejectionFor(null);
}

/** Keeps `instanceof` working for functions. */
function rejectionFor(prototype: object | null): () => never {
  function reject(): never {
    throw new EvalError("Code generation from strings disallowed for this context");
  }
  reject.prototype = prototype;
  return reject;
}
