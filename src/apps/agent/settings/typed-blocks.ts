// Blocks that have a type, such as `method "kubernetes" { … }`. The injector writes them as `"method":
// {"type": "kubernetes", …}`.
import type { HclItem } from "#lib/base/hcl/ast.ts";
import { toText } from "#lib/base/hcl/convert-hcl.ts";
import { blocksOf, type HclBlock } from "#lib/base/hcl/hcl-block.ts";

/** @returns the same blocks in one form: the type is the first label */
export function typedBlocks(blocks: readonly HclBlock[]): HclBlock[] {
  return blocks.flatMap((block) => {
    const { items } = block.object;
    const type = items.find((item) => item.keys[0].name === "type" && item.value.kind === "string");
    if (type !== undefined) return [{ ...block, labels: [toText(type.value)] }];
    return items.flatMap((item) => {
      if (item.value.kind !== "object" && item.value.kind !== "list") return [{ ...block, labels: [] }];
      const named: HclItem = { ...item, keys: [item.keys[0], ...item.keys] };
      return blocksOf(named, 1);
    });
  });
}
