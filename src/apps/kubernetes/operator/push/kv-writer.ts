// Writes what a PushSecret sends to a kv engine. It changes only secrets that External Secrets or this
// operator created: their metadata says so.
import { utf8Text } from "#lib/base/bytes.ts";
import { isJsonObject, type Json, type JsonObject, numberOf, stringifyJson } from "#lib/client/json-text.ts";
import type { Store } from "../access/external-access.ts";
import type { ServerCall } from "../access/resource-logins.ts";
import { Rejection } from "../rejection.ts";
import { kvPath } from "../sources/kv-path.ts";
import { jsonObjectIn } from "../sources/source.ts";
import type { SecretData } from "../target/target.ts";
import type { Push, PushEntry } from "./push-entries.ts";

const MANAGED = { "managed-by": "external-secrets" };
/** Version 1 has no metadata: there it is a field of the secret. */
const METADATA_FIELD = "custom_metadata";

interface StoredSecret {
  readonly fields: JsonObject;
  /** Of kv version 1. */
  readonly metadata?: Json | undefined;
  /** Of kv version 2. */
  readonly version: number;
}

export class KvWriter {
  readonly #store: Store;
  readonly #withClient: ServerCall["withClient"];

  constructor(store: Store, { withClient }: ServerCall) {
    this.#store = store;
    this.#withClient = withClient;
  }

  /** Writes nothing when the server has it already. @throws Rejection, ApiError, TransportError */
  async push({ entry, data }: Push, keepsExisting: boolean): Promise<void> {
    const { secretKey = "", remoteRef } = entry.match;
    const { remoteKey, property = "" } = remoteRef;
    const value = secretKey === "" ? undefined : data.get(secretKey);
    if (secretKey !== "" && !value) throw new Rejection("Errored", `the Secret has no "${secretKey}"`);
    const stored = await this.#read(remoteKey);
    if (keepsExisting && stored && (property === "" || property in stored.fields)) return;
    if (stored) await this.#requireOwn(remoteKey, stored);
    const fields =
      property === ""
        ? value
          ? objectIn(secretKey, value)
          : textsOf(data)
        : { ...stored?.fields, [property]: value ? utf8Text(value) : stringifyJson(textsOf(data)) };
    if (stored && sameFields(stored.fields, fields)) return;
    await this.#write(remoteKey, fields, stored);
  }

  /** Deletes only secrets that an operator created. */
  async remove({ match }: PushEntry): Promise<void> {
    const { remoteKey, property = "" } = match.remoteRef;
    const stored = await this.#read(remoteKey);
    if (!stored || !(await this.#isOwn(remoteKey, stored))) return;
    const { [property]: _removed, ...others } = stored.fields;
    if (property !== "" && Object.keys(others).length > 0) {
      await this.#write(remoteKey, others, stored);
      return;
    }
    const endpoint = this.#store.isVersion2 ? "metadata" : "data";
    await this.#withClient((client) => client.delete(kvPath(this.#store, remoteKey, endpoint)));
  }

  async #read(key: string): Promise<StoredSecret | undefined> {
    const response = await this.#withClient((client) => client.read(kvPath(this.#store, key, "data")));
    const { data } = response ?? {};
    if (!this.#store.isVersion2) {
      const { [METADATA_FIELD]: metadata, ...fields } = data ?? {};
      return data && { fields, metadata, version: 0 };
    }
    const version = isJsonObject(data?.metadata) ? numberOf(data.metadata.version) : undefined;
    return isJsonObject(data?.data) ? { fields: data.data, version: version ?? 0 } : undefined;
  }

  async #isOwn(key: string, { metadata }: StoredSecret): Promise<boolean> {
    const found = this.#store.isVersion2 ? (await this.#metadata(key))?.[METADATA_FIELD] : metadata;
    return isJsonObject(found) && found["managed-by"] === MANAGED["managed-by"];
  }

  async #requireOwn(key: string, stored: StoredSecret): Promise<void> {
    if (await this.#isOwn(key, stored)) return;
    throw new Rejection(
      "Errored",
      `the secret "${key}" was not created by this operator: to let it write there, add the custom metadata managed-by=external-secrets`,
    );
  }

  /** Of kv version 2. */
  async #metadata(key: string): Promise<JsonObject | undefined> {
    const response = await this.#withClient((client) => client.read(kvPath(this.#store, key, "metadata")));
    return response?.data;
  }

  async #write(key: string, fields: JsonObject, stored: StoredSecret | undefined): Promise<void> {
    const path = kvPath(this.#store, key, "data");
    if (!this.#store.isVersion2) {
      await this.#withClient((client) => client.write(path, { ...fields, [METADATA_FIELD]: MANAGED }));
      return;
    }
    if (!stored) {
      const metadata = kvPath(this.#store, key, "metadata");
      await this.#withClient((client) => client.write(metadata, { [METADATA_FIELD]: MANAGED }));
    }
    // Concurrent changes are not overwritten.
    const cas = stored?.version ?? (this.#store.needsVersion ? await this.#lastVersion(key) : undefined);
    const options = cas === undefined ? {} : { options: { cas } };
    await this.#withClient((client) => client.write(path, { data: fields, ...options }));
  }

  /** Also of a deleted secret. */
  async #lastVersion(key: string): Promise<number> {
    return numberOf((await this.#metadata(key))?.current_version) ?? 0;
  }
}

function textsOf(data: SecretData): JsonObject {
  const names = [...data.keys()].sort();
  return Object.fromEntries(names.map((name) => [name, utf8Text(data.get(name) ?? new Uint8Array())]));
}

function objectIn(name: string, bytes: Uint8Array): JsonObject {
  const value = jsonObjectIn(bytes);
  if (value) return value;
  throw new Rejection("Errored", `"${name}" is not a JSON object: name a property for a single value`);
}

function sameFields(a: JsonObject, b: JsonObject): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => name in b && stringifyJson(a[name] ?? null) === stringifyJson(b[name] ?? null))
  );
}
