// A text area reports every line end as LF. These functions keep the line ends that the user did not touch.

export function asInTextArea(text: string): string {
  return text.replace(/\r\n?/g, "\n");
}

/** @param typed the text area's value after one edit of `before`. New lines end like the first old one. */
export function withOwnLineEnds(before: string, typed: string): string {
  if (!before.includes("\r")) return typed;
  const units = before.match(/\r\n|./gs) ?? [];
  const shown = asInTextArea(before);
  const most = Math.min(shown.length, typed.length);
  let start = 0;
  while (start < most && shown[start] === typed[start]) start++;
  let end = 0;
  while (start + end < most && shown.at(-1 - end) === typed.at(-1 - end)) end++;
  const lineEnd = /\r\n?|\n/.exec(before)?.[0] ?? "\n";
  const added = typed.slice(start, typed.length - end).replaceAll("\n", lineEnd);
  const parts = [units.slice(0, start).join(""), added, units.slice(units.length - end).join("")];
  // A CR that comes to stand before an LF would form one line end with it.
  return parts.reduce(
    (text, part) => text + (text.endsWith("\r") && part.startsWith("\n") ? "\n" : "") + part,
  );
}
