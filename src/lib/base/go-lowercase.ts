/** Unlike JavaScript, Go lowercases each character to one character, regardless of its position. */
export function goLowercase(text: string): string {
  return text.replaceAll("Σ", "σ").replaceAll("İ", "i").toLowerCase();
}
