// Evaluates pipelines: variables, fields and calls. Errors and their positions match Go's text/template.
import { FunctionError } from "../function-error.ts";
import { fromBytes, toBytes } from "../text/byte-text.ts";
import { quote } from "../text/quoted.ts";
import { isTrue, typeName, zeroOf } from "../values/kinds.ts";
import { ANY, Dict, Struct, type TemplateFunction, type Value } from "../values/value.ts";
import type { Budget } from "./budget.ts";
import { methodOf } from "./methods.ts";
import {
  type ChainNode,
  type CommandNode,
  describe,
  type Node,
  type Operand,
  type PipelineNode,
} from "./node.ts";
import { fit, fitLiteral, literalValue } from "./parameters.ts";
import type { Templates } from "./parser.ts";
import { TemplateError } from "./template-error.ts";

export interface EvaluatorOptions {
  templates: Templates;
  functions: Pick<ReadonlyMap<string, TemplateFunction>, "get">;
  budget: Budget;
  failsOnMissingKey: boolean;
  /** Prints `<no value>` or `<nil>` for a missing or null value, as Go does. By default, that is an error. */
  printsNoValue?: boolean;
  /** Once this is true, errors contain only constants and text of the template's source. */
  hasReadSecret: () => boolean;
}

export const OMITTED = "(details are omitted because they could contain a secret)";

export const NO_VALUE_TO_PRINT = "no value to print: the field is missing or null";

/** The functions that would turn a missing value into text such as `%!s(<nil>)`. */
const PRINTERS = new Set("print printf println html js urlquery toString sprig_toString".split(" "));

/** These would turn a missing value into `null` or empty text. A field that is null encodes as such. */
const ENCODER = /^(?:sprig_)?(?:to\w*(?:JSON|Json|YAML|Yaml|TOML)\w*|s?quote|cat)$/;

const isLiteral = ({ kind }: Operand): boolean => ["string", "boolean", "nil", "number"].includes(kind);

/** There is no piped value. */
const ABSENT: unique symbol = Symbol("absent");
type Piped = Value | typeof ABSENT;

/** A call of a function, method or field, with its operands and the piped value. */
interface Call {
  name: string;
  /** The node that an error message points to. */
  node: Node;
  operands: readonly Operand[];
  piped: Piped;
  isPipedLiteral?: boolean;
}

interface Variable {
  name: string;
  value: Value;
  isInterface?: boolean;
  isMissing?: boolean;
}

export class Evaluator {
  readonly #options: EvaluatorOptions;
  readonly #part: string;
  readonly #variables: Variable[];
  /** The current node, for messages. */
  #node: Node | undefined;
  /** Whether the dot is an element of a list or map of interfaces. Messages then name the interface type. */
  isDotInterface = false;
  /** Of the last field or variable that was read. As in Go, a missing field has the value of a null one. */
  #wasKeyMissing = false;

  /** @param part name of the template that runs. @param dot its argument */
  constructor(options: EvaluatorOptions, part: string, dot: Value) {
    this.#options = options;
    this.#part = part;
    this.#variables = [{ name: "$", value: dot }];
  }

  at(node: Node): void {
    this.#node = node;
  }

