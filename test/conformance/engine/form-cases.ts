// The web UI's form for each stored object changes only what the user changed.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { JsonObject } from "#apps/ui/api/json.ts";
import { bodyOf, type Sent, secretsAtRisk, typedOf } from "#apps/ui/screens/api/field-values.ts";
import type { ApiField } from "#apps/ui/screens/api/open-api.ts";
import { stage } from "./engine-stage.ts";
import type { EngineCase, EngineSubject } from "./engine-subject.ts";
import {
  clientOf,
  type Form,
  type FormCheck,
  fieldsOf,
  filled,
  formFaults,
  full,
  opened,
  read,
  save,
  variantForms,
  withVariant,
  write,
} from "./form-driver.ts";
import { EXAMPLES, UNFILLED } from "./form-examples.ts";
import { storageFaults } from "./form-storage-cases.ts";

export function formCases(subject: EngineSubject): EngineCase[] {
  const check = (faultsOf: FormCheck) => async () =>
    assert.deepEqual(await formFaults(async () => clientOf(await stage(subject)), subject, faultsOf), []);
  return [
    { name: "saving an unchanged form of the web UI changes nothing", check: check(unchangedFaults) },
    {
      name: "changing one field in a form of the web UI changes only that field",
      check: check(oneFieldFaults),
    },
    { name: "a form of the web UI resends only what its path needs", check: check(resendingFaults) },
    { name: "a form of the web UI stores what the same API request stores", check: check(storageFaults) },
  ];
}

/** Values that are easily taken for absent ones. */
const SPECIAL: Readonly<Record<string, readonly unknown[]>> = {
  string: [""],
  integer: [0],
  duration: [-1, 0],
  boolean: [false],
  array: [[]],
  object: [{}],
};

/** The form for a new object omits untouched checkboxes, so they must show what the server then stores. */
async function defaultFaults(form: Form): Promise<string[]> {
  const [shown, stored = {}] = [typedOf(form.fields, undefined), await read(form)];
  return form.fields
    .filter(({ name, type }) => type === "boolean" && !(name in form.body) && name in stored)
    .filter(({ name }) => (stored[name] === true) !== (shown[name] === "true") && !form.isException(name))
    .map(({ name }) => `${name} is ${stored[name]} by default, but a new form shows the opposite`);
}

export async function unchangedFaults(given: Form): Promise<string[]> {
  const faults = [...(await defaultFaults(given)), ...(await savingFaults(given))];
  const complete = await full(given);
  faults.push(...(await savingFaults(complete)));
  faults.push(...(await savingFaults(await filled(given, (_, { type }) => SPECIAL[type] ?? []))));
  return [...faults, ...(await variantFaults(given, complete.body))];
}

const EXCUSED = new Set(Object.values(UNFILLED).flat());

/** Checks the fields that `covered` lacks. A field that is never filled would hide its faults. */
async function variantFaults(given: Form, covered: JsonObject): Promise<string[]> {
  const { fields } = given.declared.path;
  const isExcused = (name: string): boolean =>
    Boolean(fields[name]?.isIgnored || fields[name]?.currentName) ||
    given.isException(name) ||
    EXCUSED.has(name) ||
    EXCUSED.has(`${given.title} ${name}`);
  const left = new Map(
    given.fields
      .filter(({ name }) => !(name in covered) && !isExcused(name))
      .map(({ name }) => [name, "no example is accepted"]),
  );
  const faults: string[] = [];
  for (const variant of given.variants) {
    const names = Object.keys(variant).filter((name) => variant[name] !== undefined);
    if (!names.some((name) => left.has(name)) || !names.every((name) => name in fields)) continue;
    const { form, status, errors } = await withVariant(given, variant);
    for (const name of names.filter((one) => left.has(one))) {
      if (status < 300) left.delete(name);
      else left.set(name, String(errors));
    }
    if (status < 300) faults.push(...(await savingFaults(form)));
  }
  return [...faults, ...[...left].map(([name, why]) => `${name} is untested (see form-examples.ts): ${why}`)];
}

async function savingFaults(form: Form): Promise<string[]> {
  const input = await opened(form);
  const secrets = storedSecrets(form);
  const faults = secrets
    .filter((name) => !input.before[name] && !form.isException(name))
    .map((name) => `${name} is stored, but not shown as set`);
  const { status, errors } = await save(form, input);
  if (status >= 300) faults.push(`rejected: ${errors}`);
  return [...faults, ...(await differences(form, input, secrets))];
}

export async function oneFieldFaults(given: Form): Promise<string[]> {
  const { keepsOmitted } = given.declared.path;
  const faults = await eachFieldFaults(await full(given));
  // A new value of one field may reset an omitted one that only a variant has.
  if (keepsOmitted)
    for await (const form of variantForms(given)) faults.push(...(await eachFieldFaults(form)));
  return faults;
}

async function eachFieldFaults(form: Form): Promise<string[]> {
  const faults: string[] = [];
  for (const field of form.fields.filter(({ name }) => !form.isException(name))) {
    await write(form, form.body);
    const input = await opened(form);
    const secrets = storedSecrets(form);
    for (const text of inputsFor(form, field).filter((one) => one !== input.before[field.name])) {
      const changed = { ...input, typed: { ...input.typed, [field.name]: text } };
      const others = await changeFaults(form, changed, secrets, field.name);
      if (!others) continue;
      faults.push(...others.map((fault) => `with a new ${field.name}, ${fault}`));
      break;
    }
  }
  return faults;
}

