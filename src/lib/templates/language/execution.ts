// Runs a template: executes its statements and writes their output.
import { FunctionError } from "../function-error.ts";
import { PLAIN } from "../print/flags.ts";
import { printValue } from "../print/values.ts";
import { quote } from "../text/quoted.ts";
import { integerOf, isTrue, typeName } from "../values/kinds.ts";
import { sortedEntries } from "../values/order.ts";
import { ANY, Count, Dict, Integer, int64, List, Struct, type Value } from "../values/value.ts";
import { Evaluator, type EvaluatorOptions, NO_VALUE_TO_PRINT, OMITTED } from "./evaluator.ts";
import { type ActionNode, type BranchNode, describe, type Statement, type TemplateNode } from "./node.ts";
import { TemplateError } from "./template-error.ts";

/** `break` or `continue` until it reaches its loop. */
type Jump = "break" | "continue" | undefined;

export interface Piece {
  readonly text: string;
  /** `undefined`: the template's own text. */
  readonly action: ActionNode | undefined;
}

/** @returns a byte text. @throws TemplateError */
export function execute(options: EvaluatorOptions, name: string, dot: Value, output: Piece[] = []): string {
  new Execution(options, name, { dot, output }).run();
  return output.map(({ text }) => text).join("");
}

class Execution {
  readonly #options: EvaluatorOptions;
  readonly #name: string;
  readonly #dot: Value;
  readonly #output: Piece[];
  readonly #evaluator: Evaluator;

  constructor(options: EvaluatorOptions, name: string, { dot, output }: { dot: Value; output: Piece[] }) {
    this.#options = options;
    this.#name = name;
    this.#dot = dot;
    this.#output = output;
    this.#evaluator = new Evaluator(options, name, dot);
  }

  run(): void {
    try {
      this.#options.budget.enter();
      this.#walk(this.#options.templates.get(this.#name)?.statements ?? [], this.#dot);
      this.#options.budget.leave();
    } catch (error) {
      if (error instanceof TemplateError) throw error;
      if (error instanceof FunctionError) this.#evaluator.fail(this.#evaluator.reasonOf(error));
      // V8 throws this for a stack overflow or a string that is too long.
      if (error instanceof RangeError) {
        const reason = "too deep or too large";
        this.#evaluator.fail(
          this.#evaluator.reasonOf(new FunctionError(`${reason} (${error.message})`, reason)),
        );
      }
      // Errors of the runtime and of libraries can also quote a value.
      if (this.#options.hasReadSecret()) this.#evaluator.fail(`internal error ${OMITTED}`);
      throw error;
    }
  }