  /** The part of an error's message that may be shown. */
  reasonOf({ message, safeReason }: FunctionError): string {
    if (!this.#options.hasReadSecret() || safeReason === message) return message;
    return `${safeReason ?? "failed"} ${OMITTED}`;
  }

  /** @param reason always shown, so it must contain no value or come from `reasonOf` */
  fail(reason: string): never {
    const { name, text } = this.#options.templates.get(this.#part)?.source ?? { name: this.#part, text: "" };
    const before = text.slice(0, this.#node?.position ?? 0);
    const line = before.split("\n").length;
    const column = before.length - before.lastIndexOf("\n") - 1;
    const place = `template: ${name}:${line}:${column}: executing ${quote(this.#part)}`;
    const context = this.#node ? ` at <${describe(this.#node)}>` : "";
    throw new TemplateError(`execute: ${fromBytes(place + context)}: ${fromBytes(reason)}`, { line, column });
  }

  /** How many variables there are, for `forget`. */
  get variables(): number {
    return this.#variables.length;
  }

  /** Removes the variables declared after the first `count`. */
  forget(count: number): void {
    this.#variables.length = count;
  }

  /** @param isInterface as `isDotInterface` */
  assign(name: string, value: Value, isInterface = false): void {
    const variable = this.#variables.findLast((known) => known.name === name);
    if (variable === undefined) this.fail(`undefined variable: ${name}`);
    Object.assign(variable, { value, isInterface, isMissing: value === undefined && this.#wasKeyMissing });
  }

  pipeline(dot: Value, node: PipelineNode): Value {
    this.at(node);
    let piped: Piped = ABSENT;
    let isPipedLiteral = false;
    for (const command of node.commands) {
      this.#guarded(
        () => void this.#options.budget.operands(command.operands.length, this.#variables.length),
      );
      const value: Value = this.#command(dot, command, { piped, isPipedLiteral });
      isPipedLiteral = isLiteral(command.operands[0]);
      piped = value === null ? undefined : value;
    }
    const value = piped === ABSENT ? undefined : piped;
    for (const name of node.variables) {
      if (node.isAssignment) this.assign(name, value);
      else this.#variables.push({ name, value, isMissing: this.#wasKeyMissing });
    }
    return value;
  }

  /** Whether the pipeline is only the item of a `range`, and that item is null. */
  isNullItem(dot: Value, { commands }: PipelineNode): boolean {
    const only = commands.length === 1 ? commands[0]?.operands[0] : undefined;
    if (only?.kind === "dot") return dot === null;
    return only?.kind === "variable" && only.fields.length === 0 && this.#variable(only.name) === null;
  }

  #command(dot: Value, command: CommandNode, input: Pick<Call, "piped" | "isPipedLiteral">): Value {
    const { piped } = input;
    const [first, ...operands] = command.operands;
    switch (first.kind) {
      case "identifier":
        this.at(first);
        return this.#function(dot, { name: first.name, node: command, operands, ...input });
      case "field":
        this.at(first);
        return this.#fields(dot, dot, { fields: first.fields, node: first, operands, piped });
      case "variable":
      case "chain":
        return this.#reference(dot, first, { operands, piped });
      case "pipeline":
        this.#rejectArguments(command, piped);
        return this.pipeline(dot, first);
      default:
        this.at(first);
        this.#rejectArguments(command, piped);
        if (first.kind === "dot") return dot;
        return first.kind === "nil"
          ? this.fail("nil is not a command")
          : this.#guarded(() => literalValue(first));
    }
  }

  #rejectArguments(command: CommandNode, piped: Piped): void {
    if (command.operands.length === 1 && piped === ABSENT) return;
    this.fail(`can't give argument to non-function ${describe(command.operands[0])}`);
  }

  #reference(
    dot: Value,
    node: Extract<Operand, { kind: "variable" | "chain" }>,
    { operands, piped }: Pick<Call, "operands" | "piped">,
  ): Value {
    this.at(node);
    const receiver = node.kind === "chain" ? this.#chained(dot, node) : this.#variable(node.name);
    if (node.fields.length > 0) {
      return this.#fields(dot, receiver, { fields: node.fields, node, operands, piped });
    }
    if (operands.length > 0 || piped !== ABSENT) {
      this.fail(`can't give argument to non-function ${describe(node)}`);
    }
    return receiver;
  }

