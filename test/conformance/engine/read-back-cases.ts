// What is read is what was written. Programs that keep settings in step, as Terraform does, compare the two and write again what differs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { bodyFields, type Declared, declaredBy, stage } from "./engine-stage.ts";
import type { EngineCase, EngineSubject } from "./engine-subject.ts";
import { HAVE_DEFAULTS, isReadDifferently } from "./read-back-exceptions.ts";

export function readBackCases(subject: EngineSubject): EngineCase[] {
  return [
    { name: "each setting is read as it was written, and a blank removes it", check: () => kept(subject) },
  ];
}

type Type = Field<unknown>["type"];

const PEM = readFileSync(new URL("../../unit/config/testdata/node.crt", import.meta.url), "utf8");
/** Tried one after the other, until one is accepted. */
export const VALUES: Readonly<Record<Type, readonly unknown[]>> = {
  string: ["Some-Text", "https://a.example:1", "1h", PEM, "0 3 * * SAT", '{"Some-Name":{"a":"b"}}', "10"],
  integer: [7, 1, 2048, 64],
  number: [7],
  boolean: [true, false],
  array: [["Z-b", "a"], ["192.0.2.0/24"], ["https://a.example"], [PEM]],
  object: [{ password_policy: "Some-Text" }],
  duration: [3700, 61],
  any: ["Some-Text", ["Z-b", "a"], 3700, true],
};
/** By the type of a value. */
const BLANKS: Readonly<Record<string, unknown>> = { string: "", number: 0, boolean: false, object: {} };
/** Of lists, which share the path. */
const PAGE = ["after", "limit"];

/** The caller of the engine under test. */
export interface Client {
  request(request: TestRequest): Promise<Pick<TestResponse, "status" | "errors" | "data">>;
}

async function kept(subject: EngineSubject): Promise<void> {
  assert.deepEqual(await readBackFaults(await stage(subject), subject), []);
}

/** @returns a sentence for each setting that is not read as it was written */
export async function readBackFaults(core: Client, subject: EngineSubject): Promise<string[]> {
  const faults: string[] = [];
  for (const declared of declaredBy(subject).filter(isSetting)) {
    const { path } = declared;
    for (const name of bodyFields(path)) {
      const field = path.fields[name] as Field<unknown>;
      const isOther = field.sensitive || field.isIgnored || field.currentName || PAGE.includes(name);
      if (isOther || isReadDifferently(subject.engine, path, name)) continue;
      const fault = await faultOf({ core, declared, subject }, name, field);
      if (fault) faults.push(`${path.pattern} ${name}: ${fault}`);
    }
  }
  return faults;
}

export function isSetting({ path, operation }: Declared): boolean {
  const { read } = path.operations as AnyPath<unknown>["operations"];
  return operation === "update" && read?.writes === false && !path.takesAnyParameter;
}

interface Stage {
  readonly core: Client;
  readonly declared: Declared;
  readonly subject: EngineSubject;
}

async function faultOf(
  { core, declared: { path, request }, subject: { samples, settings = {} } }: Stage,
  name: string,
  field: Field<unknown>,
): Promise<string | undefined> {
  const body = { ...request.body, ...settings[path.pattern] };
  const write = (value: unknown) => core.request({ ...request, body: { ...body, [name]: value } });
  const before = await core.request({ ...request, body }).then(() => shown(core, request.path, name));
  const isNeeded = Object.hasOwn(samples, name);
  const accepted = await firstAccepted(write, isNeeded ? [samples[name]] : VALUES[field.type], field.type);
  // What depends on other settings has tests of its own.
  if (!accepted) return undefined;
  const { value, isFree } = accepted;
  const now = await shown(core, request.path, name);
  if (!isSame(field, value, now)) return `${JSON.stringify(value)} is read as ${JSON.stringify(now)}`;
  const blank = Array.isArray(value) ? [] : BLANKS[typeof value];
  const blanked = await write(blank);
  if (blanked.status >= 300) return isFree && !isNeeded ? `a blank is refused: ${blanked.errors}` : undefined;
  const after = await shown(core, request.path, name);
  if (HAVE_DEFAULTS.has(name)) return undefined;
  const isText = field.type === "string" || field.type === "array";
  if (isText && !isEmpty(after)) return `a blank is read as ${JSON.stringify(after)}`;
  const isKept = isSame(field, value, after) && !isSame(field, value, before);
  return isKept ? "a blank does not remove it" : undefined;
}

/** A rejection often names the values that there are. */
async function firstAccepted(
  write: (value: unknown) => ReturnType<Client["request"]>,
  values: readonly unknown[],
  type: Type,
): Promise<{ value: unknown; isFree: boolean } | undefined> {
  const words = new Set<string>();
  for (const value of values) {
    const { status, errors } = await write(value);
    if (status < 300) return { value, isFree: true };
    for (const word of `${errors}`.match(/[\w.*/:-]*\w/g) ?? []) words.add(word);
  }
  if (type !== "string" && type !== "array") return undefined;
  for (const word of words) {
    const value = type === "array" ? [word] : word;
    if ((await write(value)).status < 300) return { value, isFree: false };
  }
  return undefined;
}

/** The member of the response, or of an object within it. */
async function shown(core: Client, path: string, name: string): Promise<unknown> {
  const data: Record<string, unknown> = (await core.request({ method: "GET", path })).data ?? {};
  if (name in data) return data[name];
  const inner = Object.values(data).find((one) => typeof one === "object" && one !== null && name in one);
  return (inner as Record<string, unknown> | undefined)?.[name];
}

function isSame({ isCaseless, type }: Field<unknown>, written: unknown, read: unknown): boolean {
  const given = isCaseless ? [written, read].map(lower) : [written, read];
  const [one, other] = given.map((value) => comparable(value, type));
  if (isEmpty(one) && isEmpty(other)) return true;
  return isDeepStrictEqual(one, other) || (type !== "object" && String(one) === String(other));
}

function lower(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value).toLowerCase());
}

/** Lists may come as text, in any order; durations in any form. */
function comparable(value: unknown, type: Type): unknown {
  if (type === "array") {
    const items = [typeof value === "string" ? value.split(",") : (value ?? [])].flat();
    return items.map((item) => (typeof item === "string" ? item.trim() : item)).sort();
  }
  if (typeof value === "object") return JSON.parse(JSON.stringify(value));
  if (typeof value !== "string" || value === "") return value;
  const seconds = parseDurationSeconds(value);
  return typeof seconds === "number" ? seconds : value;
}

function isEmpty(value: unknown): boolean {
  return !value || value === "0" || (typeof value === "object" && Object.keys(value).length === 0);
}
