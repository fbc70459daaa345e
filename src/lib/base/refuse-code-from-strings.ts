// Forbids code generation from strings in the calling thread, for libraries and attackers alike. Node's flag
// --disallow-code-generation-from-strings does the same, but with that flag Node compiles all of its own code
// anew at each start.

const KINDS = [() => {}, async () => {}, function* () {}, async function* () {}];

export function refuseCodeFromStrings(): void {
  for (const kind of KINDS) {
    const prototype = Object.getPrototypeOf(kind);
    Object.defineProperty(prototype, "constructor", { value: refusalFor(prototype), configurable: false });
  }
  globalThis.Function = Function.prototype.constructor as FunctionConstructor;
  globalThis.eval = refusalFor(null);
}

/** Functions stay instances of it. */
function refusalFor(prototype: object | null): () => never {
  function refuse(): never {
    throw new EvalError("Code generation from strings disallowed for this context");
  }
  refuse.prototype = prototype;
  return refuse;
}
