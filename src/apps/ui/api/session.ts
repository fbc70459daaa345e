// The current login. The token stays in memory; reload-ticket.ts carries it over a reload.
import { idleMinutes } from "../state/idle-lock.ts";
import { chooseNamespace, loadNamespace, namespace, suggestNamespace } from "../state/namespace.ts";
import { hasRevealed } from "../state/revealed.ts";
import { shownOnce } from "../state/shown-once.ts";
import { Store } from "../state/store.ts";
import { hasUnsaved } from "../state/unsaved.ts";
import { isNamespaceLocked, send, useSessionForRequests } from "./client.ts";
import { type JsonObject, numberOf, objectOf, textOf, textsOf } from "./json.ts";
import { hasStatus } from "./read.ts";
import { REPLACE_MS, recordLogout, storeTicket, takeTicket } from "./reload-ticket.ts";

export interface Session {
  readonly token: string;
  readonly name: string;
  /** Unchanged if the same user logs in again with the same token policies. */
  readonly identity: string;
  /** The path of the login, such as "auth/userpass/login/ann". */
  readonly createdAt: string;
  /** The user name as it was entered at the login; empty for methods without one. */
  readonly username: string;
  readonly policies: readonly string[];
  readonly accessor: string;
  readonly entityId: string;
  /** Path of the token's namespace, with trailing slash; "": the root. */
  readonly home: string;
  /** By `performance.now()`; `undefined` if the token does not expire. */
  readonly endsAtMs: number | undefined;
  readonly isRenewable: boolean;
  /** Whether the token has expired. The screen is kept until the user logs in again. */
  readonly isOver: boolean;
  /** Locked by the idle timeout. */
  readonly isLocked: boolean;
}

export const session = new Store<Session | undefined>(undefined);

/** Set at logout, so that this tab's next page load does not request a session from other tabs. */
const LEFT = "coffer-left";
let again: PromiseWithResolvers<boolean> | undefined;
let isShared = false;
let keptAtMs = 0;

/** @param at the namespace of the login. @throws ApiError if the token is not valid */
export async function logIn(token: string, keeps: boolean, at?: string): Promise<void> {
  const now = sessionOf(token, await lookUp(token, at));
  const before = session.value;
  if (!namespace.value.startsWith(now.home)) chooseNamespace(now.home);
  const isOther = before?.isOver === true && before.identity !== now.identity;
  if (keeps && !isShared) holdLock();
  isShared = keeps;
  if (keeps || isOther) await keep(now, keeps);
  if (keeps) tabs.postMessage({ token, home: now.home } satisfies TabMessage);
  // The tab still holds everything that the previous user loaded and typed.
  if (isOther) return window.location.reload();
  session.set(now);
  again?.resolve(before?.identity === now.identity);
  again = undefined;
}

function sessionOf(token: string, data: JsonObject): Session {
  const ttl = numberOf(data.ttl);
  const entityId = textOf(data.entity_id);
  const name = textOf(data.display_name) || "token";
  const home = textOf(data.namespace_path);
  // Without an entity, nothing shows that two tokens have the same user. Batch tokens have no accessor.
  const user = entityId || textOf(data.accessor) || `${name} ${textOf(data.issue_time)}`;
  return {
    token,
    name,
    // Child tokens inherit the entity, but may have fewer policies.
    identity: JSON.stringify([user, home, textsOf(data.policies).toSorted()]),
    createdAt: textOf(data.path),
    username: textOf(objectOf(data.meta).username),
    policies: [...textsOf(data.policies), ...textsOf(data.identity_policies)],
    accessor: textOf(data.accessor),
    entityId,
    home,
    endsAtMs: ttl > 0 ? performance.now() + ttl * 1000 : undefined,
    isRenewable: data.renewable === true,
    isOver: false,
    isLocked: false,
  };
}

/** Called before the page reloads itself: keeps this session for that reload only. */
export async function keepForReload(): Promise<void> {
  const { value } = session;
  if (value && !value.isOver) await keep(value, isShared);
}

function keep({ token, home }: Session, isShared: boolean): Promise<void> {
  keptAtMs = Date.now();
  return storeTicket({ token, home, isShared });
}

