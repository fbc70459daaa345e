// ExternalSecret: combines fields of several kv secrets
// (https://external-secrets.io/latest/api/externalsecret/).
import { utf8 } from "#lib/base/bytes.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { isJsonObject, type Json, type JsonObject, parseJson, stringifyJson } from "#lib/client/json-text.ts";
import { externalStore, type StoreReference } from "../access/external-access.ts";
import type { AccessSources } from "../access/hashicorp-access.ts";
import { matchesPattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";
import { type Outcome, SYNCED } from "../target/resource-status.ts";
import type { SecretData } from "../target/target.ts";
import { decoded } from "./decoding.ts";
import { targetParts, templated } from "./external-template.ts";
import { fieldAt } from "./field-at.ts";
import { Generators } from "./generators.ts";
import { isMissing, KvReader } from "./kv-reader.ts";
import { DEFAULT_INTERVAL_MS, isKept, refreshMsOf, writtenVersionOf } from "./refresh-policy.ts";
import { converted, rewritten } from "./rewrite-keys.ts";
import { bytesOf, dataOf, type ResourceCall, type SourceResponse } from "./source.ts";

const NOTHING_FOUND: Outcome = {
  ...SYNCED,
  message: "The server has no data for this resource, so the Secret is unchanged",
};

// biome-ignore lint/suspicious/noExplicitAny: unvalidated user input
type Settings = any;

interface Origins {
  readonly stores: StoreReaders;
  readonly generators: Generators;
}

/** @throws Rejection, ApiError, TransportError, TemplateError that quotes no secret */
export async function readExternalSecret(
  call: ResourceCall,
  sources: AccessSources,
): Promise<SourceResponse> {
  if (await isKept(call)) return { data: undefined, resyncAfterMs: undefined };
  const { spec } = call.owner;
  if (spec.syncWindows)
    throw new Rejection("InvalidSpec", "syncWindows is not supported: changes are always synced immediately");
  const refreshMs = refreshMsOf(call.owner);
  const follower = refreshMs === undefined ? { ...call, follow: () => undefined } : call;
  const generators = new Generators(call, sources);
  const data = await dataFrom({ stores: new StoreReaders(follower, sources), generators }, spec);
  const untilDueMs = Math.max(generators.dueAtMs - Date.now(), 0);
  const resyncAfterMs = Math.min(refreshMs ?? Number.POSITIVE_INFINITY, untilDueMs);
  if (data.size === 0 && [spec.dataFrom, spec.data].some((items) => items?.length > 0)) {
    const resync = { resyncAfterMs: Math.min(resyncAfterMs, DEFAULT_INTERVAL_MS) };
    const policy = deletionPolicyOf(spec);
    if (policy === "Delete") return { ...resync, data: undefined, isGone: true };
    return policy === "Merge" ? { ...resync, data } : { ...resync, data: undefined, outcome: NOTHING_FOUND };
  }
  return {
    data: await templated(call, data),
    resyncAfterMs: resyncAfterMs === Number.POSITIVE_INFINITY ? undefined : resyncAfterMs,
    target: await targetParts(call, data),
    ...(refreshMs === undefined && { status: { syncedResourceVersion: writtenVersionOf(call.owner) } }),
  };
}

function deletionPolicyOf({ target }: Settings): string {
  return target?.deletionPolicy ?? "Retain";
}

/** All referenced data. Secrets deleted on the server are omitted, unless the Secret must be retained. */
async function dataFrom(origins: Origins, spec: Settings): Promise<SecretData> {
  const present = async <T>(reading: Promise<T>): Promise<T | undefined> => {
    try {
      return await reading;
    } catch (error) {
      if (deletionPolicyOf(spec) === "Retain" || !isMissing(error)) throw error;
      return undefined;
    }
  };
  const data = new Map<string, Uint8Array>();
  for (const source of spec.dataFrom ?? []) {
    const found = await present(fromSource(origins, source));
    for (const [name, bytes] of found ?? []) data.set(name, bytes);
  }
  for (const item of spec.data ?? []) {
    const bytes = await present(oneValue(origins, item));
    if (bytes) data.set(item.secretKey, bytes);
  }
  return data;
}

async function oneValue({ stores }: Origins, { remoteRef, sourceRef }: Settings): Promise<Uint8Array> {
  if (sourceRef?.generatorRef)
    throw new Rejection("InvalidSpec", "data.sourceRef takes only a storeRef: use generators in dataFrom");
  const reader = await stores.of(sourceRef?.storeRef);
  return plain(bytesOf(await valueAt(reader, remoteRef)), remoteRef);
}

async function fromSource({ stores, generators }: Origins, source: Settings): Promise<SecretData> {
  const { extract, find, sourceRef } = source;
  if (sourceRef?.generatorRef)
    return rewritten(await generators.read(sourceRef.generatorRef), source.rewrite);
  const reader = await stores.of(sourceRef?.storeRef);
  const fields = extract
    ? dataOf(fieldsOf(await valueAt(reader, extract), extract))
    : await findSecrets(reader, find);
  const settings = extract ?? find ?? {};
  const renamed = rewritten(fields, source.rewrite);
  return new Map(
    [...renamed].map(([name, bytes]) => [
      converted(name, settings.conversionStrategy),
      plain(bytes, settings),
    ]),
  );
}

async function valueAt(reader: KvReader, reference: Settings): Promise<Json> {
  const { key, property = "", version, metadataPolicy } = reference;
  const fields = metadataPolicy === "Fetch" ? await reader.metadata(key) : await reader.read(key, version);
  if (property === "") return fields;
  const value = fieldAt(fields, property);
  if (value !== undefined) return value;
  throw new Rejection(
    "SecretSyncedError",
    `the secret "${key}" has no "${property}", only ${Object.keys(fields).join(", ")}`,
  );
}

/** A field may hold JSON. */
function fieldsOf(value: Json, { key, property }: Settings): JsonObject {
  if (isJsonObject(value)) return value;
  try {
    const parsed = typeof value === "string" ? parseJson(value) : value;
    if (isJsonObject(parsed)) return parsed;
  } catch {
    // Not JSON: rejected below.
  }
  throw new Rejection("SecretSyncedError", `"${property}" of the secret "${key}" is not a JSON object`);
}

interface Decoding {
  readonly decodingStrategy?: string;
  readonly nullBytePolicy?: string;
}

function plain(bytes: Uint8Array, { decodingStrategy, nullBytePolicy }: Decoding): Uint8Array {
  const result = decoded(bytes, decodingStrategy);
  if (nullBytePolicy !== "Fail" || !result.includes(0)) return result;
  throw new Rejection("SecretSyncedError", "a value contains a null byte: see nullBytePolicy");
}

/** The stores that one ExternalSecret reads: its own, and those in each `sourceRef`. */
class StoreReaders {
  readonly #call: ResourceCall;
  readonly #sources: AccessSources;
  readonly #readers = new Map<string, Promise<KvReader>>();

  constructor(call: ResourceCall, sources: AccessSources) {
    this.#call = call;
    this.#sources = sources;
  }

  /** @param reference the resource's own if absent. @throws Rejection */
  of(reference: StoreReference = this.#call.owner.spec.secretStoreRef ?? {}): Promise<KvReader> {
    const key = JSON.stringify([reference.kind, reference.name]);
    const reader = this.#readers.get(key) ?? this.#open(reference);
    this.#readers.set(key, reader);
    return reader;
  }

  async #open(reference: StoreReference): Promise<KvReader> {
    const { open, follow, owner } = this.#call;
    const store = await externalStore(this.#sources, reference, owner.metadata.namespace ?? "");
    const { withClient } = await open(store.access);
    return new KvReader(store, { withClient, follow });
  }
}

interface Search {
  readonly path?: string;
  readonly name?: { readonly regexp?: string };
  readonly tags?: Readonly<Record<string, string>>;
}

/** A Kubernetes Secret holds 1 MiB. */
const MAX_FOUND = 1000;

/** Searches by name or custom metadata. @returns each secret as JSON, by its path. @throws Rejection */
async function findSecrets(reader: KvReader, search: Search = {}): Promise<SecretData> {
  const { path = "", name, tags } = search;
  if (!name?.regexp && !tags)
    throw new Rejection("InvalidSpec", "dataFrom needs extract, or find with name or tags");
  const found = new Map<string, Uint8Array>();
  for (const key of await secretsBelow(reader, withoutSlashes(path))) {
    const isWanted = matchesPattern(name?.regexp ?? "", key) && (!tags || (await hasTags(reader, key, tags)));
    if (!isWanted) continue;
    // The names of deleted secrets are listed, too.
    const fields = await reader.read(key).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
    if (fields) found.set(key, utf8(stringifyJson(fields)));
  }
  return found;
}

async function secretsBelow(reader: KvReader, top: string): Promise<readonly string[]> {
  const folders = [top];
  const secrets: string[] = [];
  for (const folder of folders) {
    for (const entry of await reader.list(folder)) {
      const key = folder === "" ? entry : `${folder}/${entry}`;
      if (entry.endsWith("/")) folders.push(key.slice(0, -1));
      else secrets.push(key);
    }
    if (secrets.length + folders.length > MAX_FOUND)
      throw new Rejection(
        "InvalidSpec",
        `dataFrom.find matches more than ${MAX_FOUND} secrets and prefixes: use a longer path`,
      );
  }
  return secrets;
}

async function hasTags(
  reader: KvReader,
  key: string,
  tags: Readonly<Record<string, string>>,
): Promise<boolean> {
  const attached = await reader.metadata(key);
  return Object.entries(tags).every(([name, value]) => attached[name] === value);
}
