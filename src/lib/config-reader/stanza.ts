// Reads one block's typed values from flags, environment or file. Errors are collected, not thrown.
import { assert } from "#lib/base/assert.ts";
import { formatDurationShort } from "#lib/base/duration.ts";
import { HclError, type HclObject, type HclPosition, type HclValue } from "#lib/base/hcl/ast.ts";
import { flagOf, toFlag, toInteger, toText } from "#lib/base/hcl/convert-hcl.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import { Secret } from "#lib/base/secret.ts";
import {
  isEmpty,
  type SettingBounds,
  toByteSize,
  toDurationMs,
  toWordOf,
  toWords,
  withinBounds,
} from "./convert-value.ts";
import type { KeyRule, StanzaShape } from "./key-table.ts";
import type { ReadContext, SettingValue } from "./read-context.ts";

export interface StanzaLocation {
  readonly object: HclObject;
  /** The path of its settings: `listener[0]`; empty at the top level. */
  readonly path: string;
  /** Its name in messages: `listener.tcp`; empty at the top level. */
  readonly field: string;
}

export interface BlockLocation {
  readonly block: HclBlock;
  /** Appended to the path of the settings: `listener[0]`. */
  readonly name: string;
  /** Appended to the name in messages: `listener.tcp`. */
  readonly field: string;
  readonly context?: ReadContext;
}

/** What a block's reader returns for valid settings. */
export type SettingsOf<Read extends (...given: never) => unknown> = Readonly<NonNullable<ReturnType<Read>>>;

export class Stanza<in Key extends string> {
  readonly shape: StanzaShape<Key>;
  readonly context: ReadContext;
  readonly location: StanzaLocation;
  readonly #reader: HclReader;
  readonly #readKeys = new Set<string>();
  readonly #wrong = new Set<string>();

  constructor(shape: StanzaShape<Key>, location: StanzaLocation, context: ReadContext) {
    this.shape = shape;
    this.location = location;
    this.context = context;
    this.#reader = new HclReader(location.object);
  }

  text(key: Key): string | undefined {
    return this.#read(key, toText);
  }

  /** @returns `undefined` also for an empty string, as in Vault */
  word(key: Key): string | undefined {
    const text = this.text(key)?.trim();
    return text === "" ? undefined : text;
  }

  secret(key: Key): Secret | undefined {
    return this.#read(key, (value) => Secret.ofText(toText(value)));
  }

  flag(key: Key): boolean | undefined {
    return this.#read(key, (value) => (isEmpty(value) ? undefined : toFlag(value)));
  }

  integer(key: Key, bounds: SettingBounds = {}): number | undefined {
    return this.number(key, bounds, (value) => (isEmpty(value) ? undefined : toInteger(value)));
  }

  /** @param bounds in milliseconds */
  durationMs(key: Key, bounds: SettingBounds = {}): number | undefined {
    return this.number(key, bounds, toDurationMs, formatDurationShort);
  }

  byteSize(key: Key, bounds: SettingBounds = {}): number | undefined {
    return this.number(key, bounds, toByteSize);
  }

