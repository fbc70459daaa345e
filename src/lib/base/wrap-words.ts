/** Characters, not UTF-16 units: ∞ and names in any script line up. */
export function widthOf(text: string): number {
  return [...text].length;
}

/** A word longer than a line overflows it, so that it can be copied in one piece. */
export function wrapWords(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last === undefined || widthOf(last) + 1 + widthOf(word) > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
