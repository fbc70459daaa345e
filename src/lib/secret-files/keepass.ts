// Reads KeePass' XML exports (KeePass 2, KeePassXC).
import { parseXml, XmlElement, XmlError } from "@rgrove/parse-xml";
import { FoundItems, type Item } from "./found-items.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type SecretFile, UnreadableFile } from "./secret-file.ts";

/** Key names that match those of the other formats. */
const NAMES = new Map(
  Object.entries({
    UserName: "username",
    Password: "password",
    URL: "url",
    Notes: "notes",
    otp: "totp",
  }),
);

export function readKeePass(text: string): SecretFile {
  const found = new FoundItems("KeePass");
  const file = parseXmlFile(text);
  if (!childOf(file, "Root")) throw new UnreadableFile("unknown");
  const bin = textOf(childOf(file, "Meta"), "RecycleBinUUID");
  const addGroup = (group: XmlElement, folder: string, isInBin: boolean): void => {
    const isDeleted = isInBin || (bin !== "" && textOf(group, "UUID") === bin);
    for (const entry of childrenOf(group, "Entry")) found.add({ folder, isDeleted, ...itemOf(entry) });
    for (const inner of childrenOf(group, "Group")) {
      const name = textOf(inner, "Name").replaceAll("/", "-");
      addGroup(inner, `${folder}${name}/`, isDeleted);
    }
  };
  // The outermost group is named after the database.
  for (const group of childrenOf(childOf(file, "Root"), "Group")) addGroup(group, "", false);
  return found.file;
}

function itemOf(entry: XmlElement): Omit<Item, "folder"> {
  // Standard fields come first, so that no custom field takes their names.
  const values = valuesOf(entry)
    .filter(([name]) => name !== "Title")
    .sort(([a], [b]) => Number(NAMES.has(b)) - Number(NAMES.has(a)));
  return {
    title: titleOf(entry),
    values: values.map(([name, value]) => [NAMES.get(name) ?? name, value]),
    concealed: [entry, ...childrenOf(childOf(entry, "History"), "Entry")].flatMap(protectedValuesOf),
    skipped: childrenOf(entry, "Binary").map((file) => ({ name: textOf(file, "Key"), why: "attachment" })),
  };
}

/** A database can also protect titles, usernames and URLs in memory, but KeePass displays those. */
function protectedValuesOf(entry: XmlElement): readonly string[] {
  return childrenOf(entry, "String").flatMap((field) => {
    const [key, value] = [textOf(field, "Key"), childOf(field, "Value")];
    const isProtected = value?.attributes.ProtectInMemory?.toLowerCase() === "true";
    const isSecret = key === "Password" || (isProtected && !["Title", "UserName", "URL"].includes(key));
    return isSecret && value ? [value.text] : [];
  });
}

function valuesOf(entry: XmlElement): readonly (readonly [string, string])[] {
  return childrenOf(entry, "String").map((one) => [textOf(one, "Key"), textOf(one, "Value")]);
}

function titleOf(entry: XmlElement): string {
  return valuesOf(entry).find(([name]) => name === "Title")?.[1] ?? "";
}

function childrenOf(element: XmlElement | undefined, name: string): readonly XmlElement[] {
  return (
    element?.children.filter(
      (child): child is XmlElement => child instanceof XmlElement && child.name === name,
    ) ?? []
  );
}

function childOf(element: XmlElement | undefined, name: string): XmlElement | undefined {
  return childrenOf(element, name)[0];
}

function textOf(element: XmlElement | undefined, name: string): string {
  const child = childOf(element, name);
  // XML taken from inside a .kdbx file marks the values that are still encrypted.
  if (child?.attributes.Protected?.toLowerCase() === "true") throw new UnreadableFile("KeePass database");
  return child?.text ?? "";
}

/** Entities that a document type defines are rejected, not expanded. @returns the root element */
function parseXmlFile(text: string): XmlElement {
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