/** After a reload, or in another tab. @returns whether a session was restored */
export async function resume(): Promise<boolean> {
  const hasLeft = window.sessionStorage.getItem(LEFT) !== null;
  window.sessionStorage.removeItem(LEFT);
  const carried = (await takeTicket()) ?? (hasLeft ? undefined : await askOtherTabs());
  if (!carried) return false;
  return await logIn(carried.token, carried.isShared).then(
    () => true,
    () => false,
  );
}

/** Connects the web UI's tabs. Other origins cannot listen. */
const tabs = new BroadcastChannel("coffer-tabs");
const RESPONSE_MS = 2000;
/** A lock that is held by each tab that shares its session. */
const SHARING = "coffer-session";

function holdLock(): void {
  // Browsers support locks on HTTPS pages and on localhost. The promise is never resolved, so the lock is
  // held until the tab is closed.
  void navigator.locks?.request(SHARING, { mode: "shared" }, () => new Promise(() => {}));
}

/** Without other tabs there is no need to wait for their response. */
async function waitMs(): Promise<number> {
  const all = await navigator.locks?.query();
  if (!all) return RESPONSE_MS / 10;
  return all.held?.some(({ name }) => name === SHARING) ? RESPONSE_MS : 0;
}

interface TabMessage {
  readonly wants?: true;
  readonly token?: string;
  /** The namespace of the token. */
  readonly home?: string | undefined;
  /** The user is active in the sending tab. */
  readonly isUsed?: true;
  /** The token that was logged out there. */
  readonly left?: string;
  /** Whether that tab shared its session. */
  readonly wasShared?: boolean;
}

/** Only tabs whose session may survive a reload share it. */
async function askOtherTabs(): Promise<{ token: string; isShared: true } | undefined> {
  const ms = await waitMs();
  if (ms === 0) return undefined;
  const { promise, resolve } = Promise.withResolvers<TabMessage | undefined>();
  const take = ({ data }: MessageEvent<TabMessage>): void => {
    if (data.token !== undefined) resolve(data);
  };
  tabs.addEventListener("message", take);
  const timer = setTimeout(resolve, ms);
  tabs.postMessage({ wants: true } satisfies TabMessage);
  const response = await promise;
  clearTimeout(timer);
  // Later logins belong to other users and tabs.
  tabs.removeEventListener("message", take);
  if (response) suggestNamespace(response.home ?? "");
  return response?.token === undefined ? undefined : { token: response.token, isShared: true };
}

tabs.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => {
  const { token = "", home, isOver = true } = session.value ?? {};
  if (data.wants && isShared && !isOver) tabs.postMessage({ token, home } satisfies TabMessage);
  if (data.token !== undefined) void follow(data.token);
  if (data.isUsed) usedAtMs = Date.now();
  if (data.left !== undefined && (data.left === session.value?.token || (data.wasShared && isShared)))
    void leaveWithOther();
});

/** Adopts the same user's new login from another tab. */
async function follow(token: string): Promise<void> {
  const { value } = session;
  if (!value?.isOver || !isShared) return;
  try {
    const now = sessionOf(token, await lookUp(token));
    if (now.identity !== value.identity || !session.value?.isOver) return;
    void keep(now, true);
    session.set(now);
    again?.resolve(true);
    again = undefined;
  } catch {
    // The user can still log in with this tab's login form.
  }
}

/** @param at the namespace of the token, or one below it */
async function lookUp(token: string, at: string = namespace.value): Promise<JsonObject> {
  try {
    return (await send({ method: "GET", path: "auth/token/lookup-self", token, at, isQuiet: true })).data;
  } catch (error) {
    // The token may belong to a parent of the locked namespace. The server finds it from the root.
    if (at !== "" && hasStatus(error, 503) && isNamespaceLocked(error.body)) return lookUp(token, "");
    throw error;
  }
}

export async function renew(): Promise<void> {
  const { value } = session;
  if (!value) return;
  await send({ method: "POST", path: "auth/token/renew-self", body: {}, isQuiet: true });
  session.set(sessionOf(value.token, await lookUp(value.token)));
}

/**
 * Logs out all tabs that share the session and discards loaded data. @param revokes whether to revoke the
 * token
 */
