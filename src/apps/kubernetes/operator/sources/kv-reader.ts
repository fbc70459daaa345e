import { isJsonObject, type JsonObject, textsOf } from "#lib/client/json-text.ts";
import type { Store } from "../access/external-access.ts";
import { Rejection } from "../rejection.ts";
import { kvPath } from "./kv-path.ts";
import type { SourceCall } from "./source.ts";

const MISSING_SECRET = "MissingProviderSecret";
/** What `metadataPolicy` shows in addition to the custom metadata. */
const SYSTEM_METADATA = ["created_time", "current_version", "delete_version_after"];

/** Whether a read failed because the secret does not exist, or was deleted. */
export function isMissing(error: unknown): boolean {
  return error instanceof Rejection && error.reason === MISSING_SECRET;
}

export class KvReader {
  readonly #store: Store;
  readonly #call: Pick<SourceCall, "withClient" | "follow">;
  readonly #read = new Map<string, Promise<JsonObject>>();

  constructor(store: Store, call: Pick<SourceCall, "withClient" | "follow">) {
    this.#store = store;
    this.#call = call;
  }

  /** Reads each secret once. @throws Rejection if it does not exist */
  read(key: string, version = ""): Promise<JsonObject> {
    const path = kvPath(this.#store, key, "data");
    const name = `${path} ${version}`;
    const reading = this.#read.get(name) ?? this.#fields(path, version);
    this.#read.set(name, reading);
    return reading;
  }

  /** The custom metadata, which takes precedence over the server's own. */
  async metadata(key: string): Promise<JsonObject> {
    if (!this.#store.isVersion2) throw new Rejection("InvalidSpec", "metadataPolicy needs kv version 2");
    const path = kvPath(this.#store, key, "metadata");
    this.#call.follow(path);
    const response = await this.#call.withClient((client) => client.read(path));
    const { custom_metadata: custom, ...system } = response?.data ?? {};
    const entries = SYSTEM_METADATA.flatMap((name) => (name in system ? [[name, String(system[name])]] : []));
    return { ...Object.fromEntries(entries), ...(isJsonObject(custom) && custom) };
  }

  /** Names in a folder; those of folders end with a slash. */
  async list(folder: string): Promise<readonly string[]> {
    const path = kvPath(this.#store, folder, "metadata");
    this.#call.follow(`${path}/`);
    const response = await this.#call.withClient((client) => client.list(path));
    const keys = response?.data?.keys;
    return textsOf(keys);
  }

  async #fields(path: string, version: string): Promise<JsonObject> {
    this.#call.follow(path);
    const query = version === "" ? [] : ([["version", version]] as const);
    const response = await this.#call.withClient((client) => client.read(path, query));
    const fields = this.#store.isVersion2 ? response?.data?.data : response?.data;
    if (isJsonObject(fields)) return fields;
    throw new Rejection(MISSING_SECRET, `there is no secret at ${path}`);
  }
}
