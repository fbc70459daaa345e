// Escapes and compares names in LDAP filters and distinguished names (DNs).

/** RFC 4515 §3. */
function escapeFilterValue(text: string): string {
  return text.replace(
    /[\\*()\0]/g,
    (character) => `\\${character.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
}

/** RFC 4514 §2.4. */
export function escapeNameValue(text: string): string {
  return text
    .replace(/[\\,+"<>;=]/g, "\\$&")
    .replaceAll("\0", "\\00")
    .replace(/^[ #]/, "\\$&")
    .replace(/ $/, "\\ ");
}

const ACTION = /\{\{-?\s*\.?(\w+)\s*-?\}\}/g;

/** Whether a filter template uses only these variables. */
export function isFilterTemplate(template: string, names: readonly string[]): boolean {
  const rest = template.replace(ACTION, (action, name) => (names.includes(name) ? "" : action));
  return !rest.includes("{{");
}

/** Fills `{{.Username}}` and the like with escaped values. */
export function fillFilter(template: string, values: Readonly<Record<string, string>>): string {
  return template.replace(ACTION, (_, name: string) => escapeFilterValue(values[name] ?? ""));
}

/** An escaped character or UTF-8 bytes (RFC 4514 §2.4): OpenLDAP writes "Müller" as `M\C3\BCller`. */
const ESCAPED = /((?:\\[0-9a-f]{2})+)|\\(.)/gi;

const COMMON_NAME = /(?:^|[,+])\s*cn\s*=\s*((?:\\.|[^,+\\])*)/i;

/** The common name in a DN; a string without one is itself the group name. */
export function groupNameOf(text: string): string {
  const found = COMMON_NAME.exec(text)?.[1];
  if (found === undefined) return text;
  return unescaped(found).trim();
}

/** The attributes in a DN, in order; none if the text is not a DN. */
export function attributesOfDn(text: string): readonly { type: string; value: string }[] {
  const parts = text.match(/(?:\\.|[^,+;\\])+/g) ?? [];
  if (!parts.every((part) => part.includes("="))) return [];
  return parts.map((part) => {
    const at = part.indexOf("=");
    // An escaped space at the end belongs to the value.
    const value = part.slice(at + 1).replace(/\\./g, (pair) => (pair === "\\ " ? "\\20" : pair));
    return { type: part.slice(0, at).trim(), value: unescaped(value.trim()) };
  });
}

function unescaped(text: string): string {
  return text.replace(ESCAPED, (_, hex: string | undefined, letter = "") =>
    hex === undefined ? letter : Buffer.from(hex.replaceAll("\\", ""), "hex").toString(),
  );
}

/** Such as `S-1-5-32-544`. `undefined`: the bytes are no security identifier (MS-DTYP §2.4.2.2). */
export function sidText(hex: string): string | undefined {
  const bytes = Buffer.from(hex, "hex");
  const count = bytes[1] ?? 0;
  if (bytes.length < 8 || bytes.length !== 8 + 4 * count) return undefined;
  const parts = Array.from({ length: count }, (_, at) => bytes.readUInt32LE(8 + 4 * at));
  return ["S", bytes[0], bytes.readUIntBE(2, 6), ...parts].join("-");
}

/** Directories ignore Unicode encoding differences and extra spaces (RFC 4518 §2). */
export function comparable(name: string, isCaseSensitive: boolean): string {
  const text = name.normalize().trim().replace(/ +/g, " ");
  return isCaseSensitive ? text : text.toLowerCase();
}

/** Normalizes the case, escapes and spaces of a DN. */
export function comparableDn(name: string): string {
  return comparable(unescaped(name), false).replace(/ *([,=+]) */g, "$1");
}
