// The shared log in etcd, over its JSON API (https://etcd.io/docs/v3.6/dev-guide/api_grpc_gateway/).
import { decodeBase64, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { HttpAccess, type HttpAccessOptions } from "../http-access.ts";
import { AUTH_DISABLED, checkCommonName } from "./etcd-errors.ts";

export interface EtcdStoreOptions extends HttpAccessOptions {
  readonly path: string;
  readonly username: string | undefined;
  readonly password: string | undefined;
}

/** etcd allows 1.5 MiB (https://etcd.io/docs/v3.6/dev-guide/limit/); conditional writes hold it twice. */
const MAX_VALUE_BYTES = 640 * 1024;
const UNAUTHENTICATED = 16;
/** The error for a signed token (`--auth-token jwt`) after any password or permission has changed. */
const OUTDATED_TOKEN = "revision of auth store is old";
/** The errors for a request without a token, once authentication is enabled. */
const NEEDS_LOGIN = /user name is empty|permission denied/;
/** Then writes fail until the alarm is disarmed (https://etcd.io/docs/v3.6/op-guide/maintenance). */
const FULL = "database space exceeded";
const MAKE_ROOM = "compact and defragment it, then run: etcdctl alarm disarm";
/** The JSON gateway of early 3.4 releases limits a response to 4 MiB. */
const TOO_LARGE = "received message larger than max";
const SIGNS = { full: new RegExp(FULL), rejecting: /permission denied|authentication|auth token|user name/ };
const JSON_HEADERS = [["Content-Type", "application/json"]] as const;

interface EtcdResponse {
  readonly header?: object;
  readonly kvs?: readonly { readonly key: string; readonly value?: string }[];
  readonly succeeded?: boolean;
  readonly token?: string;
  readonly code?: number;
  readonly message?: string;
}

export class EtcdStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #access: HttpAccess;
  readonly #options: EtcdStoreOptions;
  readonly #root: string;
  /** Empty while etcd has authentication disabled. */
  #token: string | undefined;

  private constructor(options: EtcdStoreOptions) {
    this.#options = options;
    this.#access = new HttpAccess(options);
    this.#root = `${options.path.replace(/\/*$/, "/")}coffer/`;
  }

  /** @throws Error if etcd does not respond or rejects the login */
  static async open(options: EtcdStoreOptions): Promise<EtcdStore> {
    const store = new EtcdStore(options);
    for (let tried = 1; ; tried++) {
      try {
        await store.get("cluster/lease");
        return store;
      } catch (error) {
        // A silent member uses up the deadline, and the next request goes to the next member.
        if (Object(error).code === "TIMEOUT" && tried < options.addresses.length) continue;
        await store.close();
        throw error;
      }
    }
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const { kvs } = await this.#request("kv/range", { key: this.#key(key) });
    return kvs?.[0] && valueIn(kvs[0]);
  }

  async list(range: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    try {
      return await this.#range(range, limit);
    } catch (error) {
      if (limit <= 1 || !String(error).includes(TOO_LARGE)) throw error;
    }
    const half = Math.ceil(limit / 2);
    const first = await this.list(range, half);
    const last = first[half - 1];
    return last ? [...first, ...(await this.list({ ...range, after: last.key }, limit - half))] : first;
  }

  async #range({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const { kvs = [] } = await this.#request("kv/range", {
      key: this.#keyAfter(after),
      range_end: this.#key(before),
      // Keys ascend by default. With a `sort_order`, etcd would load the whole range for each page.
      limit: String(limit),
    });
    return kvs.map((record) => ({
      key: utf8Text(decoded(record.key)).slice(this.#root.length),
      value: valueIn(record),
    }));
  }

  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    const isNew = { key: this.#key(key), result: "EQUAL", target: "VERSION", version: "0" };
    return this.#putIf(key, value, after ? [isNew, this.#isStill(after)] : [isNew]);
  }

  replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    return this.#putIf(key, value, [this.#isStill({ key, value: before })]);
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    await this.#request("kv/put", { key: this.#key(key), value: encodeBase64(value) });
  }

  async remove({ after, before }: StoreRange): Promise<void> {
    await this.#request("kv/deleterange", { key: this.#keyAfter(after), range_end: this.#key(before) });
  }

  /** Only the command line of a member shows this setting. */
  async durabilityRisks(): Promise<readonly string[]> {
    const { body } = await this.#access.send({ method: "GET", target: "/debug/vars" });
    const skipsDisk = /"--?unsafe-no-fsync(=true)?"/.test(Buffer.from(body).toString());
    return skipsDisk ? ["etcd runs with --unsafe-no-fsync: remove that flag"] : [];
  }

  async close(): Promise<void> {
    this.#access.close();
  }

  async #putIf(key: string, value: Uint8Array, compare: readonly object[]): Promise<boolean> {
    const success = [{ request_put: { key: this.#key(key), value: encodeBase64(value) } }];
    return (await this.#request("kv/txn", { compare, success })).succeeded === true;
  }

  #isStill({ key, value }: StoreRecord): object {
    return { key: this.#key(key), result: "EQUAL", target: "VALUE", value: encodeBase64(value) };
  }

  #key(key: string): string {
    return encodeBase64(utf8(this.#root + key));
  }

  #keyAfter(key: string): string {
    return encodeBase64(utf8(`${this.#root}${key}\0`));
  }

  /** Logs in again if the token is invalid, as after a restart of etcd or a change of its users. */
  async #request(call: string, body: object): Promise<EtcdResponse> {
    const { username } = this.#options;
    if (username !== undefined) this.#token ??= await this.#logIn();
    const isAnonymous = this.#token === "";
    const response = await this.#send(call, body);
    const needsLogin = isOfToken(response) || (isAnonymous && NEEDS_LOGIN.test(response.message ?? ""));
    if (username === undefined || !needsLogin) return required(response);
    this.#token = await this.#logIn();
    return required(await this.#send(call, body));
  }

  async #logIn(): Promise<string> {
    const { username: name, password = "" } = this.#options;
    this.#token = undefined;
    const response = await this.#send("auth/authenticate", { name, password });
    if (response.message?.includes(AUTH_DISABLED)) return "";
    const { token } = required(response);
    if (token === undefined) throw new Error("etcd returned no token");
    return token;
  }

  async #send(call: string, body: object): Promise<EtcdResponse> {
    const token = this.#token;
    const headers = [...JSON_HEADERS, ...(token ? [["Authorization", token] as const] : [])];
    const { status, body: content } = await this.#access.send({
      method: "POST",
      target: `/v3/${call}`,
      headers,
      body: utf8(JSON.stringify(body)),
    });
    return responseOf(status, content);
  }
}

