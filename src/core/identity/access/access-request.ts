// Access requests and their decisions. All requests of one user in a namespace are one record, so concurrent
// requests cannot exceed the limits.

import { encodeHex } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { removeExpired } from "#sdk/framework/remove-over.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { Capability } from "#sdk/logical/operation.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

/** The entity may belong to an ancestor of the request's namespace. */
export interface Requester {
  readonly entityId: string;
  readonly namespace: string;
  /** With trailing slash; "": the root. */
  readonly namespacePath: string;
  readonly name: string;
}

export interface RequestedAccess {
  /** Relative to the request's namespace. A final `*` matches everything below. */
  readonly paths: readonly string[];
  readonly capabilities: readonly Capability[];
  readonly reason: string;
  readonly ttlSeconds: number;
}

interface Decision {
  readonly isGranted: boolean;
  /** The request was granted before it was denied. */
  readonly isRevoked?: true;
  readonly by: string;
  readonly note: string;
  /** Granted instead of the paths. */
  readonly policy?: string;
  readonly group?: string;
}

export interface AccessRequest extends RequestedAccess {
  readonly id: string;
  readonly askedMs: number;
  /** When the grant (0: never) or the open request expires, in log time. */
  readonly untilMs: number;
  readonly decision?: Decision;
}

interface UserRequests {
  readonly person: Requester;
  /** The number of the newest request. */
  readonly last: number;
  readonly requests: readonly AccessRequest[];
}

const requestsRecord = jsonRecord<UserRequests>("access-requests", 1);
export const REQUEST_FOLDER = "access-request/";
const DAY_MS = 24 * 60 * 60_000;
const OPEN_MS = 7 * DAY_MS;
/** How long a finished request stays visible. */
const KEPT_MS = 7 * DAY_MS;
const MAX_OPEN = 10;
/** Limit of open requests and active grants, which are never dropped. */
const MAX_LIVE = 100;
const MAX_FINISHED = 30;
const MAX_USERS = 1000;

export interface FoundRequest {
  readonly person: Requester;
  readonly request: AccessRequest;
}

export function isOpen({ decision, untilMs }: AccessRequest, nowMs: number): boolean {
  return !decision && nowMs < untilMs;
}

/** The ID prefix for a requester. Short, since users type it. */
function keyOf({ namespace, entityId }: Pick<Requester, "namespace" | "entityId">): string {
  return encodeHex(sha256(`${namespace} ${entityId}`)).slice(0, 16);
}

const readAt = (storage: ReadStorageView, key: string): UserRequests | undefined =>
  storage.read(requestsRecord, REQUEST_FOLDER + key);

/** The newest first. */
export function requestsOf(storage: ReadStorageView, person: Requester): readonly AccessRequest[] {
  return readAt(storage, keyOf(person))?.requests ?? [];
}

export function findRequest(storage: ReadStorageView, id: string): FoundRequest | undefined {
  const known = readAt(storage, id.slice(0, id.indexOf("-")));
  const request = known?.requests.find((one) => one.id === id);
  return known && request && { person: known.person, request };
}

/** The user whose record an ID belongs to, even if the request itself is no longer in it. */
export function requesterOf(storage: ReadStorageView, id: string): Requester | undefined {
  return readAt(storage, id.slice(0, id.indexOf("-")))?.person;
}

export async function allRequests(storage: ReadStorageView): Promise<FoundRequest[]> {
  const keys = await storage.list(REQUEST_FOLDER, { limit: MAX_USERS });
  const ofUsers = await mapInSlices(keys, (key) => {
    const known = readAt(storage, key);
    return known ? known.requests.map((request) => ({ person: known.person, request })) : [];
  });
  return ofUsers.flat();
}

/**
 * @param namespace ID of the namespace of `storage`
 * @returns an identical open request, if there is one @throws VaultError when a limit is reached
 */
export async function addRequest(
  storage: StorageView,
  namespace: string,
  person: Requester,
  wish: RequestedAccess,
): Promise<AccessRequest> {
  const { nowMs } = storage;
  const key = keyOf(person);
  const known = readAt(storage, key);
  const open = known?.requests.filter((one) => isOpen(one, nowMs)) ?? [];
  const same = open.find((one) => isSameAccess(one, wish));
  if (same) return same;
  if (open.length >= MAX_OPEN) throwInvalid(`${MAX_OPEN} of your requests are open: withdraw one first`);
  const earlier = known?.requests ?? [];
  const finished = earlier.filter((one) => nowMs >= one.untilMs);
  if (earlier.length - finished.length >= MAX_LIVE)
    throwInvalid(`you have ${MAX_LIVE} open requests and grants: withdraw one first`);
  if (!known && (await storage.list(REQUEST_FOLDER, { limit: MAX_USERS })).length >= MAX_USERS)
    throwInvalid(`at most ${MAX_USERS} users can have access requests in a namespace`);
  // The record is deleted with its last request, so a plain counter would reuse an ID that was reviewed.
  const last = Math.max((known?.last ?? 0) + 1, Math.floor(nowMs));
  // Each namespace counts separately, but the grants of all of them are stored in one entity.
  const suffix = namespace === person.namespace ? "" : `-${encodeHex(sha256(namespace)).slice(0, 8)}`;
  const request = { ...wish, id: `${key}-${last}${suffix}`, askedMs: nowMs, untilMs: nowMs + OPEN_MS };
  const dropped = finished.slice(MAX_FINISHED);
  const requests = [request, ...earlier.filter((one) => !dropped.includes(one))];
  storage.write(requestsRecord, REQUEST_FOLDER + key, { person, last, requests });
  return request;
}

function isSameAccess(one: RequestedAccess, other: RequestedAccess): boolean {
  const textOf = ({ paths, capabilities }: RequestedAccess) => JSON.stringify([paths, capabilities]);
  return textOf(one) === textOf(other);
}

/** @param change returns undefined to delete the request */
export function changeRequest(
  storage: StorageView,
  { person, request }: FoundRequest,
  change: (request: AccessRequest) => AccessRequest | undefined,
): void {
  const key = keyOf(person);
  const known = readAt(storage, key);
  if (!known) return;
  const requests = known.requests.flatMap((one) => (one.id === request.id ? (change(one) ?? []) : one));
  storage.write(requestsRecord, REQUEST_FOLDER + key, { ...known, requests });
}

/** Deletes users' records once all requests are old. @returns where to continue; `undefined`: done */
export function forgetRequests(storage: StorageView, after: string | undefined): Promise<string | undefined> {
  const step = { folder: REQUEST_FOLDER, record: requestsRecord, after };
  const isOver = ({ untilMs, askedMs }: AccessRequest) =>
    storage.nowMs >= Math.max(untilMs, askedMs) + KEPT_MS;
  return removeExpired(storage, step, ({ requests }) => requests.every(isOver));
}
