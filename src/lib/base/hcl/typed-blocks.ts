// Blocks that have a type, such as `listener "tcp" { … }`. As in Vault, a `type` key can replace the label or
// override it, so the label may be any name: `{"listener": {"default": {"type": "tcp", …}}}`.
import type { HclItem } from "./ast.ts";
import { blocksOf, type HclBlock } from "./hcl-block.ts";

/**
 * @param blocks read without labels
 * @returns the same blocks in one form: the lowercase type is the only label, or "" if there is none
 */
export function typedBlocks(blocks: readonly HclBlock[]): HclBlock[] {
  return blocks
    .flatMap((block) => (hasOnlyBlocks(block) ? block.object.items.flatMap(labeled) : [block]))
    .map((block) => ({ ...block, labels: [(typeIn(block) || (block.labels[0] ?? "")).toLowerCase()] }));
}

/** Whether the block only groups other blocks, and has no settings of its own. */
export function hasOnlyBlocks({ object }: HclBlock): boolean {
  return object.items.every(isBlock);
}

function isBlock({ value }: HclItem): boolean {
  return value.kind === "list"
    ? value.values.every(({ kind }) => kind === "object")
    : value.kind === "object";
}

function labeled(item: HclItem): HclBlock[] {
  return blocksOf({ ...item, keys: [item.keys[0], ...item.keys] }, 1);
}

function typeIn({ object }: HclBlock): string {
  const value = object.items.find(({ keys }) => keys[0].name === "type")?.value;
  return value?.kind === "string" ? value.value : "";
}
