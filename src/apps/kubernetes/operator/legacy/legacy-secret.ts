// ExternalSecret of kubernetes-external-secrets
// (https://github.com/external-secrets/kubernetes-external-secrets): fields of secrets by the paths of the
// API, and a template for the whole Secret.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import { Rejection } from "../rejection.ts";
import { fieldAt } from "../sources/field-at.ts";
import { bytesOf, dataOf, type SourceCall, type SourceResponse } from "../sources/source.ts";
import type { SecretData, Target } from "../target/target.ts";
import { isScriptTemplate } from "./script-template.ts";

/** For secrets that have neither events nor a lease. */
const RESYNC_MS = 60_000;

interface Item {
  readonly key?: string;
  readonly name?: string;
  readonly property?: string;
  readonly isBinary?: boolean;
}

/** @throws Rejection, ApiError, TransportError */
export async function readLegacySecret(call: SourceCall): Promise<SourceResponse> {
  const { spec } = call.owner;
  const reader = new PathReader(call);
  const data = new Map<string, Uint8Array>();
  const wholes: readonly string[] = [
    ...(spec.dataFrom ?? []),
    ...(spec.dataFromWithOptions ?? []).map(({ key }: Item) => key),
  ];
  for (const key of wholes) for (const [name, bytes] of dataOf(await reader.read(key))) data.set(name, bytes);
  const items: readonly Item[] = spec.data ?? spec.properties ?? [];
  for (const item of items) data.set(item.name ?? "", await itemBytes(reader, item));
  const resyncAfterMs = Math.min(call.kvRefreshMs, Math.max(reader.dueAtMs - Date.now(), 0));
  return { ...(await shaped(spec, data)), resyncAfterMs };
}

/** A secret that several items name is read once. */
class PathReader {
  readonly #call: SourceCall;
  readonly #read = new Map<string, Promise<JsonObject>>();
  /** When the first of their credentials is renewed, replaced or read again. */
  dueAtMs = Number.POSITIVE_INFINITY;

  constructor(call: SourceCall) {
    this.#call = call;
  }

  read(key: string): Promise<JsonObject> {
    const reading = this.#read.get(key) ?? this.#fields(key.replace(/^\/+/, ""));
    this.#read.set(key, reading);
    return reading;
  }

  async #fields(path: string): Promise<JsonObject> {
    const { cache, follow, owner } = this.#call;
    follow(path);
    const { envelope, dueAtMs } = await cache.read({
      method: "GET",
      path,
      query: [],
      data: undefined,
    });
    const pollAtMs = envelope.mountType === "kv" ? this.dueAtMs : Date.now() + RESYNC_MS;
    this.dueAtMs = Math.min(this.dueAtMs, dueAtMs ?? pollAtMs);
    const isVersion1 = owner.spec.kvVersion === 1;
    const fields = isVersion1 ? envelope.data : envelope.data?.data;
    if (isJsonObject(fields)) return fields;
    const advice = isVersion1 ? "" : ": a secret of kv version 1 needs kvVersion: 1";
    throw new Rejection("MissingProviderSecret", `there is no secret at ${path}${advice}`);
  }
}

async function itemBytes(reader: PathReader, { key, property, isBinary }: Item): Promise<Uint8Array> {
  if (key === undefined)
    throw new Rejection("InvalidSpec", "data.path is not supported by the vault backend: use key");
  const fields = await reader.read(key);
  // `a[0].b` and `a.0.b` mean the same.
  const value: Json | undefined =
    property === undefined ? fields : fieldAt(fields, property.replace(/\[["']?([^\]"']+)["']?\]/g, ".$1"));
  if (value === undefined)
    throw new Rejection("InvalidSpec", `${key} has no "${property}", only ${Object.keys(fields).join(", ")}`);
  const bytes = bytesOf(value);
  if (isBinary !== true) return bytes;
  const decoded = decodeBase64(utf8Text(bytes).replace(/\s+/g, ""));
  if (decoded) return decoded;
  throw new Rejection("InvalidSpec", `"${property}" of ${key} is not Base64: see isBinary`);
}

// biome-ignore lint/suspicious/noExplicitAny: unvalidated user input
type Settings = any;

/** The template has the fields of a Secret. Values from the server take precedence over its `data`. */
async function shaped(
  spec: Settings,
  data: SecretData,
): Promise<{ data: SecretData; target: Partial<Target> }> {
  const template = await rendered(spec.template ?? {}, data);
  const { type = spec.type, immutable, metadata = {}, data: encoded = {}, stringData = {} } = template;
  const given = Object.entries(encoded).map(([name, text]) => {
    const bytes = decodeBase64(String(text).trim());
    if (bytes) return [name, bytes] as const;
    throw new Rejection("InvalidSpec", `template.data.${name} is not Base64: use stringData for plain text`);
  });
  const plain = Object.entries(stringData).map(([name, text]) => [name, bytesOf(text as Json)] as const);
  return {
    data: new Map([...given, ...data, ...plain]),
    target: {
      labels: textsOf(metadata.labels),
      annotations: textsOf(metadata.annotations),
      ...(type && { type }),
      ...(immutable === true && { isImmutable: true }),
    },
  };
}

function textsOf(values: Settings = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}

async function rendered(template: Settings, data: SecretData): Promise<Settings> {
  if (!isScriptTemplate(JSON.stringify(template))) return template;
  // Loaded on demand, since few resources need it.
  const { ScriptEngine } = await import("./script-engine.ts");
  // Templates cannot use binary values, but these must not make them fail.
  const texts = [...data].map(([name, bytes]) => [name, new TextDecoder().decode(bytes)]);
  using engine = await ScriptEngine.start(Object.fromEntries(texts));
  const walk = (value: Settings, place: string): Settings => {
    if (typeof value === "string") return isScriptTemplate(value) ? engine.render(value, place) : value;
    if (value === null || typeof value !== "object" || Array.isArray(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [name, walk(inner, `${place}.${name}`)]),
    );
  };
  return walk(template, "template");
}
