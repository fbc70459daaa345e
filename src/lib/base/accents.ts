/** Strips accents (`zoë` becomes `zoe`), as Active Directory does to compare names. */
export function withoutAccents(text: string): string {
  return text.normalize("NFKD").replace(/\p{M}/gu, "");
}
