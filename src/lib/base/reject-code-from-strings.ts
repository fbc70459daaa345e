// Forbids code generation from strings in the calling thread, for libraries and attackers alike. Node's flag
// --disallow-code-generation-from-strings does the same, but with that flag Node compiles all of its own code
// anew at each start.

const KINDS = [() => {}, async () => {}, function* () {}, async function* () {}];

export function rejectCodeFromStrings(): void {
  for (const kind of KINDS) {
    const prototype = Object.getPrototypeOf(kind);
    Object.defineProperty(prototype, "constructor", { value: rejectionFor(prototype), configurable: false });
  }
  globalThis.Function = Function.prototype.constructor as FunctionConstructor;
  globalThis.eval = rejectionFor(null);
}

/** Functions stay instances of it. */
function rejectionFor(prototype: object | null): () => never {
  function reject(): never {
    throw new EvalError("Code generation from strings disallowed for this context");
  }
  reject.prototype = prototype;
  return reject;
}
