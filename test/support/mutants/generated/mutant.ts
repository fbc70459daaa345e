// Finds the possible mutants of a source file, and rewrites the file so that switch.ts can enable any one.
import ts from "@typescript/typescript6";
import { type Operator, SWAPPED } from "./switch.ts";

export interface Mutant {
  /** The file, position and change. */
  readonly id: string;
  readonly file: string;
  readonly node: ts.Expression;
  /** A constant that replaces the value, the operator to swap, or "remove" for a statement. */
  readonly change: boolean | Operator | "remove";
}

/** Error texts, logs and assertions do not decide what is stored or allowed. */
const DIAGNOSTIC = /^(assert|invariant)\b|\blog(ger)?\??\.(trace|debug|info|warn|error)$/;

export function mutantsOf(file: string, text: string): Mutant[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const mutants: Mutant[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || ts.isThrowStatement(node)) return;
    if (ts.isCallExpression(node) && DIAGNOSTIC.test(node.expression.getText())) return;
    if (ts.isExpression(node) && ts.findAncestor(node, ts.isFunctionLike)) {
      for (const change of changesOf(node)) {
        const { line, character } = source.getLineAndCharacterOfPosition(node.getStart());
        const code = node.getText().replace(/\s+/g, " ");
        const id = `${file}:${line + 1}:${character + 1}: ${code} → ${SWAPPED[change as Operator] ?? change}`;
        mutants.push({ id, file, node, change });
      }
    }
    node.forEachChild(visit);
  };
  visit(source);
  return mutants;
}

function changesOf(node: ts.Expression): Mutant["change"][] {
  const { parent, kind } = node;
  if (ts.isExpressionStatement(parent)) return node.getText().startsWith("super(") ? [] : ["remove"];
  if (kind === ts.SyntaxKind.TrueKeyword) return [false];
  if (kind === ts.SyntaxKind.FalseKeyword) return [true];
  // Always truthy, as in `...(isSet && { field })`.
  if (ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node)) return [];
  const operator = operatorOf(node);
  const swaps = operator in SWAPPED ? [operator as Operator] : [];
  if (operatorOf(parent) === "&&") return [true, ...swaps];
  if (operatorOf(parent) === "||") return [false, ...swaps];
  const isCondition =
    ts.isIfStatement(parent) || (ts.isConditionalExpression(parent) && parent.condition === node);
  return isCondition || /^([<>]=?|[=!]==)$/.test(operator) ? [true, false, ...swaps] : swaps;
}

function operatorOf(node: ts.Node): string {
  return ts.isBinaryExpression(node) ? node.operatorToken.getText() : "";
}

/** @param sample each mutant's number is its index here @returns the source, with calls to `$mutant` */
export function instrument(source: ts.SourceFile, sample: readonly Mutant[]): string {
  const byNode = Map.groupBy(sample, ({ node }): ts.Node => node);
  const copy = (node: ts.Node): string => {
    let [text, at] = ["", node.getStart()];
    node.forEachChild((child) => {
      text += source.text.slice(at, child.getStart()) + render(child);
      at = child.end;
    });
    return text + source.text.slice(at, node.end);
  };
  const render = (node: ts.Node): string => {
    const mutants = byNode.get(node) ?? [];
    const swap = mutants.find(({ change }) => String(change) in SWAPPED);
    let text =
      swap && ts.isBinaryExpression(node)
        ? `$mutant.swap(${sample.indexOf(swap)}, "${swap.change}", ${render(node.left)}, ${render(node.right)})`
        : copy(node);
    for (const mutant of mutants) {
      const number = sample.indexOf(mutant);
      if (mutant.change === "remove") text = `$mutant.choose(${number}, false, true) || (${text})`;
      else if (mutant !== swap) text = `$mutant.force(${number}, ${text}, ${mutant.change})`;
    }
    return text;
  };
  return render(source);
}
