// Versions 1 and 2 of the certificate auth method's CRLs, which list their serial numbers in hexadecimal.
import { utf8Text } from "#lib/base/bytes.ts";

interface EarlierList {
  readonly serials: ReadonlySet<string>;
  readonly source?: { readonly url: string; readonly validUntilMs: number; readonly fetchedAtMs: number };
}

const setOf = (text: string): ReadonlySet<string> => new Set(text.split(" ").filter(Boolean));

export const earlierRevocationLists: Readonly<Record<number, (content: Uint8Array) => EarlierList>> = {
  1: (content) => ({ serials: setOf(utf8Text(content)) }),
  2(content) {
    const [first = "", serials = ""] = utf8Text(content).split("\n");
    const source = JSON.parse(first) as EarlierList["source"] | null;
    return { serials: setOf(serials), ...(source?.url !== undefined && { source }) };
  },
};
