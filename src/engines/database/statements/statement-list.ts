// Statements as operators send them: SQL, a JSON array of it, or base64 of either. They are stored and
// returned verbatim, since Terraform compares them with its configuration.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";

export function statementsOf(sent: readonly string[]): string[] {
  return sent.flatMap((text) => arrayOf(fromBase64(text))).filter((text) => text.trim() !== "");
}

function fromBase64(text: string): string {
  const bytes = decodeBase64(text.replaceAll("\n", ""));
  if (!bytes || bytes.length === 0) return text;
  try {
    return utf8Text(bytes);
  } catch {
    return text;
  }
}

function arrayOf(text: string): string[] {
  if (!text.trimStart().startsWith("[")) return [text];
  try {
    const parsed: unknown = JSON.parse(text);
    return Array.isArray(parsed) && parsed.every((item) => typeof item === "string") ? parsed : [text];
  } catch {
    return [text];
  }
}
