// Headers that the user adds to every request of a program, usually for a proxy (VAULT_HEADERS).
import { isJsonObject, type Json, parseJson } from "./json-text.ts";

export type Header = readonly [name: string, value: string];

export const HEADERS_FORM = 'a JSON object of strings, such as {"X-Proxy": "a"}';

/** @returns `undefined` for anything but a JSON object of strings */
export function parseHeaders(text: string): readonly Header[] | undefined {
  let headers: Json = null;
  try {
    headers = parseJson(text);
  } catch {
    // The parser's message could quote a secret.
  }
  const entries = isJsonObject(headers) ? Object.entries(headers) : undefined;
  const isText = (header: [string, unknown]): header is [string, string] => typeof header[1] === "string";
  return entries?.every(isText) ? entries : undefined;
}

/** X-Vault-* headers are set only through their dedicated flags and settings. */
export function isReservedHeader(name: string): boolean {
  return name.toLowerCase().startsWith("x-vault-");
}
