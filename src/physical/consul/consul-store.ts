// The shared log in Consul's key-value store (https://developer.hashicorp.com/consul/api-docs/kv).
import { decodeBase64, sameBytes, utf8Text } from "#lib/base/bytes.ts";
import { encodedPath, withoutSlashes } from "#lib/base/slashes.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { HttpAccess, type HttpAccessOptions, type StoreRequest, type StoreResponse } from "../http-access.ts";
import { writeAndCheck } from "../write-and-check.ts";

export interface ConsulStoreOptions extends HttpAccessOptions {
  readonly path: string;
  readonly token: string | undefined;
}

/** The default of `kv_max_value_size`. */
const MAX_VALUE_BYTES = 512 * 1024;
const NOT_FOUND = 404;
const SIGNS = { full: /no space/, rejecting: /permission denied|ACL|token|byte limit/i };

interface ConsulRecord {
  readonly Key: string;
  readonly Value: string | null;
  readonly ModifyIndex: number;
}

export class ConsulStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #access: HttpAccess;
  readonly #root: string;
  readonly #headers: readonly (readonly [string, string])[];

  private constructor(options: ConsulStoreOptions) {
    this.#access = new HttpAccess(options);
    this.#root = `${withoutSlashes(options.path)}/coffer/`;
    this.#headers = options.token === undefined ? [] : [["X-Consul-Token", options.token]];
  }

  /** @throws Error if Consul does not respond or the token has no read permission */
  static async open(options: ConsulStoreOptions): Promise<ConsulStore> {
    const store = new ConsulStore(options);
    try {
      await store.get("cluster/lease");
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const record = await this.#find(key);
    return record && valueIn(record);
  }

  /** Consul can only list all names of a folder, without values. */
  async list({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const keys = (await this.#keys(after)).filter((key) => key > after && key < before).slice(0, limit);
    const values = await Promise.all(keys.map((key) => this.get(key)));
    return keys.flatMap((key, at) => {
      const value = values[at];
      return value === undefined ? [] : [{ key, value }];
    });
  }

  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    return writeAndCheck(this, this.#put(key, value, "?cas=0"), after);
  }

  async replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    const record = await this.#find(key);
    if (record === undefined || !sameBytes(valueIn(record), before)) return false;
    return this.#put(key, value, `?cas=${record.ModifyIndex}`);
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    if (!(await this.#put(key, value, ""))) throw new Error("Consul did not confirm a write");
  }

  async remove({ after, before }: StoreRange): Promise<void> {
    const keys = (await this.#keys(after)).filter((key) => key > after && key < before);
    for (const key of keys) await this.#send({ method: "DELETE", target: this.#target(key) });
  }

  /** A token without `agent:read` learns nothing. */
  async durabilityRisks(): Promise<readonly string[]> {
    const { body } = await this.#access.send({
      method: "GET",
      target: "/v1/agent/self",
      headers: this.#headers,
    });
    const isInMemory = /"DevMode":\s*true/.test(Buffer.from(body).toString());
    return isInMemory ? ["Consul runs with -dev, which keeps data only in memory: remove that flag"] : [];
  }

  async close(): Promise<void> {
    this.#access.close();
  }

  async #find(key: string): Promise<ConsulRecord | undefined> {
    const response = await this.#send({ method: "GET", target: `${this.#target(key)}?consistent` });
    if (response.status === NOT_FOUND) return undefined;
    return (JSON.parse(utf8Text(response.body)) as ConsulRecord[])[0];
  }

  /** All keys in the folder of `key`, sorted. */
  async #keys(key: string): Promise<string[]> {
    const folder = key.slice(0, key.indexOf("/") + 1);
    const response = await this.#send({ method: "GET", target: `${this.#target(folder)}?keys&consistent` });
    if (response.status === NOT_FOUND) return [];
    return (JSON.parse(utf8Text(response.body)) as string[])
      .map((name) => name.slice(this.#root.length))
      .sort();
  }

  async #put(key: string, value: Uint8Array, condition: string): Promise<boolean> {
    const target = this.#target(key) + condition;
    return utf8Text((await this.#send({ method: "PUT", target, body: value })).body).trim() === "true";
  }

  #target(key: string): string {
    return `/v1/kv/${encodedPath(this.#root + key)}`;
  }

  async #send(request: Omit<StoreRequest, "headers">): Promise<StoreResponse> {
    const response = await this.#access.send({ ...request, headers: this.#headers });
    // A proxy without a route also returns 404, but Consul's has no body and is only for reads.
    const isMissing = response.status === NOT_FOUND && request.method === "GET" && response.body.length === 0;
    if (response.status === 200 || isMissing) return response;
    throw new Error(`Consul: ${utf8Text(response.body).trim().slice(0, 200) || `status ${response.status}`}`);
  }
}

function valueIn({ Value }: ConsulRecord): Uint8Array {
  return decodeBase64(Value ?? "") ?? new Uint8Array(0);
}
