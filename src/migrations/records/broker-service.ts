/** Services that 0.1.0 created from the telegram template lack the prefix of file downloads. */
export function currentFormat(format: string): string {
  return format === "/bot{credential}/" ? `${format}, /file${format}` : format;
}
