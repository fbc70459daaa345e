// An unseal or recovery key as people copy it: with the label that `operator init` printed before it, as an
// item of a list or of JSON, quoted, or broken into the lines of a mail.

const LIST_MARK = /^\s*(?:[>*•-]\s*|\d{1,3}[.)]\s+)+/;

/** The key alone; the text as it is when it has several labels, and so perhaps several keys. */
export function pastedKey(text: string): string {
  const parts = text.split(":");
  const last = parts.at(-1) ?? "";
  if (parts.length > 2 || last.trim() === "") return text.trim();
  return last.replace(LIST_MARK, "").replace(/[\s>"'`,;]+/g, "");
}
