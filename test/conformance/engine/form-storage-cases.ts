// Compares stored records, since a read can hide a change: "a,b" is the read of both ["a", "b"] and ["a,b"].
import { isObject, type JsonObject } from "#apps/ui/api/json.ts";
import { bodyOf, linesOf } from "#apps/ui/screens/api/field-values.ts";
import type { ApiField } from "#apps/ui/screens/api/open-api.ts";
import { type Form, filled, full, opened, read, save, variantForms, write } from "./form-driver.ts";

/** Values with the separators that a form or a field parser may act on. */
const AWKWARD: Readonly<Record<string, readonly unknown[]>> = {
  string: [' [a], "b"; c=d\r\n e ', "a, b"],
  array: [
    [" a, b", "c\nd", "e"],
    ["a, b", "c", "e"],
  ],
  object: [{ a: "b=c, d\n", "e f": "" }],
};
const PLAIN: Readonly<Record<string, readonly unknown[]>> = {
  array: [
    ["a", "b", "c"],
    ["192.0.2.0/24", "198.51.100.0/24"],
    ["https://a.example", "https://b.example"],
  ],
};

export async function storageFaults(given: Form): Promise<string[]> {
  const faults = await faultsOf(await full(given));
  for (const values of [PLAIN, AWKWARD])
    faults.push(...(await faultsOf(await filled(given, (_, { type }) => values[type] ?? []))));
  for await (const form of variantForms(given)) faults.push(...(await faultsOf(form)));
  return faults;
}

async function faultsOf(form: Form): Promise<string[]> {
  const faults = await unchangedFaults(form);
  for (const field of form.fields.filter(({ name }) => !form.isException(name)))
    faults.push(...(await shorterListFaults(form, field)));
  return faults;
}

async function unchangedFaults(form: Form): Promise<string[]> {
  await write(form, form.body);
  const before = await leavesOf(form);
  const { status, errors } = await save(form, await opened(form));
  if (status >= 300) return [`an unchanged save is rejected: ${errors}`];
  return differences(form, before, await leavesOf(form)).map((one) => `after an unchanged save, ${one}`);
}

/** Removing an item needs no other valid value, and sends the remaining ones through the form's text. */
async function shorterListFaults(form: Form, { name }: ApiField): Promise<string[]> {
  const list = form.body[name];
  if (!Array.isArray(list) || list.length < 2) return [];
  await write(form, form.body);
  const input = await opened(form);
  const text = withoutItem(input.before[name] ?? "", list.at(-1));
  const shorter = { ...input, typed: { ...input.typed, [name]: text } };
  if ((await write(form, { ...bodyOf(input), [name]: list.slice(0, -1) })).status >= 300) return [];
  const expected = await leavesOf(form);
  await write(form, form.body);
  const { status, errors } = await save(form, shorter);
  if (status >= 300) return [`removing an item of ${name} is rejected: ${errors}`];
  return differences(form, expected, await leavesOf(form)).map((one) => `without an item of ${name}, ${one}`);
}

function withoutItem(text: string, item: unknown): string {
  if (text.startsWith("[\n")) return JSON.stringify(JSON.parse(text).slice(0, -1), null, 2);
  const lines = linesOf(text);
  return lines.filter((line) => line !== item).join("\n");
}

type Leaves = ReadonlyMap<string, string>;

/** Each value of each record by its path. A server in another process offers only the read. */
async function leavesOf(form: Form): Promise<Leaves> {
  const records = form.client.records?.();
  const parsed = records && Object.entries(records).map(([key, text]) => [key, contentOf(text)]);
  return new Map(flattened("", parsed ? Object.fromEntries(parsed) : await read(form)));
}

function contentOf(record: string): unknown {
  const content = record.slice(record.indexOf("\n") + 1);
  return content.startsWith("{") && content.endsWith("}") ? JSON.parse(content) : record;
}

function flattened(path: string, value: unknown): [string, string][] {
  if (!isObject(value)) return [[path, JSON.stringify(value)]];
  return Object.entries(value as JsonObject).flatMap(([name, one]) => flattened(`${path} ${name}`, one));
}

function differences(form: Form, expected: Leaves, found: Leaves): string[] {
  return [...new Set([...expected.keys(), ...found.keys()])]
    .filter((path) => expected.get(path) !== found.get(path) && !form.isException(path.replace(/.* /, "")))
    .map((path) => `${path.replace(/\S*\//, "")} is ${found.get(path)}, not ${expected.get(path)}`);
}
