/**
 * Single-line fields remove line breaks, which would damage a key, a certificate or a policy.
 *
 * @returns the whole value with the pasted text if that has several lines
 */
export function withPastedLines(event: ClipboardEvent, value: string): string | undefined {
  const field = event.target;
  const text = event.clipboardData?.getData("text") ?? "";
  if (!(field instanceof HTMLInputElement) || !text.trim().includes("\n")) return undefined;
  event.preventDefault();
  const { selectionStart, selectionEnd } = field;
  return value.slice(0, selectionStart ?? 0) + text + value.slice(selectionEnd ?? 0);
}