/** etcd omits empty fields, so a proxy's JSON error would look like a successful write or a missing key. */
function responseOf(status: number, content: Uint8Array): EtcdResponse {
  let response: EtcdResponse | null;
  try {
    response = JSON.parse(utf8Text(content)) as EtcdResponse | null;
  } catch {
    checkCommonName(Buffer.from(content).toString());
    throw new Error(
      `the response of etcd (status ${status}) is not JSON: is its gRPC gateway disabled, or is there a proxy in front of it?`,
    );
  }
  if (response && (response.code || (status === 200 && response.header))) return response;
  throw new Error(`the response (status ${status}) is not from etcd: is there a proxy in front of it?`);
}

/** Whether the request was rejected only because of its token, and so not executed. */
function isOfToken({ code, message = "" }: EtcdResponse): boolean {
  return code === UNAUTHENTICATED || message.includes(OUTDATED_TOKEN);
}

function required(response: EtcdResponse): EtcdResponse {
  const { code = 0, message = `code ${code}` } = response;
  if (code !== 0) throw new Error(`etcd: ${message}${message.includes(FULL) ? `: ${MAKE_ROOM}` : ""}`);
  return response;
}

function decoded(text: string): Uint8Array {
  return decodeBase64(text) ?? new Uint8Array(0);
}

function valueIn({ value = "" }: { readonly value?: string }): Uint8Array {
  return decoded(value);
}
