// Parses YAML from requests in time slices. The library's own functions block the thread, and their check for
// duplicate keys takes quadratic time.
import type { Composer, CST, Document } from "yaml";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "./time-slices.ts";

export type ParsedYaml =
  | { readonly documents: readonly Document.Parsed[] }
  | { readonly mistake: { readonly line: number; readonly col: number } };

/** Composing and printing a document cannot yield, and take about 1 ms per 1,000 tokens. */
const MAX_TOKENS = 200_000;
/** The parser closes nested collections recursively, and does not catch a stack overflow. */
const MAX_DEPTH = 1000;

/** For new input only, so that what is already stored stays readable. @throws VaultError */
export async function requireYamlSize(field: string, text: string): Promise<void> {
  if (text.length < MAX_TOKENS / 4) return;
  const { Lexer } = await import("yaml");
  const pause = timeSlices();
  let tokens = 0;
  for (const _ of new Lexer().lex(text)) {
    if (++tokens > MAX_TOKENS)
      throwInvalid(`${field}: YAML is limited to 200,000 tokens, or about 25,000 keys: split the document`);
    const paused = pause();
    if (paused) await paused;
  }
}

export async function parseYamlDocuments(text: string): Promise<ParsedYaml> {
  const { Composer, Lexer, LineCounter, Parser } = await import("yaml");
  const pause = timeSlices();
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  for (const lexeme of new Lexer().lex(text)) {
    if (parser.stack.length > MAX_DEPTH) return { mistake: lines.linePos(parser.offset) };
    for (const token of parser.next(lexeme)) {
      if (token.type === "error") return { mistake: lines.linePos(token.offset) };
      tokens.push(token);
    }
    const paused = pause();
    if (paused) await paused;
  }
  tokens.push(...parser.end());
  const documents: Document.Parsed[] = [];
  for (const document of firstErrorOnly(new Composer({ uniqueKeys: false })).compose(tokens)) {
    await pause();
    const offset = document.errors[0]?.pos[0] ?? (await duplicateKeyIn(document));
    if (offset !== undefined) return { mistake: lines.linePos(offset) };
    documents.push(document);
  }
  await pause();
  return { documents };
}

/** A text can have an error in every character, and creating them all takes seconds. */
function firstErrorOnly(composer: Composer): Composer {
  // A private member. The version of the package is pinned.
  const hooks = composer as unknown as { onError: (...report: unknown[]) => void };
  const { onError } = hooks;
  let hasFailed = false;
  hooks.onError = (source, code, message, isWarning) => {
    if (hasFailed || isWarning) return;
    hasFailed = true;
    onError(source, code, message);
  };
  return composer;
}

/** @returns its offset in the text */
async function duplicateKeyIn(document: Document.Parsed): Promise<number | undefined> {
  const { isScalar, visit } = await import("yaml");
  let offset: number | undefined;
  visit(document, {
    Map(_key, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key) || Number.isNaN(key.value)) continue;
        if (seen.has(key.value)) offset ??= key.range?.[0] ?? 0;
        seen.add(key.value);
      }
    },
  });
  return offset;
}
