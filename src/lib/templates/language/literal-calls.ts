// Finds the calls of a function whose arguments are known without rendering the template.
import type { Node } from "./node.ts";

/** @returns the arguments of each call that has only string literals */
export function literalCalls(nodes: readonly Node[], name: string): string[][] {
  return nodes.flatMap((node) => {
    // Later commands of a pipeline get one more argument.
    const [first, ...operands] = (node.kind === "pipeline" && node.commands[0]?.operands) || [];
    const texts = operands.flatMap((one) => (one.kind === "string" ? [String(one.value)] : []));
    const isCall = first?.kind === "identifier" && first.name === name && texts.length === operands.length;
    return [...(isCall ? [texts] : []), ...literalCalls(childrenOf(node), name)];
  });
}

function childrenOf(node: Node): readonly Node[] {
  if ("body" in node) return [node.pipeline, ...node.body, ...(node.otherwise ?? [])];
  if ("pipeline" in node) return node.pipeline ? [node.pipeline] : [];
  if (node.kind === "pipeline") return node.commands;
  if (node.kind === "command") return node.operands;
  return node.kind === "chain" ? [node.of] : [];
}