  #walk(statements: readonly Statement[], dot: Value): Jump {
    for (const statement of statements) {
      this.#options.budget.step();
      const jump = this.#statement(statement, dot);
      if (jump) return jump;
    }
    return undefined;
  }

  #statement(node: Statement, dot: Value): Jump {
    this.#evaluator.at(node);
    switch (node.kind) {
      case "text":
        return this.#write(node.text);
      case "action":
        return this.#action(node, dot);
      case "template":
        return this.#template(node, dot);
      case "range":
        return this.#scoped(() => this.#range(node, dot));
      case "if":
      case "with":
        return this.#scoped(() => this.#branch(node, dot));
      default:
        return node.kind;
    }
  }

  #write(text: string, action?: ActionNode): undefined {
    this.#options.budget.wrote(text.length);
    this.#output.push({ text, action });
  }

  /** Removes the variables that are declared during the walk. */
  #scoped(walk: () => Jump): Jump {
    const { variables } = this.#evaluator;
    const jump = walk();
    this.#evaluator.forget(variables);
    return jump;
  }

  #action(node: ActionNode, dot: Value): undefined {
    const value = this.#evaluator.pipeline(dot, node.pipeline);
    if (node.pipeline.variables.length > 0) return;
    this.#evaluator.at(node);
    if (value instanceof Count)
      this.#evaluator.fail(`can't print ${describe(node)} of type ${typeName(value)}`);
    this.#write(
      value === undefined ? this.#noValue(node, dot) : printValue(pointedTo(value), "v", PLAIN),
      node,
    );
  }

  #noValue(node: ActionNode, dot: Value): string {
    if (this.#options.printsNoValue) return "<no value>";
    // A loop over all fields, like the injector's default template, names none that could be wrong.
    return this.#evaluator.isNullItem(dot, node.pipeline) ? "" : this.#evaluator.fail(NO_VALUE_TO_PRINT);
  }

  #branch(node: BranchNode, dot: Value): Jump {
    const value = this.#evaluator.pipeline(dot, node.pipeline);
    if (isTrue(value))
      return node.kind === "with" ? this.#walkWith(node.body, value, false) : this.#walk(node.body, dot);
    return this.#walk(node.otherwise ?? [], dot);
  }

  /** Runs the body with another dot. */
  #walkWith(body: readonly Statement[], dot: Value, isInterface: boolean): Jump {
    const outer = this.#evaluator.isDotInterface;
    this.#evaluator.isDotInterface = isInterface;
    const jump = this.#walk(body, dot);
    this.#evaluator.isDotInterface = outer;
    return jump;
  }

  #range(node: BranchNode, dot: Value): Jump {
    const value = this.#evaluator.pipeline(dot, node.pipeline);
    const { variables } = this.#evaluator;
    const isInterface =
      (value instanceof List && value.itemType === ANY) || (value instanceof Dict && value.valueType === ANY);
    let isEmpty = true;
    for (const [index, item] of this.#turns(value, node)) {
      isEmpty = false;
      this.#options.budget.step();
      this.#setVariables(node, [index, item], isInterface);
      const jump = this.#walkWith(node.body, item, isInterface);
      this.#evaluator.forget(variables);
      if (jump === "break") break;
    }
    const jump = isEmpty ? this.#walk(node.otherwise ?? [], dot) : undefined;
    // In Go, a `break` in the else part ends this loop only, while a `continue` applies to the outer loop.
    return jump === "break" ? undefined : jump;
  }

  /** A single variable gets the item; of two, the first gets the index. */
  #setVariables({ pipeline }: BranchNode, turn: readonly [Value, Value], isInterface: boolean): void {
    const names = pipeline.variables;
    for (const [at, value] of turn.slice(2 - names.length).entries()) {
      const isItem = at === names.length - 1;
      this.#evaluator.assign(names[at] ?? "", value, isItem && isInterface);
    }
  }

  #turns(value: Value, node: BranchNode): Iterable<readonly [Value, Value]> {
    if (value === undefined || value === null || (value instanceof Struct && value.isNil)) return [];
    if (value instanceof List) return numbered(value.items);
    if (value instanceof Dict) return sortedEntries(value);
    if (value instanceof Count) return numbered(counted(value.start, value.end, int64));
    const end = integerOf(value);
    // The value of a pointer is printed, as for `range secret "…"`.
    const text = printValue(value, "v", PLAIN).replace(value instanceof Struct ? /^&/ : "", "");
    if (end === undefined)
      throw new FunctionError(
        `range can't iterate over ${text}`,
        `range can't iterate over type ${typeName(value)}`,
      );
    if (node.pipeline.variables.length > 1) {
      throw new FunctionError(
        `can't use ${text} to iterate over more than one variable`,
        "can't use an integer to iterate over more than one variable",
      );
    }
    return numbered(
      counted(0n, end, (number) => (value instanceof Integer ? new Integer(value.type, number) : number)),
    );
  }

  #template(node: TemplateNode, dot: Value): undefined {
    if (!this.#options.templates.has(node.name))
      this.#evaluator.fail(`template ${quote(node.name)} not defined`);
    const argument = node.pipeline ? this.#evaluator.pipeline(dot, node.pipeline) : undefined;
    new Execution(this.#options, node.name, { dot: argument, output: this.#output }).run();
  }
}

/** Go's templates print the struct of a pointer without `&`. */
function pointedTo(value: Value): Value {
  if (!(value instanceof Struct) || !value.isPointer || value.isNil || value.text !== undefined) return value;
  return new Struct(value.typeName, Object.fromEntries(value.fields));
}

function* numbered(items: Iterable<Value>): Generator<readonly [Value, Value]> {
  let index = 0n;
  for (const item of items) yield [index++, item];
}

function* counted(start: bigint, end: bigint, make: (number: bigint) => Value): Generator<Value> {
  for (let number = start; number < end; number++) yield make(number);
}
