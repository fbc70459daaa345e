// Finds the strings that a CEL program can put in a message field, without running it.
import { parse } from "@bufbuild/cel";
import { type Expression, kindsBelow } from "./syntax-tree.ts";

/** The strings that an expression can yield, or that its list can hold. `undefined`: any. */
type Values = { readonly isList: boolean; readonly texts: ReadonlySet<string> } | undefined;
type Variables = ReadonlyMap<string, Values>;

const MAX_DEPTH = 100;

/** @returns `undefined` if a value may depend on the program's input */
export function valuesOfField(
  parts: readonly { readonly name: string | undefined; readonly expression: string }[],
  field: string,
): readonly string[] | undefined {
  const variables = new Map<string, Values>();
  const found: Values[] = [];
  for (const { name, expression } of parts) {
    const root = parse(expression).expr;
    const kinds = kindsBelow(root);
    const visible = new Map(variables);
    // A loop variable hides a program variable of the same name.
    for (const kind of kinds) if (kind?.case === "comprehensionExpr") visible.delete(kind.value.iterVar);
    const entries = kinds.flatMap((kind) => (kind?.case === "structExpr" ? kind.value.entries : []));
    for (const { keyKind, value } of entries)
      if (keyKind.value === field) found.push(valuesOf(value, visible, 0));
    if (name !== undefined) variables.set(name, valuesOf(root, variables, 0));
  }
  const all = unionOf(found, true);
  return all && [...all.texts];
}

function valuesOf(expression: Expression | undefined, variables: Variables, depth: number): Values {
  const kind = depth < MAX_DEPTH ? expression?.exprKind : undefined;
  const each = (all: readonly Expression[]): Values[] =>
    all.map((one) => valuesOf(one, variables, depth + 1));
  switch (kind?.case) {
    case "constExpr": {
      const constant = kind.value.constantKind;
      return constant.case === "stringValue"
        ? { isList: false, texts: new Set([constant.value]) }
        : undefined;
    }
    case "identExpr":
      return variables.get(kind.value.name);
    case "listExpr":
      return unionOf(each(kind.value.elements), true);
    case "callExpr": {
      const { function: operator, args } = kind.value;
      const operands = each(operator === "_?_:_" ? args.slice(1) : args);
      const isList = operands.every((one) => one?.isList);
      return operator === "_?_:_" || (operator === "_+_" && isList) ? unionOf(operands, isList) : undefined;
    }
    default:
      return undefined;
  }
}

function unionOf(all: readonly Values[], isList: boolean): Values {
  if (all.includes(undefined)) return undefined;
  return { isList, texts: new Set(all.flatMap((one) => [...(one?.texts ?? [])])) };
}
