// Sends a new password, and confirms it by logging in. A server also accepts statements that change another
// account, or nothing, so its response does not show that the password works.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { Secret } from "#lib/base/secret.ts";
import type { LoginCheck, LoginOutcome } from "#sdk/logical/effects/credential-kind.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { textOf } from "./credential-entry.ts";
import { type CredentialEntry, earlierPasswords, isFallback } from "./rotation.ts";

/** Pauses between logins, for replicas and caches. Few, since failed logins can lock an account. */
const PAUSES_MS = [250, 750, 2000, 4000, 8000];
/** Clients wait for the password of a managed account, so a login that hangs must not delay it for long. */
const MANAGED_LOGIN_MS = 5000;

const ONLY_OLD =
  "the server accepted the new password, but only the old one logs in: the change has reached another account or none, or has not replicated yet. Coffer keeps both passwords and will retry";

/** The server has accepted the change, but only an older password logs in. */
export class IneffectiveChange extends RejectedCallError {
  /** The change has reached the account, and a replica or pooler does not know of it yet. */
  readonly isLagging: boolean;

  constructor(isLagging: boolean, message = ONLY_OLD) {
    super("half done", message);
    this.isLagging = isLagging;
  }
}

/** The account has an earlier password again. An administrator may have set it, so nothing was sent. */
export class RestoredPassword extends IneffectiveChange {
  constructor() {
    super(false, "the account has an earlier password again, which Coffer does not overwrite");
  }
}

export interface PendingChange {
  readonly mount: OpenMount;
  readonly kind: string;
  readonly name: string;
  readonly entry: CredentialEntry;
  /** Whether to wait for the new password to replicate. */
  readonly waits: boolean;
  /** Calls `CredentialKind.apply`. */
  send(): Promise<unknown> | undefined;
}

export interface CompletedChange {
  /** The value, if the server has generated it. */
  readonly generated?: string | undefined;
  /** See `CredentialEntry.knownAt`. */
  readonly knownAt?: string | undefined;
}

type Services = Pick<CoreThread, "pause" | "logger">;

/** @throws whatever `send` throws; RejectedCallError "half done" if the new password is not confirmed */
export async function sendAndConfirm(
  services: Services,
  change: PendingChange,
  call: ExternalCall,
): Promise<CompletedChange> {
  const { mount, kind, name, send } = change;
  const declared = mount.engine.credentials?.find((one) => one.name === kind);
  const servers = declared?.login?.serversOf(name, call.cachedStorage);
  if (!declared?.login || (servers === undefined && !declared.isOwnLogin)) {
    const received = await send();
    return { generated: received instanceof Secret ? textOf(received) : undefined };
  }
  const isManaged = declared.isResettable?.(name, { ...call, wallMs: 0 }) === true;
  const { login, isOwnLogin = false } = declared;
  const older = olderPasswords(change.entry, isOwnLogin, servers);
  const logins = new Logins(services, change, { login, call, isManaged, older });
  const known = { knownAt: isOwnLogin ? undefined : servers };
  if (await logins.isInForce()) return known;
  if (isOwnLogin && change.entry.next === change.entry.current) await logins.requireNotRestored();
  const received = await send();
  await logins.confirm(typeof received === "string" ? (received as LoginOutcome) : undefined);
  return known;
}

/**
 * Users who may set a server's address must not receive a password that is valid elsewhere. Engines ensure
 * that for their own logins.
 */
function olderPasswords(entry: CredentialEntry, isOwnLogin: boolean, servers: string | undefined): string[] {
  const { current = "", next, knownAt } = entry;
  const ofOtherAccount = knownAt === servers ? [current] : [];
  return (isOwnLogin ? [current, ...earlierPasswords(entry)] : ofOtherAccount).filter(
    (one) => one !== "" && one !== next,
  );
}

interface Account {
  readonly login: LoginCheck<unknown>;
  readonly call: ExternalCall;
  /** Another account sets the password, so Coffer may be unable to log in, and does not depend on it. */
  readonly isManaged: boolean;
  readonly older: readonly string[];
}

class Logins {
  readonly #services: Services;
  readonly #change: PendingChange;
  readonly #account: Account;

  constructor(services: Services, change: PendingChange, account: Account) {
    this.#services = services;
    this.#change = change;
    this.#account = account;
  }

