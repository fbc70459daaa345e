// Finds the warnings that a source file can put in a response. It follows names, not types: whatever is passed
// to `warn`, or stored in or returned from something named `warning`, counts.
import ts from "@typescript/typescript6";

const NAMES_WARNING = /[Ww]arnings?(?![a-z])|WARNING/;
/** Their `warn` writes to the log, or reports a problem of the configuration file. */
const OTHER_RECEIVERS = /(?:logger|log|stanza|problems|named)\??$/i;

/** The text of each warning, with `…` for its variable parts, or else the expression that yields it. */
export function warningsIn(source: string): string[] {
  const file = ts.createSourceFile("file.ts", source, ts.ScriptTarget.Latest, true);
  const found = new Set<string>();
  const visit = (node: ts.Node): void => {
    for (const value of valuesAt(node)) for (const leaf of leavesOf(value)) found.add(leaf);
    ts.forEachChild(node, visit);
  };
  visit(file);
  return [...found];
}

function valuesAt(node: ts.Node): readonly (ts.Expression | undefined)[] {
  if (ts.isCallExpression(node)) return addsWarning(node.expression) ? node.arguments : [];
  if (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node))
    return isNamed(node.name) ? [node.initializer] : [];
  if (ts.isBinaryExpression(node) && isAssignment(node)) return isNamed(node.left) ? [node.right] : [];
  if (ts.isForOfStatement(node))
    return NAMES_WARNING.test(node.initializer.getText()) ? [node.expression] : [];
  if (ts.isReturnStatement(node) || ts.isYieldExpression(node))
    return isNamed(ts.findAncestor(node, ts.isFunctionLike)?.name) ? [node.expression] : [];
  return [];
}

function addsWarning(callee: ts.Expression): boolean {
  if (!ts.isPropertyAccessExpression(callee)) return callee.getText() === "warn";
  const { name, expression } = callee;
  if (name.text === "warn") return !OTHER_RECEIVERS.test(expression.getText());
  return ["push", "unshift"].includes(name.text) && isNamed(expression);
}

function isAssignment({ operatorToken: { kind } }: ts.BinaryExpression): boolean {
  return kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
}

function isNamed(node: ts.Node | undefined): boolean {
  if (node && ts.isPropertyAccessExpression(node)) return isNamed(node.name);
  return node !== undefined && ts.isMemberName(node) && NAMES_WARNING.test(node.text);
}

function leavesOf(node: ts.Expression | undefined): string[] {
  // Whatever has such a name is found where it gets its value.
  if (!node || isNamed(node) || node.getText() === "undefined" || ts.isObjectLiteralExpression(node))
    return [];
  if (ts.isIdentifier(node)) return constantNamed(node) ? leavesOf(constantNamed(node)) : [node.text];
  const text = textOf(node);
  if (text !== undefined) return text === "" ? [] : [text];
  return partsOf(node)?.flatMap(leavesOf) ?? [node.getText().replaceAll(/\s+/g, " ")];
}

/** The expressions from which the value comes. `undefined`: they are not known. */
function partsOf(node: ts.Expression): readonly ts.Expression[] | undefined {
  if (ts.isArrayLiteralExpression(node)) return node.elements;
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (ts.isSpreadElement(node) || ts.isParenthesizedExpression(node) || ts.isAwaitExpression(node))
    return [node.expression];
  if (ts.isBinaryExpression(node))
    return node.operatorToken.getText() === "&&" ? [node.right] : [node.left, node.right];
  if (ts.isArrowFunction(node)) return ts.isBlock(node.body) ? undefined : [node.body];
  if (!ts.isCallExpression(node)) return undefined;
  if (isNamed(node.expression)) return [];
  const isMapping = /\.(?:flatM|m)ap$/.test(node.expression.getText());
  return isMapping ? node.arguments : undefined;
}

function textOf(node: ts.Expression): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("…");
  if (!ts.isBinaryExpression(node) || node.operatorToken.getText() !== "+") return undefined;
  return (textOf(node.left) ?? "…") + (textOf(node.right) ?? "…");
}

function constantNamed(name: ts.Identifier): ts.Expression | undefined {
  return name
    .getSourceFile()
    .statements.filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find((one) => one.name.getText() === name.text)?.initializer;
}
