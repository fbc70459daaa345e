// The expressions between the braces of a template such as `{{identity.entity.name}}`.
import type { TemplateExpression } from "./caller-identity.ts";

/** Parses `identity.entity.name` and similar. `undefined`: there is no such expression. */
export function parseTemplateExpression(text: string): TemplateExpression | undefined {
  const entity = after(text, "identity.entity.");
  if (entity !== undefined) return entityExpression(entity);
  const byId = after(text, "identity.groups.ids.");
  if (byId !== undefined) return groupExpression("id", byId);
  const byName = after(text, "identity.groups.names.");
  return byName === undefined ? undefined : groupExpression("name", byName);
}

function entityExpression(text: string): TemplateExpression | undefined {
  if (text === "id" || text === "name") return { of: "entity", field: text };
  const key = after(text, "metadata.");
  if (key) return { of: "entity", field: "metadata", key };
  const alias = after(text, "aliases.");
  return alias === undefined ? undefined : aliasExpression(alias);
}

function aliasExpression(text: string): TemplateExpression | undefined {
  const dot = text.indexOf(".");
  if (dot <= 0) return undefined;
  const accessor = text.slice(0, dot);
  const field = text.slice(dot + 1);
  if (field === "id" || field === "name") return { of: "alias", accessor, field };
  const key = after(field, "metadata.");
  if (key) return { of: "alias", accessor, field: "metadata", key };
  const customKey = after(field, "custom_metadata.");
  return customKey ? { of: "alias", accessor, field: "custom_metadata", key: customKey } : undefined;
}

function groupExpression(by: "id" | "name", text: string): TemplateExpression | undefined {
  const requested = by === "id" ? "name" : "id";
  if (text.endsWith(`.${requested}`)) {
    const group = text.slice(0, -requested.length - 1);
    return group === "" ? undefined : { of: "group", by, group, field: requested };
  }
  const at = text.indexOf(".metadata.");
  const key = text.slice(at + ".metadata.".length);
  return at > 0 && key !== ""
    ? { of: "group", by, group: text.slice(0, at), field: "metadata", key }
    : undefined;
}

function after(text: string, lead: string): string | undefined {
  return text.startsWith(lead) ? text.slice(lead.length) : undefined;
}
