// Parses XML within the limits, and without ever quoting it in an error.
import { parseXml, XmlElement, XmlError } from "@rgrove/parse-xml";
import { checkLimit, LIMITS } from "./limits.ts";
import { UnreadableFile } from "./secret-file.ts";

/** Entities that a document type defines are rejected, not expanded. @returns the root element */
export function parseXmlFile(text: string): XmlElement {
  // The library builds the whole tree, so its size is checked first.
  const markup = /<|=\s*["']/g;
  for (let count = 1; markup.test(text); count++) checkLimit(count, LIMITS.markup);
  const root = rootOf(text);
  if (!root) throw new UnreadableFile("not valid");
  checkDepth(root, 1);
  return root;
}

function rootOf(text: string): XmlElement | null {
  try {
    return parseXml(text).root;
  } catch (error) {
    // The library's messages quote the text.
    if (error instanceof XmlError) throw new UnreadableFile("not valid", `line ${error.line}`);
    // A stack overflow, which Firefox reports as InternalError.
    if (error instanceof Error && /^(Range|Internal)Error$/.test(error.name))
      checkLimit(Number.POSITIVE_INFINITY, LIMITS.depth);
    throw error;
  }
}

function checkDepth(element: XmlElement, depth: number): void {
  checkLimit(depth, LIMITS.depth);
  for (const child of element.children) if (child instanceof XmlElement) checkDepth(child, depth + 1);
}
