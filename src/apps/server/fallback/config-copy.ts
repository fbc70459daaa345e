// A configuration in a form that may be stored beside the data: without credentials, comments and `initialize`.
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import type { HclItem, HclObject, HclValue } from "#lib/base/hcl/ast.ts";

const POSITION = { source: "the saved configuration", line: 0, column: 0 };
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
    isCredential(value, path) ? { kind: "string", value: OMITTED, position: POSITION } : value,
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

export function sealsIn(copy: HclObject): readonly HclItem[] {
  return copy.items.filter((item) => nameOf(item) === "seal");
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

/** Replaces each single value. Positions are reset, so that trees with the same content are equal. */
function mapValues({ items }: HclObject, replace: Replace, parent: readonly string[] = []): HclObject {
  const position = POSITION;
  const mapped = (value: HclValue, path: readonly string[]): HclValue => {
    if (value.kind === "object") return mapValues(value, replace, path);
    if (value.kind !== "list") return { ...replace(value, path), position };
    return { kind: "list", values: value.values.map((one) => mapped(one, path)), position };
  };
  const mapItem = ({ keys, value, assigned }: HclItem): HclItem => ({
    keys: [{ name: keys[0].name, position }, ...keys.slice(1).map(({ name }) => ({ name, position }))],
    value: mapped(value, [...parent, ...keys.map(({ name }) => name.toLowerCase())]),
    assigned,
  });
  return { kind: "object", items: items.map(mapItem), position };
}
