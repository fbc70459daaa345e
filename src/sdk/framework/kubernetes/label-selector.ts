// Parses Kubernetes manifests (YAML or JSON) and label selectors, whose conditions must all hold.
import { parseYamlDocuments } from "../parse-yaml.ts";

type Labels = Readonly<Record<string, string>>;
type Condition = (labels: Labels) => boolean;

/** The YAML library resolves aliases in quadratic time. */
const MAX_ANCHORS_AND_ALIASES = 1000;

const OPERATORS: Readonly<Record<string, (key: string, values: readonly string[]) => Condition>> = {
  In: (key, values) => (labels) => Object.hasOwn(labels, key) && values.includes(labels[key] ?? ""),
  NotIn: (key, values) => (labels) => !Object.hasOwn(labels, key) || !values.includes(labels[key] ?? ""),
  Exists: (key) => (labels) => Object.hasOwn(labels, key),
  DoesNotExist: (key) => (labels) => !Object.hasOwn(labels, key),
};

/** @param text JSON or YAML with `matchLabels`, `matchExpressions`. `undefined`: no valid conditions */
export async function parseSelector(text: string): Promise<Condition | undefined> {
  const selector = membersOf(await parseManifest(text));
  if (!selector || Object.keys(selector).some((name) => !/^match(?:Labels|Expressions)$/.test(name)))
    return undefined;
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const labels = membersOf(matchLabels);
  if (!labels || !Array.isArray(matchExpressions)) return undefined;
  const conditions = [
    ...Object.entries(labels).map(([key, value]) =>
      typeof value === "string" ? OPERATORS.In?.(key, [value]) : undefined,
    ),
    ...matchExpressions.map(conditionOf),
  ];
  if (conditions.length === 0 || conditions.includes(undefined)) return undefined;
  return (given) => conditions.every((holds) => holds?.(given) === true);
}

function conditionOf(expression: unknown): Condition | undefined {
  const { key, operator, values = [] } = membersOf(expression) ?? {};
  if (typeof key !== "string" || typeof operator !== "string" || !Object.hasOwn(OPERATORS, operator))
    return undefined;
  if (!Array.isArray(values) || !values.every((value) => typeof value === "string")) return undefined;
  const needsValues = operator === "In" || operator === "NotIn";
  return needsValues === values.length > 0 ? OPERATORS[operator]?.(key, values) : undefined;
}

/** `undefined`: neither JSON nor YAML. */
export async function parseManifest(text: string): Promise<unknown> {
  try {
    const parsed = await parseYamlDocuments(text);
    const [document, ...others] = "documents" in parsed ? parsed.documents : [];
    if (document === undefined || others.length > 0) return undefined;
    const { isAlias, visit } = await import("yaml");
    let links = 0;
    visit(document, {
      Node(_key, node) {
        if (isAlias(node) || node.anchor) links++;
      },
    });
    return links > MAX_ANCHORS_AND_ALIASES ? undefined : document.toJS();
  } catch {
    return undefined;
  }
}

/** `undefined`: not an object. */
export function membersOf(value: unknown): Readonly<Record<string, unknown>> | undefined {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? (value as Readonly<Record<string, unknown>>) : undefined;
}
