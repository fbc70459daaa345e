// Reads a block in every form that HCL 1 and JSON allow: `path "a" {}`, `path { "a" {} }`, `path = [{ "a" =
// {} }]`, {"path": {"a": {}}}, {"path": [{"a": {}}]}.
import {
  HclError,
  type HclItem,
  type HclKey,
  type HclObject,
  type HclPosition,
  type HclValue,
} from "./ast.ts";
import { toFlag, toInteger, toText, toTexts } from "./convert-hcl.ts";

export interface HclBlock {
  readonly labels: readonly string[];
  readonly object: HclObject;
  /** Position of the last label, or of the block's name. */
  readonly position: HclPosition;
}

export const MISSING_LABEL = "must be a block with a name in quotes after it";

export function emptyBlock(position: HclPosition, labels: readonly string[] = []): HclBlock {
  return { labels, object: { kind: "object", items: [], position }, position };
}

/** The blocks that `item` represents, each with `labelCount` labels. @throws HclError of kind `value` */
export function blocksOf(item: HclItem, labelCount: number): HclBlock[] {
  const [name, ...labels] = item.keys;
  return collect({ labels, value: item.value, position: name.position }, labelCount);
}

interface Found {
  readonly labels: readonly HclKey[];
  readonly value: HclValue;
  readonly position: HclPosition;
}

function collect(found: Found, labelCount: number): HclBlock[] {
  const { labels, value, position } = found;
  if (labels.length > labelCount) {
    const [first, ...rest] = labels.slice(labelCount);
    if (first === undefined) return [];
    const inner: HclItem = { keys: [first, ...rest], value, assigned: false };
    const object: HclObject = { kind: "object", items: [inner], position: first.position };
    return collect({ labels: labels.slice(0, labelCount), value: object, position }, labelCount);
  }
  const objects = objectsOf(value);
  const place = labels.at(-1)?.position ?? position;
  if (labels.length === labelCount) {
    return objects.map((object) => ({ labels: labels.map((label) => label.name), object, position: place }));
  }
  return objects.flatMap((object) => object.items).flatMap((item) => descend(found, item, labelCount));
}

function descend(found: Found, item: HclItem, labelCount: number): HclBlock[] {
  const isBlock = item.value.kind === "object" || item.value.kind === "list";
  if (!isBlock) throw new HclError("value", found.position, MISSING_LABEL);
  const labels = [...found.labels, ...item.keys];
  return collect({ labels, value: item.value, position: found.position }, labelCount);
}

function objectsOf(value: HclValue): HclObject[] {
  if (value.kind === "object") return [value];
  if (value.kind !== "list") throw new HclError("value", value.position, "must be a block in braces");
  return value.values.map((element) => {
    if (element.kind !== "object") throw new HclError("value", element.position, "must be a block in braces");
    return element;
  });
}

// Typed getters for one object. Tracks the names read, so that the rest can be reported as unknown.
export class HclReader {
  readonly object: HclObject;
  readonly #itemsByName = new Map<string, HclItem[]>();
  readonly #read = new Set<string>();

  constructor(object: HclObject) {
    this.object = object;
    for (const item of object.items) {
      const name = item.keys[0].name;
      const items = this.#itemsByName.get(name);
      if (items === undefined) this.#itemsByName.set(name, [item]);
      else items.push(item);
    }
  }

  get position(): HclPosition {
    return this.object.position;
  }

  /** The argument's value; the last one after objects of several files were joined. null counts as absent. */
  value(name: string): HclValue | undefined {
    const value = this.#items(name).at(-1)?.value;
    return value?.kind === "null" ? undefined : value;
  }

  /** @throws HclError of kind `value` */
  text(name: string): string | undefined {
    return convert(this.value(name), toText);
  }

  /** @throws HclError of kind `value` */
  flag(name: string): boolean | undefined {
    return convert(this.value(name), toFlag);
  }

  /** @throws HclError of kind `value` */
  integer(name: string): number | undefined {
    return convert(this.value(name), toInteger);
  }

  /** @throws HclError of kind `value` */
  texts(name: string): readonly string[] | undefined {
    return convert(this.value(name), toTexts);
  }

  /** Blocks called `name` with `labelCount` labels, in the order written. @throws HclError of kind `value` */
  blocks(name: string, labelCount = 0): readonly HclBlock[] {
    return this.#items(name)
      .filter((item) => item.value.kind !== "null")
      .flatMap((item) => blocksOf(item, labelCount));
  }

  /** Position of `name`, or of its object. */
  positionOf(name: string): HclPosition {
    return this.#itemsByName.get(name)?.at(-1)?.keys[0].position ?? this.position;
  }

  unread(): readonly HclItem[] {
    return this.object.items.filter((item) => !this.#read.has(item.keys[0].name));
  }

  #items(name: string): readonly HclItem[] {
    this.#read.add(name);
    return this.#itemsByName.get(name) ?? [];
  }
}

function convert<T>(value: HclValue | undefined, to: (value: HclValue) => T): T | undefined {
  return value === undefined ? undefined : to(value);
}