  /** @param show formats a bound for messages */
  number(
    key: Key,
    bounds: SettingBounds,
    convert: (value: HclValue) => number | undefined,
    show: (bound: number) => string = String,
  ): number | undefined {
    const { max = Number.POSITIVE_INFINITY, isCapped, isZeroUnset } = bounds;
    return this.#read(key, (value) => {
      const number = convert(value);
      if (number === undefined || (number === 0 && isZeroUnset)) return undefined;
      if (!isCapped || number <= max) return withinBounds(value, number, bounds, show);
      this.warn(key, `is lowered to the maximum of ${show(max)}`);
      return max;
    });
  }

  words(key: Key): readonly string[] | undefined {
    return this.#read(key, toWords);
  }

  /** @returns `undefined` also for an empty string, as in Vault */
  wordOf<Word extends string>(key: Key, words: readonly Word[]): Word | undefined {
    return this.#read(key, (value) => (isEmpty(value) ? undefined : toWordOf(value, words)));
  }

  /** @param convert throws HclError for an unsuitable value, and returns `undefined` for an unset one */
  value<T extends SettingValue>(key: Key, convert: (value: HclValue) => T | undefined): T | undefined {
    return this.#read(key, convert);
  }

  blocks(key: Key, labelCount = 0): readonly HclBlock[] {
    this.#readKeys.add(key);
    return this.#attempt(key, () => this.#reader.blocks(key, labelCount)) ?? [];
  }

  /** The only block of this name. A second one is an error, but one in a later file replaces it. */
  block(key: Key, labelCount = 0): HclBlock | undefined {
    const blocks = this.blocks(key, labelCount);
    const last = blocks.at(-1);
    const duplicate = blocks.find(
      (block) => block !== last && block.position.source === last?.position.source,
    );
    if (last !== undefined && duplicate !== undefined) {
      this.#problem(last.position, key, `is given twice, also on line ${duplicate.position.line}`);
    }
    return last;
  }

  has(key: Key): boolean {
    return this.#given(key) !== undefined;
  }

  /** Whether the value was wrong. That has been reported, so errors that follow from it should not be. */
  isWrong(key: Key): boolean {
    return this.#wrong.has(key);
  }

  /** Whether the value comes from an environment variable or a flag. */
  isFromOutside(key: Key): boolean {
    return this.#given(key)?.position.line === 0;
  }

  /** The position of the value, or of the stanza if the key is absent. */
  positionOf(key: Key): HclPosition {
    return this.#given(key)?.position ?? this.#reader.positionOf(key);
  }

  error(key: Key, reason: string): void {
    this.#problem(this.positionOf(key), key, reason);
  }

  warn(key: Key, reason: string): void {
    this.context.problems.warn(this.positionOf(key), this.#field(key), reason);
  }

  /** Reads a block inside this one, and reports its keys that nothing has read. */
  child<ChildKey extends string, T>(
    shape: StanzaShape<ChildKey>,
    location: BlockLocation,
    read: (stanza: Stanza<ChildKey>) => T,
  ): T {
    const stanza = this.probe(shape, location);
    const result = read(stanza);
    stanza.finish();
    return result;
  }

  /** Reads single keys of a block inside this one. Unknown keys are not reported. */
  probe<ChildKey extends string>(shape: StanzaShape<ChildKey>, location: BlockLocation): Stanza<ChildKey> {
    const prefix = (own: string, name: string): string => (own === "" ? name : `${own}.${name}`);
    const path = prefix(this.location.path, location.name);
    const field = prefix(this.location.field, location.field);
    return new Stanza(
      shape,
      { object: location.block.object, path, field },
      location.context ?? this.context,
    );
  }

  /** Reports ignored, rejected and unknown keys. Called once, after all keys were read. */
  finish(): void {
    for (const [key, rule] of Object.entries<KeyRule>(this.shape.keys)) {
      if (rule.isReadElsewhere) continue;
      if (rule.use === "used") assert(this.#readKeys.has(key), `${this.shape.title} ${key} has no effect`);
      else this.#reportUnused(key as Key, rule);
    }
    for (const item of this.#reader.unread()) {
      const [{ name, position }] = item.keys;
      if (Object.hasOwn(this.shape.keys, name)) continue;
      const { advice, isError } = this.context.adviseOnUnknown(name, this.shape);
      this.context.problems[isError ? "error" : "warn"](position, this.#field(name), advice);
    }
  }

  #reportUnused(key: Key, rule: KeyRule): void {
    const value = this.#given(key);
    if (this.#readKeys.has(key) || value === undefined) return;
    if (rule.use === "refused") {
      if (isEmpty(value) && !rule.rejectsEmpty) return;
      if (rule.acceptsFalse && flagOf(value) === false) return;
      this.#problem(value.position, key, `is rejected: ${rule.description}`);
      return;
    }
    this.context.problems.note(value.position, this.#field(key), `accepted and ignored: ${rule.description}`);
    const isPlain = value.kind === "string" || value.kind === "number" || value.kind === "boolean";
    if (isPlain && rule.secret !== true) this.#record(key, value.value, value.position);
  }

  #read<T extends SettingValue>(key: Key, convert: (value: HclValue) => T | undefined): T | undefined {
    this.#readKeys.add(key);
    const value = this.#given(key);
    if (value === undefined) return undefined;
    const result = this.#attempt(key, () => convert(value));
    if (result !== undefined) this.#record(key, result, value.position);
    return result;
  }

  #record(key: Key, value: SettingValue, position: HclPosition): void {
    const path = this.location.path === "" ? key : `${this.location.path}.${key}`;
    this.context.settings.set(path, { value, rule: this.shape.keys[key], position, field: this.#field(key) });
  }

  #given(key: Key): HclValue | undefined {
    const { flag, environment, fileWinsOnReload } = this.shape.keys[key];
    const fromFlag = flag === undefined ? undefined : this.context.flags.get(flag);
    const fromEnvironment = environment && this.context.environment.findFor(environment);
    const fromFile = this.#reader.value(key);
    if (this.context.reloading && fileWinsOnReload === true) return fromFile ?? fromFlag ?? fromEnvironment;
    if (this.context.prefersFile || environment?.wins === "under the file")
      return fromFlag ?? fromFile ?? fromEnvironment;
    return fromFlag ?? fromEnvironment ?? fromFile;
  }

  #attempt<T>(key: Key, attempt: () => T): T | undefined {
    try {
      return attempt();
    } catch (error) {
      if (!(error instanceof HclError)) throw error;
      this.#problem(error.position, key, error.reason);
      this.#wrong.add(key);
      return undefined;
    }
  }

  #problem(position: HclPosition, key: string, reason: string): void {
    this.context.problems.error(position, this.#field(key), reason);
  }

  #field(key: string): string {
    const name = /^[\w.-]{1,64}$/.test(key) ? key : JSON.stringify(key.slice(0, 64));
    return this.location.field === "" ? name : `${this.location.field}.${name}`;
  }
}
