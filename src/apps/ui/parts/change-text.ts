// One changed value as a short line.

const MAX_LENGTH = 80;
/** Characters that are shown before the first difference. */
const CONTEXT = 30;

/** Long values are shortened around their first difference. @param empty shown for an empty value */
export function changeText(from: string, to: string, empty: string): string {
  const [a = "", b = ""] = [from, to].map((text) => text.trim().replace(/\s*\n\s*/g, " "));
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const start = Math.max(a.length, b.length) > MAX_LENGTH ? Math.max(0, same - CONTEXT) : 0;
  const end = start + MAX_LENGTH;
  const shortened = (line: string): string =>
    `${start > 0 ? "…" : ""}${line.slice(start, end)}${line.length > end ? "…" : ""}` || empty;
  return `${shortened(a)} → ${shortened(b)}`;
}