  /** Whether an earlier attempt has succeeded. A password history would reject the value now. */
  async isInForce(): Promise<boolean> {
    const { entry } = this.#change;
    const mayBeSet = isFallback(entry) || (entry.isDoubtful === true && !this.#account.isManaged);
    if (!mayBeSet || !isIn(await this.#logIn(entry.next ?? ""))) return false;
    // A server that checks no passwords accepts the new one too. In a fallback, it has rejected it before.
    const [older] = this.#account.older;
    return isFallback(entry) || (older !== undefined && (await this.#logIn(older)) === "rejected");
  }

  /** Call before a completed change is repeated. @throws RestoredPassword */
  async requireNotRestored(): Promise<void> {
    const { entry } = this.#change;
    const wasRestored = isFallback(entry);
    if (!wasRestored && isIn(await this.#logIn(entry.next ?? ""))) return;
    // This also resets the server's count of failed logins.
    if ((await this.#logInWithOlder()) !== undefined || wasRestored) throw new RestoredPassword();
  }

  /** @param first of a login that the engine has made. @throws RejectedCallError */
  async confirm(first: LoginOutcome | undefined): Promise<void> {
    const { pause, logger } = this.#services;
    const { kind, name, entry, waits } = this.#change;
    const { call, isManaged } = this.#account;
    for (let round = 0; ; round++) {
      const outcome = (round === 0 && first) || (await this.#logIn(entry.next ?? ""));
      if (isIn(outcome)) return;
      // This also resets the server's count of failed logins, but would only add to it without a rejection.
      const ofOlder = isManaged && outcome === "failed" ? undefined : await this.#logInWithOlder();
      // A pooler's own list of passwords may be filled from Coffer, and change only after the rotation.
      if (isManaged && ofOlder !== "accepted") {
        // Coffer's host may be unable to use the account at all.
        logger.info("a new password could not be confirmed by a login", { kind, name, outcome });
        return;
      }
      const pauseMs = waits ? PAUSES_MS[round] : undefined;
      if (pauseMs === undefined || pauseMs + MANAGED_LOGIN_MS > call.remainingMs())
        throw this.#unconfirmed(ofOlder);
      logger.debug("waiting for a new password to take effect", { kind, name, pauseMs });
      await pause(pauseMs, call.signal);
      call.signal.throwIfAborted();
    }
  }

  #unconfirmed(ofOlder: LoginOutcome | undefined): RejectedCallError {
    if (ofOlder === undefined) return new RejectedCallError("half done", NO_LOGIN);
    const { login, call } = this.#account;
    const isReached = login.reachesAccount?.(this.#change.name, call.cachedStorage) === true;
    return new IneffectiveChange(isReached && ofOlder === "relayed");
  }

  /** @returns undefined if none logs in */
  async #logInWithOlder(): Promise<LoginOutcome | undefined> {
    for (const password of this.#account.older) {
      const outcome = await this.#logIn(password);
      if (isIn(outcome)) return outcome;
    }
    return undefined;
  }

  /** Never throws, since an error such as "unreachable" would mean that the change was not sent. */
  async #logIn(password: string): Promise<LoginOutcome> {
    const { mount, name } = this.#change;
    const { login, call, isManaged } = this.#account;
    const attempt = (within: ExternalCall): Promise<LoginOutcome> =>
      login.logIn(mount.instance, name, Secret.ofText(password), within).catch(() => "failed" as const);
    if (!isManaged) return attempt(call);
    const ended = new AbortController();
    const signal = AbortSignal.any([call.signal, ended.signal]);
    const remainingMs = (): number => Math.min(call.remainingMs(), MANAGED_LOGIN_MS);
    const late = this.#services.pause(MANAGED_LOGIN_MS, signal).then(() => "failed" as const);
    try {
      return await Promise.race([attempt({ ...call, signal, remainingMs }), late]);
    } finally {
      ended.abort(PAUSE_ABORTED);
    }
  }
}

const NO_LOGIN =
  "the server accepted the new password, but no login has succeeded since. Coffer keeps both passwords and will retry";

export function isIn(outcome: LoginOutcome): boolean {
  return outcome === "accepted" || outcome === "relayed";
}
