/** `zoe` for `zoë`, as Active Directory compares names. */
export function withoutAccents(text: string): string {
  return text.normalize("NFKD").replace(/\p{M}/gu, "");
}
