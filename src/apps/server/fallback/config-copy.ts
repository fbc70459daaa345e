// A configuration that may be stored beside the data: without credentials, comments and `initialize`.
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import type { HclItem, HclObject, HclValue } from "#lib/base/hcl/ast.ts";

/** Stands in for a credential. */
const OMITTED = "\0omitted";
const RULES = ALL_STANZAS.flatMap(({ keys }) => Object.entries(keys));
const USED_KEYS = new Set(RULES.filter(([, { use }]) => use === "used").map(([key]) => key.toLowerCase()));
const SECRET_KEYS = new Set(RULES.filter(([, { secret }]) => secret).map(([key]) => key.toLowerCase()));
/** For keys that no table describes, such as misspelled ones and the options of an audit device. */
const SUSPECT_KEY = /secret|token|pass|pin|key|credential|auth|headers|ur[il]/;
const SUSPECT_VALUE = /:\/\/[^/]*@|PRIVATE KEY/;
const REFERENCE = /^(?:file|env):\/\/|^$/;

export function copyOf(tree: HclObject): HclObject {
  const items = tree.items.filter((item) => nameOf(item) !== "initialize");
  return mapValues({ ...tree, items }, (value, path) =>
    isCredential(value, path) ? { kind: "string", value: OMITTED, position: value.position } : value,
  );
}

/** Takes each credential from the same place in `present`. @throws Error that names a missing one */
export function withCredentials(copy: HclObject, present: HclObject): HclObject {
  const values = new Map<string, HclValue[]>();
  mapValues(present, (value, path) => {
    values.set(path.join("."), [...(values.get(path.join(".")) ?? []), value]);
    return value;
  });
  return mapValues(copy, (value, path) => {
    const counterpart = values.get(path.join("."))?.shift();
    if (value.kind !== "string" || value.value !== OMITTED) return value;
    if (counterpart) return counterpart;
    throw new Error(`credentials are not saved, and the configuration files provide no ${path.join(".")}`);
  });
}

/** Ignores positions, and what a copy omits. */
export function isSame(a: HclObject, b: HclObject): boolean {
  const textOf = (tree: HclObject): string =>
    JSON.stringify(copyOf(tree), (key, value) => (key === "position" ? undefined : value));
  return textOf(a) === textOf(b);
}

/** What `copyOf` replaces, as one text. */
export function credentialsIn(tree: HclObject): string {
  const found: unknown[] = [];
  mapValues(tree, (value, path) => {
    if (path[0] !== "initialize" && "value" in value && isCredential(value, path)) found.push(value.value);
    return value;
  });
  return JSON.stringify(found);
}

export function onlySeals(tree: HclObject): HclObject {
  return { ...tree, items: tree.items.filter((item) => nameOf(item) === "seal") };
}

export function withoutJoinList(tree: HclObject): HclObject {
  const items = tree.items
    .filter((item) => nameOf(item) !== "retry_join")
    .map((item) => (item.value.kind === "object" ? { ...item, value: withoutJoinList(item.value) } : item));
  return { ...tree, items };
}

function nameOf({ keys }: HclItem): string {
  return keys[0].name.toLowerCase();
}

function isCredential(value: HclValue, path: readonly string[]): boolean {
  if (value.kind !== "string" && value.kind !== "number") return false;
  const [key, text] = [path.at(-1) ?? "", String(value.value)];
  if (REFERENCE.test(text)) return false;
  return SECRET_KEYS.has(key) || SUSPECT_VALUE.test(text) || (!USED_KEYS.has(key) && SUSPECT_KEY.test(key));
}

type Replace = (value: HclValue, path: readonly string[]) => HclValue;

/** Positions must stay: readers use them to tell files from each other, and from the environment. */
function mapValues(object: HclObject, replace: Replace, parent: readonly string[] = []): HclObject {
  const mapped = (value: HclValue, path: readonly string[]): HclValue => {
    if (value.kind === "object") return mapValues(value, replace, path);
    if (value.kind !== "list") return replace(value, path);
    return { ...value, values: value.values.map((one) => mapped(one, path)) };
  };
  const items = object.items.map((item) => ({
    ...item,
    value: mapped(item.value, [...parent, ...item.keys.map(({ name }) => name.toLowerCase())]),
  }));
  return { ...object, items };
}
