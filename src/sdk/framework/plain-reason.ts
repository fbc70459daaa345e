const MAX_REASON = 240;

/** Controls, formatting, unassigned and private characters, and blanks other than the space. */
const UNSEEN = /(?:[\p{C}\p{Zl}\p{Zp}]|(?! )\p{Zs})+ */gu;

/** An external system's message, truncated to one line and without invisible characters. */
export function plainReason(text: string): string {
  const plain = text.replace(UNSEEN, " ");
  return plain.length > MAX_REASON ? `${plain.slice(0, MAX_REASON)}…` : plain;
}
