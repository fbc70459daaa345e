// The syntax tree of a template, and how its nodes appear in messages.
import { quote } from "../text/quoted.ts";

interface TextNode {
  kind: "text";
  position: number;
  text: string;
}
export interface ActionNode {
  kind: "action";
  position: number;
  pipeline: PipelineNode;
}
export interface BranchNode {
  kind: "if" | "with" | "range";
  position: number;
  pipeline: PipelineNode;
  body: readonly Statement[];
  otherwise: readonly Statement[] | undefined;
}
interface JumpNode {
  kind: "break" | "continue";
  position: number;
}
export interface TemplateNode {
  kind: "template";
  position: number;
  name: string;
  pipeline: PipelineNode | undefined;
}
export type Statement = TextNode | ActionNode | BranchNode | JumpNode | TemplateNode;

export interface PipelineNode {
  kind: "pipeline";
  position: number;
  /** Names that are declared or assigned. */
  variables: readonly string[];
  isAssignment: boolean;
  commands: readonly CommandNode[];
}
export interface CommandNode {
  kind: "command";
  position: number;
  /** The first may be a function or method; the others are then its arguments. */
  operands: readonly [Operand, ...Operand[]];
}
interface LiteralNode {
  kind: "string" | "boolean" | "nil" | "dot";
  position: number;
  text: string;
  /** The value of the literal. */
  value: string | boolean | null;
}
export interface NumberNode {
  kind: "number";
  position: number;
  text: string;
  /** Undefined if the number is not an integer in this range. */
  integer: bigint | undefined;
  unsigned: bigint | undefined;
  float: number;
}
interface IdentifierNode {
  kind: "identifier";
  position: number;
  name: string;
}
/** `.a.b`, or `$x.a.b` with `variable`, or `(…).a.b` with `of`. */
interface FieldNode {
  kind: "field";
  position: number;
  fields: readonly string[];
}
interface VariableNode {
  kind: "variable";
  position: number;
  name: string;
  fields: readonly string[];
}
export interface ChainNode {
  kind: "chain";
  position: number;
  of: Operand;
  fields: readonly string[];
}
export type Operand =
  LiteralNode | NumberNode | IdentifierNode | FieldNode | VariableNode | ChainNode | PipelineNode;

export type Node = Statement | CommandNode | Operand;

/** The source text of a node, normalized. */
export function describe(node: Node): string {
  switch (node.kind) {
    case "text":
      return node.text;
    case "action":
      return `{{${describe(node.pipeline)}}}`;
    case "break":
    case "continue":
      return `{{${node.kind}}}`;
    case "template":
      return `{{template ${quote(node.name)}${node.pipeline ? ` ${describe(node.pipeline)}` : ""}}}`;
    case "if":
    case "with":
    case "range":
      return describeBranch(node);
    case "pipeline":
      return describePipeline(node);
    case "command":
      return node.operands.map(describeOperand).join(" ");
    default:
      return describeOperand(node);
  }
}

function describeBranch({ kind, pipeline, body, otherwise }: BranchNode): string {
  const rest = otherwise ? `{{else}}${otherwise.map(describe).join("")}` : "";
  return `{{${kind} ${describe(pipeline)}}}${body.map(describe).join("")}${rest}{{end}}`;
}

function describePipeline({ variables, isAssignment, commands }: PipelineNode): string {
  const declared = variables.length > 0 ? `${variables.join(", ")} ${isAssignment ? "=" : ":="} ` : "";
  return declared + commands.map(describe).join(" | ");
}

function describeOperand(node: Operand): string {
  switch (node.kind) {
    case "pipeline":
      return `(${describePipeline(node)})`;
    case "identifier":
      return node.name;
    case "field":
      return `.${node.fields.join(".")}`;
    case "variable":
      return [node.name, ...node.fields].join(".");
    case "chain":
      return [describeOperand(node.of), ...node.fields].join(".");
    default:
      return node.text;
  }
}
