/** Shortens text that is stored or listed many times, and marks the cut. */
export function truncated(value: string, maxLength: number): string {
  return value.length > maxLength ? `${value.slice(0, maxLength).toWellFormed()}…` : value;
}
