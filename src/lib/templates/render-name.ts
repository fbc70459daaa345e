// Renders usernames and other strings for new accounts from templates.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { NameFacts, NameTemplate } from "./name-template.ts";

const MAX_TEXT_BYTES = 64 * 1024;
const MAX_KNOWN = 100;
const known = new BoundedCache<string, NameTemplate>(MAX_KNOWN);

export async function renderName(template: string, facts: NameFacts, wallMs: number): Promise<string> {
  return await render("username template", template, (parsed) => parsed.render(facts, wallMs));
}

/** Whether the name that `renderName` returns for these values has a random part. @throws VaultError */
export async function hasRandomPart(template: string, facts: NameFacts, wallMs: number): Promise<boolean> {
  return await render("username template", template, (parsed) => parsed.hasRandomPart(facts, wallMs));
}

/** For output longer than a name. @param field names the template in errors. @throws VaultError */
export async function renderText(
  field: string,
  template: string,
  facts: NameFacts,
  wallMs: number,
): Promise<string> {
  return await render(field, template, (parsed) => parsed.render(facts, wallMs, MAX_TEXT_BYTES));
}

async function render<T>(what: string, template: string, use: (parsed: NameTemplate) => T): Promise<T> {
  try {
    return use(known.get(template) ?? (await parse(template)));
  } catch (error) {
    return throwInvalid(`invalid ${what}: ${(error as Error).message}`);
  }
}

async function parse(text: string): Promise<NameTemplate> {
  // The template language is large, so it is loaded with the first template.
  const { NameTemplate } = await import("./name-template.ts");
  const template = new NameTemplate(text);
  known.set(text, template);
  return template;
}
