// Carries the session over a reload. Browsers write session storage to disk and leave removed values there,
// so it never gets the token: it gets a wrapping token for it, which works once and expires soon.
import { send } from "./client.ts";
import { objectOf, parseJson, textOf } from "./json.ts";

const STORAGE_KEY = "coffer-ticket";
/** Changes with each logout, so that a reopened tab cannot resume from its old storage. */
const LOGOUTS = "coffer-logouts";
const ONE_RELOAD_SECONDS = 60;
const SHARED_SECONDS = 600;
/** Leaves time for browsers that run the timers of a background tab once a minute. */
export const REPLACE_MS = (SHARED_SECONDS / 2) * 1000;

interface CarriedSession {
  readonly token: string;
  /** The namespace of the token. */
  readonly home: string;
  /** Whether the user chose to stay logged in. */
  readonly isShared: boolean;
}

interface Ticket extends Omit<CarriedSession, "token"> {
  readonly wrappingToken: string;
  readonly logouts: string;
}

/** Counts removals, so that a ticket that arrives after a logout is not stored. */
let removals = 0;

/** Replaces this tab's ticket. If the server issues none, the user has to log in again after a reload. */
export async function storeTicket({ token, home, isShared }: CarriedSession): Promise<void> {
  const [before, logouts] = [removals, lastLogout()];
  const wrapTtl = `${isShared ? SHARED_SECONDS : ONE_RELOAD_SECONDS}s`;
  const call = { method: "POST", path: "sys/wrapping/wrap", body: { token }, isQuiet: true } as const;
  const response = await send({ ...call, wrapTtl, token, at: home }).catch(() => undefined);
  if (!response) return;
  const ticket = { wrappingToken: textOf(objectOf(response.body.wrap_info).token), home, isShared, logouts };
  if (before !== removals) return void (await redeem(ticket));
  const old = storedTicket();
  window.sessionStorage.setItem(STORAGE_KEY, JSON.stringify(ticket));
  if (old) await redeem(old);
}

function storedTicket(): Ticket | undefined {
  return (parseJson(window.sessionStorage.getItem(STORAGE_KEY) ?? "null") as Ticket | null) ?? undefined;
}

/**
 * Uses the ticket up, so that its copy on disk is worthless. @returns the session, unless it was logged out
 */
export async function takeTicket(): Promise<CarriedSession | undefined> {
  const ticket = storedTicket();
  removals++;
  window.sessionStorage.removeItem(STORAGE_KEY);
  const token = ticket && (await redeem(ticket));
  return token && ticket.logouts === lastLogout() ? { ...ticket, token } : undefined;
}

export function recordLogout(): void {
  window.localStorage.setItem(LOGOUTS, String(Date.now()));
}

function lastLogout(): string {
  return window.localStorage.getItem(LOGOUTS) ?? "";
}

async function redeem({ wrappingToken, home }: Ticket): Promise<string | undefined> {
  const call = { method: "POST", path: "sys/wrapping/unwrap", isQuiet: true } as const;
  const response = await send({ ...call, token: wrappingToken, at: home }).catch(() => undefined);
  return response && textOf(response.data.token);
}
