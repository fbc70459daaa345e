// Reads the XML responses of cloud services.
import { parseXml, type XmlDocument, XmlElement } from "@rgrove/parse-xml";
import { EgressError } from "#sdk/logical/egress.ts";

export type Xml = XmlDocument | XmlElement;

/** S3 lists keys with control characters, which XML 1.0 forbids. They pass the parser as noncharacters. */
const CONTROL_REFERENCE = /&#(x0*1?[\da-f]|0*(?:[12]?\d|3[01]));/gi;
const FIRST_NONCHARACTER = 0xfdd0;

/** An empty body has no elements. @throws EgressError if the text is malformed or truncated */
export function xmlOf(text: string): Xml {
  const content = text
    .replace(/^\s*<\?xml[^>]*>/, "")
    .replace(CONTROL_REFERENCE, (_, code) => String.fromCharCode(FIRST_NONCHARACTER + Number(`0${code}`)));
  try {
    return parseXml(`<body>${content}</body>`);
  } catch {
    // The parser's messages quote the text, which may contain credentials.
    throw new EgressError("unusable answer", "the response is not valid XML: check for a proxy in between");
  }
}

export function textIn({ text }: Xml): string {
  return text.replace(/[\ufdd0-\ufdef]/g, (one) =>
    String.fromCharCode(one.charCodeAt(0) - FIRST_NONCHARACTER),
  );
}

/** The outermost elements with this name, at any depth. */
export function xmlElements({ children }: Xml, name: string): XmlElement[] {
  const elements = children.filter((child) => child instanceof XmlElement);
  return elements.flatMap((child) => (child.name === name ? child : xmlElements(child, name)));
}

/** The text of the first element with this name, at any depth. @throws as `xmlOf` */
export function xmlText(xml: Xml | string, name: string): string | undefined {
  const [first] = xmlElements(typeof xml === "string" ? xmlOf(xml) : xml, name);
  return first && textIn(first);
}

/** The elements at exactly this path, for names that also occur elsewhere. */
export function xmlAt({ children }: Xml, [name, ...rest]: readonly string[]): XmlElement[] {
  const found = children
    .filter((child) => child instanceof XmlElement)
    .filter((child) => child.name === name);
  return rest.length === 0 ? found : found.flatMap((child) => xmlAt(child, rest));
}

/** For error responses, which may be a proxy's page instead of XML. */
export function xmlErrorText(text: string, name: "Code" | "Message"): string {
  try {
    return xmlText(text, name) ?? "";
  } catch {
    return "";
  }
}