export async function logOut(revokes: boolean): Promise<void> {
  const { token = "", home = namespace.value } = session.value ?? {};
  if (isShared) recordLogout();
  tabs.postMessage({ left: token, wasShared: isShared } satisfies TabMessage);
  // The other tabs reload now, and must not get the token from this one.
  isShared = false;
  await forget();
  try {
    if (revokes) await send({ method: "POST", path: "auth/token/revoke-self", isQuiet: true });
  } finally {
    // The namespace in which the user can log in again.
    loadNamespace(home);
  }
}

async function forget(): Promise<void> {
  window.sessionStorage.setItem(LEFT, "");
  await takeTicket();
}

/**
 * Hides the screen immediately. It is kept only if it has unsaved content, so that the same user can log in
 * and continue.
 */
async function leaveWithOther(): Promise<void> {
  const { value } = session;
  if (!value) return;
  session.set({ ...value, token: "", isOver: true, isLocked: false });
  await forget();
  if (!hasUnsaved() && shownOnce.value.length === 0) loadNamespace(value.home);
}

/** Called before the browser leaves the page: revokes the token if it would be lost. */
export async function revokeUnlessKept(): Promise<void> {
  if (isShared) return;
  // If revocation fails, the token still expires.
  await send({ method: "POST", path: "auth/token/revoke-self", isQuiet: true }).catch(() => undefined);
}

function end(isLocked = false): void {
  const { value } = session;
  if (!value || value.isOver) return;
  void takeTicket();
  session.set({ ...value, isOver: true, isLocked });
}

/** A 403 can mean missing policies or an expired token: a lookup of the token tells which. */
async function rejected(token: string | undefined): Promise<boolean> {
  if (token === undefined || session.value === undefined) return false;
  if (!session.value.isOver) {
    if (session.value.token !== token) return true;
    const isValid = await isAlive(token);
    if (isValid) return false;
    end();
  }
  again ??= Promise.withResolvers<boolean>();
  return again.promise;
}

async function isAlive(token: string): Promise<boolean> {
  try {
    await lookUp(token);
    return true;
  } catch (error) {
    return !hasStatus(error, 403);
  }
}

let isSeeing = false;

/** Another tab or client may have renewed the token, so the server has the final say on expiry. */
async function checkExpiry({ token }: Session): Promise<void> {
  if (isSeeing) return;
  isSeeing = true;
  try {
    const now = sessionOf(token, await lookUp(token));
    if (session.value?.token === token && !session.value.isOver) session.set(now);
  } catch (error) {
    if (hasStatus(error, 403)) end();
  } finally {
    isSeeing = false;
  }
}

/** Uses the system clock, which continues while a laptop sleeps. */
let usedAtMs = Date.now();
const NOTIFY_MS = 10_000;
let notifiedAtMs = 0;

const REVOCATION_CHECK_MS = 15_000;
let checkedAtMs = 0;

/** An idle screen sends no request that would reveal a revocation. */
function isCheckDue({ endsAtMs }: Session): boolean {
  const nowMs = performance.now();
  if (!hasRevealed()) checkedAtMs = nowMs;
  if (nowMs - checkedAtMs < REVOCATION_CHECK_MS) return endsAtMs !== undefined && endsAtMs <= nowMs;
  checkedAtMs = nowMs;
  return true;
}

/** Called every second by the session clock. */
export function watchTime(): void {
  const { value } = session;
  if (!value || value.isOver) return;
  const idleMs = idleMinutes() * 60_000;
  if (idleMs > 0 && Date.now() - usedAtMs >= idleMs) end(true);
  else if (isCheckDue(value)) void checkExpiry(value);
  else if (isShared && Date.now() - keptAtMs >= REPLACE_MS) void keep(value, true);
}

function recordActivity(): void {
  usedAtMs = Date.now();
  if (!isShared || usedAtMs - notifiedAtMs < NOTIFY_MS) return;
  notifiedAtMs = usedAtMs;
  tabs.postMessage({ isUsed: true } satisfies TabMessage);
}

for (const kind of ["pointerdown", "keydown", "wheel"])
  window.addEventListener(kind, recordActivity, { passive: true });

useSessionForRequests({
  token: () => session.value?.token,
  home: () => session.value?.home ?? "",
  rejected,
});
