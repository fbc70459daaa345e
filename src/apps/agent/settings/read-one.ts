import type { StanzaShape } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

/** Reads a block that may be given once. @returns `undefined` if there is none */
export function readOne<Key extends string, ChildKey extends string, T>(
  parent: Stanza<Key>,
  name: Key,
  shape: StanzaShape<ChildKey>,
  read: (stanza: Stanza<ChildKey>) => T,
): T | undefined {
  const block = parent.block(name);
  return block && parent.child(shape, { block, name, field: name }, read);
}
