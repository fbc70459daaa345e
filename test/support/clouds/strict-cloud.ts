// What the strict IAM and RAM mocks share: users with two keys, throttling and a log of the permissions used.
// A Counterpart holds their state, and adds eventual consistency, delays and lost responses.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress, EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { account, type Counterpart, type Things } from "#test/accounts/counterpart.ts";
import { REJECTION } from "#test/accounts/over-http.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { cloudTime } from "./api-limits.ts";

export class CloudError extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message = code) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

export interface CloudKey {
  readonly UserName: string;
  readonly AccessKeyId: string;
  readonly Status: string;
  readonly CreateDate: string;
}

export interface CloudCall {
  readonly action: string;
  readonly given: URLSearchParams;
  readonly things: Things;
  /** The user whose key signed the request. */
  readonly caller: string;
  readonly nowMs: number;
  readonly newKeyId: string;
}

export interface Permission {
  /** Such as `iam:CreateUser`. */
  readonly action: string;
  readonly resource: string;
}

export interface CloudApi {
  readonly unknownKey: CloudError;
  readonly throttled: CloudError;
  readonly denied: string;
  keyIdOf(request: EgressExchangeRequest, given: URLSearchParams): string;
  /** @throws CloudError */
  perform(call: CloudCall): string;
  errorText(error: CloudError): string;
  permissionsOf(call: Pick<CloudCall, "action" | "given" | "caller">): Permission[];
}

export const ROOT_KEY = "AKIAOFTHEENGINE0";
export const APPLICATION_KEY = "AKIAOFTHEAPPLICATION";
const MAX_KEYS = 2;

/** The engine's user, and `robot`, whose key an application uses. Neither counts as a leased account. */
export function firstThings(): Things {
  const things: Things = new Map([
    ["user/coffer", {}],
    ["user/robot", {}],
  ]);
  addKey(things, { user: "coffer", id: ROOT_KEY, nowMs: 0 });
  addKey(things, { user: "robot", id: APPLICATION_KEY, nowMs: 0 });
  return things;
}

export function hasUser(things: Things, user: string): boolean {
  return things.has(account(user)) || things.has(`user/${user}`);
}

/** The names below a prefix, such as `group/robot/`. */
export function below(things: Things, prefix: string): string[] {
  return [...things.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
}

export function keysOf(things: Things, user: string): CloudKey[] {
  return below(things, "key/")
    .map((id) => things.get(`key/${id}`) as CloudKey)
    .filter(({ UserName }) => UserName === user);
}

/** @returns false if the user cannot have another key */
export function addKey(things: Things, { user, id, nowMs }: { user: string; id: string; nowMs: number }) {
  if (keysOf(things, user).length >= MAX_KEYS) return false;
  things.set(`key/${id}`, {
    UserName: user,
    AccessKeyId: id,
    Status: "Active",
    CreateDate: cloudTime(nowMs),
  });
  return true;
}

export class StrictCloud {
  /** The cloud's clock. */
  nowMs = (): number => Date.now();
  /** Every nth call is throttled; 0: none. */
  throttlesEvery = 7;
  /** Called before each call. An error that it throws reaches the client. */
  onCall = (_action: string): void => {};
  readonly used: Permission[] = [];
  readonly #api: CloudApi;
  #calls = 0;

  constructor(api: CloudApi) {
    this.#api = api;
  }

  readonly egress = (server: Counterpart): Egress => ({
    ...connectOnlyTo([]),
    exchange: async (request) => {
      const given = new URLSearchParams(utf8Text(request.body ?? utf8("")));
      const number = ++this.#calls;
      this.onCall(given.get("Action") ?? "");
      const [status, text] = await server.ask({
        respond: (things) => this.#respond(request, { given, things, number }),
        reject: () => this.#failure(new CloudError(403, this.#api.denied, REJECTION)),
        signal: request.signal,
        timeoutMs: request.timeoutMs,
      });
      return { status, headers: { date: new Date(this.nowMs()).toUTCString() }, bytes: utf8(text) };
    },
  });

  #respond(
    request: EgressExchangeRequest,
    { given, things, number }: { given: URLSearchParams; things: Things; number: number },
  ): [status: number, text: string] {
    const api = this.#api;
    if (number % this.throttlesEvery === 0) return this.#failure(api.throttled);
    const key = things.get(`key/${api.keyIdOf(request, given)}`) as CloudKey | undefined;
    if (key?.Status !== "Active") return this.#failure(api.unknownKey);
    const call = { action: given.get("Action") ?? "", given, caller: key.UserName };
    this.used.push(...api.permissionsOf(call));
    const newKeyId = `AKIA${String(number).padStart(16, "0")}`;
    try {
      return [200, api.perform({ ...call, things, nowMs: this.nowMs(), newKeyId })];
    } catch (error) {
      if (!(error instanceof CloudError)) throw error;
      return this.#failure(error);
    }
  }

  #failure(error: CloudError): [status: number, text: string] {
    return [error.status, this.#api.errorText(error)];
  }
}
