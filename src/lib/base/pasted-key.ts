// Extracts an unseal or recovery key from pasted text: with its `operator init` label, in a list or JSON,
// quoted, or wrapped by an email client.

const LIST_MARK = /^\s*(?:[>*•-]\s*|\d{1,3}[.)]\s+)+/;

/** Input with several labels may hold several keys, and is returned unchanged. */
export function pastedKey(text: string): string {
  const parts = text.split(":");
  const last = parts.at(-1) ?? "";
  if (parts.length > 2 || last.trim() === "") return text.trim();
  return last.replace(LIST_MARK, "").replace(/[\s>"'`,;]+/g, "");
}