  #variable(name: string): Value {
    const variable = this.#variables.findLast((known) => known.name === name);
    if (variable === undefined) return this.fail(`undefined variable: ${name}`);
    this.#wasKeyMissing = variable.isMissing === true;
    return variable.value;
  }

  #chained(dot: Value, node: ChainNode): Value {
    if (node.of.kind === "nil") return this.fail(`indirection through explicit nil in ${describe(node)}`);
    return this.#operand(dot, node.of);
  }

  /** Evaluates `.a.b.c`. Only the last part can be a method with arguments. */
  #fields(
    dot: Value,
    receiver: Value,
    { fields, node, operands, piped }: Omit<Call, "name"> & { fields: readonly string[] },
  ): Value {
    let value = receiver;
    let type = this.#isInterface(node) ? ANY : typeName(receiver);
    for (const [index, name] of fields.entries()) {
      const isLast = index === fields.length - 1;
      const call: Call = { name, node, operands: isLast ? operands : [], piped: isLast ? piped : ABSENT };
      const container = value;
      value = this.#field(dot, { value, type }, call);
      type = container instanceof Dict ? container.valueType : typeName(value);
    }
    return value;
  }

  #isInterface(node: Node): boolean {
    if (node.kind === "field") return this.isDotInterface;
    if (node.kind !== "variable") return false;
    return this.#variables.findLast((known) => known.name === node.name)?.isInterface ?? false;
  }

  #field(dot: Value, { value, type }: { value: Value; type: string }, call: Call): Value {
    const { name } = call;
    if (value === undefined) {
      if (this.#options.failsOnMissingKey) this.fail(`nil data; no entry for key ${quote(name)}`);
      return undefined;
    }
    if (value === null) return this.fail(`nil pointer evaluating ${ANY}.${name}`);
    if (value instanceof Struct && value.isNil)
      return this.fail(`nil pointer evaluating ${typeName(value)}.${name}`);
    const method = methodOf(value, name);
    if (method) return this.#call(dot, method, call);
    if (value instanceof Struct && value.fields.has(name)) return this.#structField(value, call);
    if (value instanceof Dict && (value.keyType === "string" || value.keyType === ANY))
      return this.#entry(value, call);
    return this.fail(`can't evaluate field ${name} in type ${type}`);
  }

  #structField(struct: Struct, { name, operands, piped }: Call): Value {
    if (operands.length === 0 && piped === ABSENT) return struct.fields.get(name);
    return this.fail(`${name} has arguments but cannot be invoked as function`);
  }

  #entry(dict: Dict, { name, operands, piped }: Call): Value {
    if (operands.length > 0 || piped !== ABSENT) this.fail(`${name} is not a method but has arguments`);
    this.#wasKeyMissing = !dict.entries.has(name);
    if (!this.#wasKeyMissing) return dict.entries.get(name) ?? null;
    if (this.#options.failsOnMissingKey) this.fail(`map has no entry for key ${quote(name)}`);
    return zeroOf(dict.valueType);
  }

  #function(dot: Value, call: Call): Value {
    const called = this.#options.functions.get(call.name);
    if (called === undefined) return this.fail(`${quote(call.name)} is not a defined function`);
    this.#checkCount(called, call);
    if (call.name === "and" || call.name === "or") return this.#shortCircuit(dot, call);
    return this.#call(dot, called, call);
  }

  #checkCount({ parameters, rest }: TemplateFunction, { name, operands, piped }: Call): void {
    const given = operands.length + (piped === ABSENT ? 0 : 1);
    const wanted = parameters.length;
    if (rest && given < wanted) {
      this.fail(`wrong number of args for ${name}: want at least ${wanted} got ${operands.length}`);
    }
    if (!rest && given !== wanted) this.fail(`wrong number of args for ${name}: want ${wanted} got ${given}`);
  }

  /** `and` and `or` do not evaluate operands that cannot change the result. */
  #shortCircuit(dot: Value, { name, operands, piped }: Call): Value {
    let value: Value;
    for (const operand of operands) {
      value = this.#argument(dot, operand, "value");
      if (isTrue(value) === (name === "or")) return value;
    }
    return piped === ABSENT ? value : piped;
  }

  #call(dot: Value, called: TemplateFunction, call: Call): Value {
    this.#checkCount(called, call);
    const { parameters, rest = "any" } = called;
    const values = call.operands.map((operand, index) =>
      this.#argument(dot, operand, parameters[index] ?? rest),
    );
    const { piped } = call;
    if (piped !== ABSENT) {
      const type = parameters[values.length] ?? rest;
      values.push(this.#guarded(() => fit(piped, type)));
    }
    const needsValues = PRINTERS.has(call.name) || (this.#wasKeyMissing && ENCODER.test(call.name));
    if (needsValues && !this.#options.printsNoValue && values.some((one) => (one ?? null) === null)) {
      this.at(call.node);
      this.fail(NO_VALUE_TO_PRINT);
    }
    try {
      const value = called.call(...values);
      this.#options.budget.made(value);
      if (call.name === "index" && (value ?? null) === null) {
        const container = called.call(...values.slice(0, -1));
        this.#wasKeyMissing = container instanceof Dict && !container.entries.has(values.at(-1) as string);
      }
      return value;
    } catch (error) {
      if (!(error instanceof FunctionError || error instanceof TemplateError)) throw error;
      this.at(call.node);
      return this.fail(`error calling ${call.name}: ${this.#reasonOfCall(error, call)}`);
    }
  }

  #reasonOfCall(error: FunctionError | TemplateError, { operands, piped, isPipedLiteral }: Call): string {
    // A nested template has already applied the rule.
    if (error instanceof TemplateError) return toBytes(error.message);
    // A function's error quotes only its arguments, and literals are part of the source.
    const hasOnlyLiterals = operands.every(isLiteral) && (piped === ABSENT || isPipedLiteral);
    return hasOnlyLiterals ? error.message : this.reasonOf(error);
  }

  #argument(dot: Value, node: Operand, type: TemplateFunction["parameters"][number]): Value {
    this.at(node);
    if (isLiteral(node)) return this.#guarded(() => fitLiteral(node, type));
    const value = this.#operand(dot, node);
    return this.#guarded(() => fit(value, type));
  }

  #operand(dot: Value, node: Operand): Value {
    this.at(node);
    const nothing = { operands: [], piped: ABSENT } as const;
    switch (node.kind) {
      case "dot":
        return dot;
      case "field":
        return this.#fields(dot, dot, { fields: node.fields, node, ...nothing });
      case "variable":
      case "chain":
        return this.#reference(dot, node, nothing);
      case "pipeline":
        return this.pipeline(dot, node);
      case "identifier":
        return this.#function(dot, { name: node.name, node, ...nothing });
      default:
        return this.#guarded(() => literalValue(node));
    }
  }

  /** Adds the position in the template to errors. */
  #guarded(evaluate: () => Value): Value {
    try {
      return evaluate();
    } catch (error) {
      if (error instanceof FunctionError) return this.fail(this.reasonOf(error));
      throw error;
    }
  }
}
