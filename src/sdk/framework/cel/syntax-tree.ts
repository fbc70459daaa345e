// Walks a parsed CEL expression.
import type { parse } from "@bufbuild/cel";

export type Expression = NonNullable<ReturnType<typeof parse>["expr"]>;
type ExpressionKind = Expression["exprKind"] | undefined;

/** All nodes, outermost first. Nodes that the caller adds afterward are not included. */
export function kindsBelow(root: Expression | undefined): ExpressionKind[] {
  const kinds = [root?.exprKind];
  for (const kind of kinds) for (const child of childrenOf(kind)) kinds.push(child?.exprKind);
  return kinds;
}

export function childrenOf(kind: ExpressionKind): readonly (Expression | undefined)[] {
  switch (kind?.case) {
    case "selectExpr":
      return [kind.value.operand];
    case "callExpr":
      return [kind.value.target, ...kind.value.args];
    case "listExpr":
      return kind.value.elements;
    case "comprehensionExpr": {
      const { iterRange, accuInit, loopCondition, loopStep, result } = kind.value;
      return [iterRange, accuInit, loopCondition, loopStep, result];
    }
    case "structExpr":
      return kind.value.entries.flatMap(({ keyKind, value }) =>
        keyKind.case === "mapKey" ? [keyKind.value, value] : [value],
      );
    default:
      return [];
  }
}
