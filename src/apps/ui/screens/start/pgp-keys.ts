// Converts pasted PGP keys to the API's format.

const ARMOUR = /-----BEGIN PGP PUBLIC KEY BLOCK-----[\s\S]*?-----END PGP PUBLIC KEY BLOCK-----/g;

/** Takes armored keys, or base64 separated by empty lines. The server expects base64 without armor. */
export function pgpKeysOf(text: string): readonly string[] {
  const armoured = text.match(ARMOUR);
  const blocks = armoured ? armoured.map(withoutArmour) : text.split(/\n\s*\n/);
  return blocks.map((block) => block.replace(/\s+/g, "")).filter((block) => block !== "");
}

/** Removes the headers before the empty line, and the checksum that starts with "=". */
function withoutArmour(block: string): string {
  // Keys in emails may be quoted or indented.
  const lines = block
    .split("\n")
    .map((line) => line.replace(/^[\s>]+/, ""))
    .slice(1, -1);
  const empty = lines.findIndex((line) => line.trim() === "");
  return lines
    .slice(empty + 1)
    .filter((line) => !line.startsWith("="))
    .join("");
}
