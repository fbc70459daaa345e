// Older Vault configurations set the node's addresses in the storage block.
import { HclError, type HclItem, type HclObject } from "#lib/base/hcl/ast.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { isEmpty } from "#lib/config-reader/convert-value.ts";

/** The top-level key for each storage key. A later one takes precedence. */
const TOP_LEVEL_KEYS = [
  ["advertise_addr", "api_addr"],
  ["redirect_addr", "api_addr"],
  ["cluster_addr", "cluster_addr"],
  ["disable_clustering", "disable_clustering"],
] as const;

/** Copies these keys to the top level, where a key that is not empty takes precedence, as in Vault. */
export function withStorageAddresses(tree: HclObject): HclObject {
  const storage = storageIn(tree);
  const copies = TOP_LEVEL_KEYS.flatMap(([key, name]): HclItem[] => {
    const value = storage?.value(key);
    return value ? [{ keys: [{ name, position: value.position }], value, assigned: true }] : [];
  });
  const copied = new Set(copies.map(({ keys }) => keys[0].name));
  const isReplaced = ({ keys, value }: HclItem): boolean => copied.has(keys[0].name) && isEmpty(value);
  return { ...tree, items: [...copies, ...tree.items.filter((item) => !isReplaced(item))] };
}

function storageIn(tree: HclObject): HclReader | undefined {
  const reader = new HclReader(tree);
  try {
    const block = reader.blocks("storage", 1).at(-1) ?? reader.blocks("backend", 1).at(-1);
    return block && new HclReader(block.object);
  } catch (error) {
    // The storage reader reports a malformed block.
    if (error instanceof HclError) return undefined;
    throw error;
  }
}
