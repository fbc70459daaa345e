// Declares each setting of a role or configuration once, as a field of its path. The stored record, its
// defaults, updates and the read response are derived from that.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Field, Fields, FieldValues } from "#sdk/logical/fields/field.ts";
import { type Defaults, jsonRecord } from "#sdk/logical/record.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import { StoredFolder } from "./stored-folder.ts";

interface Rules<Given, Value> {
  /** The value in a new record. Default: the type's zero value ("", 0, false, an empty list or map). */
  readonly first?: NoInfer<Value>;
  /** Validates a given value and converts it for storage. `undefined`: keep the stored value. */
  take?(given: Given): Value | undefined;
  /** The value in a read response; `undefined` omits it. Default: the stored value. */
  show?(value: NoInfer<Value>): JsonValue | undefined;
}

export interface Setting<Member extends string, Given, Value> extends Field<Given> {
  readonly stored: Rules<Given, Value> & { readonly member: Member };
}

/** A field whose value is stored. @param member its name in the record */
export function setting<const Member extends string, T>(
  member: Member,
  field: Field<T>,
  rules?: Pick<Rules<T, T>, "first" | "show"> & { readonly take?: undefined },
): Setting<Member, T, T>;
export function setting<const Member extends string, Given, Value>(
  member: Member,
  field: Field<Given>,
  rules: Rules<Given, Value> & Required<Pick<Rules<Given, Value>, "take">>,
): Setting<Member, Given, Value>;
export function setting<Given>(member: string, field: Field<Given>, rules: object = {}) {
  return { ...field, stored: { member, ...rules } };
}

/** The record of all settings among the fields. */
export type SettingsOf<F extends Fields> = {
  [Name in keyof F as F[Name] extends Setting<infer Member, infer _, infer __> ? Member : never]: ValueOf<
    F[Name]
  >;
};
type ValueOf<F> = F extends Setting<string, infer _, infer Value> ? Value : never;

/** Only the fields, for a record that stores their settings in a nested object. */
export function plainFields<F extends Fields>(fields: F) {
  const plain = Object.entries(fields as Readonly<Record<string, Partial<AnySetting>>>).map(
    ([name, { stored: _, ...field }]) => [name, field],
  );
  return Object.fromEntries(plain) as {
    [Name in keyof F]: F[Name] extends Field<infer T> ? Field<T> : never;
  };
}

/** A field with a single supported value, which reads return. @param rejection for any other value */
export function constant<T extends JsonValue>(
  value: T,
  field: Field<T>,
  rejection: string,
): Setting<never, T, T> {
  const take = (given: T) => (given && given !== value ? throwInvalid(rejection) : undefined);
  return { ...field, stored: { member: "" as never, take, show: () => value } };
}

type AnySetting = Setting<string, unknown, unknown>;

const NOTHING: Readonly<Record<Field<unknown>["type"], JsonValue>> = {
  string: "",
  integer: 0,
  number: 0,
  duration: 0,
  boolean: false,
  array: [],
  object: {},
  any: null,
};

export function settingsOf<F extends Fields>(fields: F) {
  const settings = Object.entries(fields).filter((one): one is [string, AnySetting] => "stored" in one[1]);
  const oldNames = Object.entries(fields).filter(([, { currentName }]) => currentName !== undefined);
  const rows = settings.map(([name, { type, currentName, stored }]) => ({
    name,
    // The current name takes precedence.
    names: [name, ...oldNames.filter(([, old]) => old.currentName === name).map(([old]) => old)],
    isOld: currentName !== undefined,
    first: NOTHING[type],
    ...stored,
  }));
  const current = rows.filter(({ isOld }) => !isOld);
  const kept = current.filter(({ member }) => member !== "");
  const first = Object.fromEntries(kept.map((row) => [row.member, row.first])) as SettingsOf<F>;
  return {
    first,
    after<T extends SettingsOf<F>>(before: T, sent: object): T {
      const given = sent as Readonly<Record<string, unknown>>;
      const changes = current.map(({ member, names, take = (value: unknown) => value }) => {
        const value = names.map((name) => given[name]).find((one) => one !== undefined);
        return [member, value === undefined ? undefined : take(value)] as const;
      });
      return { ...before, ...Object.fromEntries(changes.filter(([, value]) => value !== undefined)) };
    },
    /** The storage folder of such records, by name. */
    storedIn<T extends SettingsOf<F> = SettingsOf<F>>(folder: string, kind: string): StoredFolder<T> {
      return new StoredFolder(folder, jsonRecord<T>(kind, 1, { defaults: first as object as Defaults<T> }));
    },
    describe(record: SettingsOf<F>): JsonObject {
      const values = record as Readonly<Record<string, unknown>>;
      const asItIs = (value: unknown) => value as JsonValue;
      const shown = rows.map(({ name, member, show = asItIs }) => [name, show(values[member])] as const);
      return Object.fromEntries(shown.filter(([, value]) => value !== undefined));
    },
  };
}

/** A new record whose members are named after the fields. @param usual the nonempty defaults */
export function firstValues<F extends Fields>(fields: F, usual: FieldValues<F> = {}) {
  const empty = Object.entries(fields).map(([name, { type }]) => [name, NOTHING[type]]);
  return { ...Object.fromEntries(empty), ...usual } as Required<FieldValues<F>>;
}

/** Converts a Vault record whose members are named after the fields to parameters, omitting empty values. */
export function parametersOf(fields: Fields, record: VaultRecord): JsonObject {
  const set = Object.entries(fields).filter(([name, { isIgnored }]) => !isIgnored && isSet(record[name]));
  return Object.fromEntries(
    set.map(([name, { type }]) => [name, type === "duration" ? secondsOf(record[name]) : record[name]]),
  );
}

export function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

/** For `show`: an empty list or map is null, as Go writes it. */
export function orNull<T extends JsonValue & object>(value: T): T | null {
  return Object.keys(value).length > 0 ? value : null;
}

/** For `show`: omits an empty value from the response. */
export function unlessEmpty<T extends JsonValue>(value: T): T | undefined {
  const isEmpty =
    typeof value === "object" && value !== null ? Object.keys(value).length === 0 : value === "";
  return isEmpty ? undefined : value;
}

/** For records whose members are named after their fields. Omitted fields keep their values. */
export function withSent<T extends object>(
  before: T,
  sent: { readonly [Name in keyof T]?: T[Name] | undefined },
): T {
  const names = Object.keys(before) as (keyof T)[];
  return Object.fromEntries(names.map((name) => [name, sent[name] ?? before[name]])) as T;
}