/** @returns undefined if the path rejects the new value, which is safe */
async function changeFaults(form: Form, changed: Sent, secrets: readonly string[], own: string) {
  const { keepsOmitted } = form.declared.path;
  const { status, errors } = await write(form, bodyOf(changed));
  if (status >= 300) {
    const fields = changed.fields.map((field) => ({ ...field, isKept: false }));
    const needsMore = keepsOmitted && (await write(form, bodyOf({ ...changed, fields }))).status < 300;
    return needsMore ? [`only the whole record is accepted: ${errors}`] : undefined;
  }
  const faults = await differences(form, changed, secrets, own);
  // The first value may have been the default, to which a path resets an omitted field.
  const next = keepsOmitted ? await savingFaults(form) : [];
  return [...faults, ...next.map((fault) => `on the next save, ${fault}`)];
}

/** The other checks fail if `keepsOmitted` claims too much, and this one if it claims too little. */
export async function resendingFaults(given: Form): Promise<string[]> {
  const { keepsOmitted } = given.declared.path;
  if (keepsOmitted === true) return [];
  if (!keepsOmitted) return undeclaredFaults(given);
  const faults: string[] = [];
  for (const name of keepsOmitted.except) {
    const others = keepsOmitted.except.filter((one) => one !== name);
    if (await isSafe(given, others)) faults.push(`${name} is kept: remove it from keepsOmitted.except`);
  }
  return faults;
}

/** Whether the form would pass the other checks with `keepsOmitted: { except }`. */
async function isSafe(given: Form, except: readonly string[]): Promise<boolean> {
  const path = { ...given.declared.path, keepsOmitted: { except } };
  const declared = { ...given.declared, path };
  const { form } = await withVariant({ ...given, declared, fields: fieldsOf(path) }, {});
  return (await savingFaults(form)).length === 0 && (await oneFieldFaults(form)).length === 0;
}

async function undeclaredFaults(given: Form): Promise<string[]> {
  const form = await full(given);
  const whole = bodyOf(await opened(form));
  const names = Object.keys(whole);
  const needed: string[] = [];
  for (const name of names) {
    await write(form, form.body);
    const [input, secrets] = [await opened(form), storedSecrets(form)];
    const { [name]: _, ...others } = whole;
    const isRejected = (await write(form, others)).status >= 300;
    if (isRejected || (await differences(form, input, secrets)).length > 0) needed.push(name);
  }
  // Even a path that replaces its record seems to keep the fields that have their default values.
  const isMissing = needed.length * 2 < names.length && (await isSafe(given, needed));
  return isMissing ? [`declare keepsOmitted: omitted fields are kept, except [${needed}]`] : [];
}

function inputsFor({ declared, variants }: Form, field: ApiField): readonly string[] {
  const { name } = field;
  const records = [declared.request.body as JsonObject | undefined, ...variants];
  const examples = [...(EXAMPLES[name] ?? []), ...records.map((record) => record?.[name])];
  const texts = examples.map((value) => typedOf([field], { [name]: value })[name] ?? "");
  return [...genericInputs(field), ...texts.filter((text) => text !== "")];
}

function genericInputs({ type, isDuration, options }: ApiField): readonly string[] {
  if (isDuration) return ["2h", "2m"];
  if (type === "boolean") return ["true", "false"];
  if (type === "integer") return ["3", "4096"];
  return type === "object"
    ? ["name=other"]
    : [...options, "other", "https://b.example:1", "2h", "198.51.100.0/24"];
}

/** The secret fields whose values are in the storage. */
function storedSecrets({ client, fields, body }: Form): string[] {
  const secrets = fields.filter(({ name, isSensitive }) => isSensitive && body[name]);
  const records = secrets.length === 0 ? "" : Object.values(client.records?.() ?? {}).join("\n");
  // Short samples occur in other records by chance.
  const isStored = (value: string) =>
    value.length > 5 && records.includes(JSON.stringify(value).slice(1, -1));
  return secrets.filter(({ name }) => isStored(String(body[name]))).map(({ name }) => name);
}

/** @param own the field that the user changed */
async function differences(form: Form, input: Sent, secrets: readonly string[], own = ""): Promise<string[]> {
  const [before = {}, after = {}] = [input.stored, await read(form)];
  // The UI asks before it saves such a change.
  const announced = secretsAtRisk(input).map(({ name }) => name);
  const { fields } = form.declared.path;
  const isExpected = (name: string): boolean =>
    [own, ...announced].includes(name.replace(/_set$/, "")) ||
    (own !== "" && (fields[name]?.currentName === own || `token_${name}` === own)) ||
    form.isException(name) ||
    form.isException(`${own} > ${name}`) ||
    form.isException(`${own} > *`);
  const changed = Object.keys({ ...before, ...after })
    .filter((name) => !isExpected(name) && !isDeepStrictEqual(before[name], after[name]))
    .map((name) => `${name} went from ${JSON.stringify(before[name])} to ${JSON.stringify(after[name])}`);
  const left = storedSecrets(form);
  const lost = secrets.filter((name) => !left.includes(name) && !isExpected(name));
  return [...changed, ...lost.map((name) => `${name} was deleted`)];
}
