/** The text of a leaf element. Clouds write IDs, base64 and dates there, without entities. */
export function xmlText(xml: string, element: string): string | undefined {
  return new RegExp(`<${element}>([^<]*)</${element}>`).exec(xml)?.[1];
}
