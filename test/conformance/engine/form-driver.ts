// Fills, opens and saves the web UI's form for each stored object. The forms are built as in the browser: from
// the OpenAPI description, by the UI's own code.
import type { JsonObject } from "#apps/ui/api/json.ts";
import { bodyOf, readOf, type Sent, storedIn, typedOf } from "#apps/ui/screens/api/field-values.ts";
import { type ApiField, pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { openApiOf } from "#core/help/open-api.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { bodyFields, type Declared, declaredBy } from "./engine-stage.ts";
import type { EngineSubject } from "./engine-subject.ts";
import { EXAMPLES, VARIANTS } from "./form-examples.ts";
import { isFormException } from "./form-exceptions.ts";
import { isSetting, VALUES } from "./read-back-cases.ts";

export interface FormClient {
  request(request: TestRequest): Promise<Pick<TestResponse, "status" | "errors" | "body">>;
  /** The decrypted records by key. */
  records?(): Readonly<Record<string, string>>;
}

export function clientOf(core: TestCore): FormClient {
  const textAt = (key: string): string => {
    const stored = core.store.get(key);
    const plain = stored && core.thread.barrier.tryDecrypt(key, stored.value);
    return plain ? Buffer.from(plain).toString() : "";
  };
  return {
    request: (request) => core.request(request),
    records: () => Object.fromEntries(core.store.allKeys("").map((key) => [key, textAt(key)])),
  };
}

export interface Form {
  readonly client: FormClient;
  readonly declared: Declared;
  readonly fields: readonly ApiField[];
  /** The write that made the record. */
  readonly body: JsonObject;
  /** The path's name in the lists of exceptions. */
  readonly title: string;
  readonly variants: readonly JsonObject[];
  /** A client without the records of earlier checks. */
  open(): Promise<FormClient>;
  isException(name: string): boolean;
}
export type FormCheck = (form: Form) => Promise<string[]>;

/** @returns a sentence for each fault */
export async function formFaults(
  open: () => Promise<FormClient>,
  subject: EngineSubject,
  faultsOf: FormCheck,
): Promise<string[]> {
  const faults: string[] = [];
  const variants = [...(subject.variants ?? []), ...VARIANTS];
  const all = declaredBy(subject);
  for (const sample of all.filter((one) => isSetting(one) || isConfigOf(all, one))) {
    const { path } = sample;
    const request = { ...sample.request, ...subject.forms?.[path.pattern] } as TestRequest;
    const declared = { ...sample, request };
    const isException = (name: string): boolean => isFormException(subject.engine, path, name);
    if (isException("") && path.keepsOmitted) faults.push(`${path.pattern}: keepsOmitted is untested`);
    if (isException("")) continue;
    const body = { ...request.body, ...subject.settings?.[path.pattern] } as JsonObject;
    const title = `${subject.engine.kind} ${subject.engine.type} ${path.pattern}`;
    const fields = fieldsOf(path);
    const form = { client: await open(), declared, fields, body, title, variants, open, isException };
    const { errors } = await write(form, body);
    const found = (await read(form))
      ? await faultsOf(form)
      : [`the samples create nothing to read: ${errors}`];
    faults.push(...found.map((fault) => `${path.pattern}: ${fault}`));
  }
  return [...new Set(faults)];
}

export function fieldsOf(path: Declared["path"]): readonly ApiField[] {
  return pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }]))[0]?.fields ?? [];
}

/** Such as `keys/:name/config`, whose form shows what is read at the key. */
function isConfigOf(all: readonly Declared[], { path, operation }: Declared): boolean {
  const isOwner = (one: Declared): boolean =>
    one.operation === "read" && `${one.path.pattern}/config` === path.pattern;
  return operation === "update" && !path.operations.read && all.some(isOwner);
}

export function write({ client, declared }: Form, body: JsonObject) {
  return client.request({ ...declared.request, body });
}

export function save(form: Form, input: Sent) {
  // No provider is reachable, and this parameter is not stored.
  const unchecked = form.body.skip_jwks_validation === true && { skip_jwks_validation: true };
  return write(form, { ...bodyOf(input), ...unchecked });
}

export async function read({ client, declared }: Form): Promise<JsonObject | undefined> {
  const { path } = declared.request;
  const at = declared.path.operations.read ? path : path.replace(/\/config$/, "");
  const { status, body } = await client.request(readOf(at));
  return status === 200 ? storedIn({ body, data: body?.data ?? {} }) : undefined;
}

const secretOf = (name: string): string => `stored-${name}-value`;

/** Adds every setting that the server accepts. @param valuesOf the values to try, in order */
export async function filled(
  form: Form,
  valuesOf: (name: string, field: Field<unknown>) => readonly unknown[],
) {
  const { path } = form.declared;
  let { body } = form;
  for (const name of bodyFields(path)) {
    const field = path.fields[name] as Field<unknown>;
    if (name in form.body || field.isIgnored || field.currentName || form.isException(name)) continue;
    for (const value of valuesOf(name, field)) {
      if ((await write(form, { ...body, [name]: value })).status >= 300) continue;
      body = { ...body, [name]: value };
      break;
    }
  }
  return { ...form, body };
}

export const full = (form: Form) =>
  filled(form, (name, { sensitive, type }) => [
    ...(EXAMPLES[name] ?? []),
    ...(sensitive ? [secretOf(name)] : VALUES[type]),
  ]);

export async function withVariant(given: Form, variant: JsonObject) {
  const entries = Object.entries({ ...given.body, ...variant }).filter(([, value]) => value !== undefined);
  const form = { ...given, client: await given.open(), body: Object.fromEntries(entries) };
  const first = await write(form, form.body);
  if (first.status < 300) return { form, status: first.status, errors: first.errors };
  // The record may exist as another kind, which a write cannot change.
  await form.client.request({ method: "DELETE", path: form.declared.request.path });
  const { status, errors } = await write(form, form.body);
  return { form, status, errors };
}

/** The form of each variant that the path accepts. */
export async function* variantForms(given: Form): AsyncGenerator<Form> {
  const { fields } = given.declared.path;
  for (const variant of given.variants) {
    if (!Object.keys(variant).every((name) => name in fields || variant[name] === undefined)) continue;
    const { form, status } = await withVariant(given, variant);
    if (status < 300) yield form;
  }
}

export async function opened(form: Form): Promise<Sent> {
  const stored = await read(form);
  const before = typedOf(form.fields, stored);
  return { fields: form.fields, typed: before, before, stored };
}
