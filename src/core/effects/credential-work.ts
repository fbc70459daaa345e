// Rotates passwords that are due, and completes changes that a request or a former leader left unfinished. An
// unfinished change keeps its new value, since that may already be active, unless the value is stuck.
import { backoffMs } from "#lib/base/backoff.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import {
  ABANDONED_AFTER_MS,
  type ExternalCallRunner,
  type ExternalWork,
  type ExternalWorker,
  type FindMountOf,
  LATE_MS,
  rejectionIn,
} from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  type CompletedChange,
  IneffectiveChange,
  RestoredPassword,
  sendAndConfirm,
} from "./confirmed-change.ts";
import {
  credentialKey,
  credentialPrefix,
  credentialRecord,
  isAboutToRotate,
  isStillPending,
  shownCredential,
  textOf,
  writeCredential,
} from "./credential-entry.ts";
import { wasSent } from "./external-call-failure.ts";
import { MountCredentials } from "./mount-credentials.ts";
import {
  attempted,
  attemptOf,
  type CredentialEntry,
  FIRST_RETRY_MS,
  fellBack,
  isFallback,
  mayArriveLate,
  phaseOf,
  rejected,
  resent,
  responded,
  superseded,
  UNCERTAIN_MS,
} from "./rotation.ts";

const MAX_RETRY_MS = 3_600_000;
/** Tolerates a wall clock that was set back a little. */
const EARLY_MS = 1000;

export interface CredentialWorkOptions extends Pick<CoreThread, "transactor" | "logger" | "pause"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
  wallMs(): number;
}

interface Change {
  mount: OpenMount;
  entry: CredentialEntry;
  next: string;
  /** An earlier statement for this account may still reach the server. */
  mayBeLate: boolean;
}

export class CredentialWork implements ExternalWorker {
  readonly kind = "credential";
  readonly #options: CredentialWorkOptions;

  constructor(options: CredentialWorkOptions) {
    this.#options = options;
  }

  async perform(work: ExternalWork): Promise<void> {
    const change = await this.#begin(work);
    if (!change) return;
    const { mount, entry, next, mayBeLate } = change;
    const [kind, name] = placeOf(work);
    let completed: CompletedChange | undefined;
    try {
      const declared = mount.engine.credentials?.find((one) => one.name === kind);
      const apply = async (call: ExternalCall) => {
        if (!isStillPending(call, kind, name, next)) return undefined;
        const send = () => declared?.apply(mount.instance, name, shownCredential(entry), call);
        const waits = !isFallback(entry);
        return sendAndConfirm(this.#options, { mount, kind, name, entry, waits, send }, call);
      };
      completed = await this.#options.externalCalls.run(mount, entry, apply, { purpose: "change" });
    } catch (error) {
      // A lost response locks clients out, as a lost leader does.
      if (error instanceof EgressError && (wasSent(error) || mayBeLate))
        await this.#with(work, (credentials) => credentials.hurry(kind, name, mayBeLate ? UNCERTAIN_MS : 0));
      await this.#rejected(work, error, mayBeLate);
      return;
    }
    await this.#with(work, (credentials) => credentials.settle(kind, name, next, completed));
  }

  async takeOver(work: ExternalWork): Promise<void> {
    const [kind, name] = placeOf(work);
    await this.#with(work, (credentials) => credentials.hurry(kind, name));
  }

  async #begin(work: ExternalWork): Promise<Change | undefined> {
    const [kind, name] = placeOf(work);
    return this.#with(work, async (credentials, { mount, transaction }) => {
      const stored = credentials.entry(kind, name);
      if (!stored || stored.dueAtMs !== work.atMs) return undefined;
      // A password history rejects a repetition forever, which must not prevent rotations.
      const isStuck = phaseOf(stored) === "reapplying" && attemptOf(stored) === "rejected";
      const entry =
        isStuck && isRotationDue(credentials, work, stored) ? superseded(stored, credentials) : stored;
      // No client could read the new password. Revocations try `next` too, so an unfinished change can wait.
      // A leased password still changes, because its borrower knows it.
      if (isBeingRemoved(transaction, mount) && !credentials.kindOf(kind)?.isLeased) {
        credentials.write(kind, name, { ...entry, dueAtMs: transaction.nowMs + MAX_RETRY_MS });
        return undefined;
      }
      const started =
        phaseOf(entry) === "idle"
          ? await this.#next(credentials, work, entry)
          : await this.#retry(credentials, work, entry);
      if (started?.next === undefined) return undefined;
      // Only this write stores the new password: the new primary can repeat the later ones.
      if (started.next !== entry.next)
        transaction.note?.attributeRotation(
          mount.entry,
          credentials.kindOf(kind)?.describedAt?.(name)[0] ?? "",
        );
      const running = attempted(started, transaction.nowMs);
      credentials.write(kind, name, running);
      const mayBeLate = mayArriveLate(entry);
      return { mount, entry: running, next: started.next, mayBeLate };
    });
  }

  /** The new password for a rotation. */
  async #next(
    credentials: MountCredentials,
    work: ExternalWork,
    entry: CredentialEntry,
  ): Promise<CredentialEntry | undefined> {
    const [kind, name] = placeOf(work);
    const { views } = credentials;
    const { makeNext } = credentials.kindOf(kind) ?? {};
    if (!makeNext || !isRotationDue(credentials, work, entry)) {
      credentials.reschedule(kind, name);
      return undefined;
    }
    if ((entry.quietUntilMs ?? 0) > credentials.nowMs) {
      credentials.write(kind, name, { ...entry, dueAtMs: entry.quietUntilMs ?? 0 });
      return undefined;
    }
    try {
      return { ...entry, next: textOf(await makeNext(credentials.instance, name, views)) };
    } catch (error) {
      // For example, the password policy was deleted.
      this.#postpone(credentials, work, entry, { reason: rejectionIn(error) });
      return undefined;
    }
  }

  /** The next attempt at an unfinished change. */
  async #retry(
    credentials: MountCredentials,
    work: ExternalWork,
    entry: CredentialEntry,
  ): Promise<CredentialEntry | undefined> {
    const [kind, name] = placeOf(work);
    const { makeNext } = credentials.kindOf(kind) ?? {};
    const again = resent(entry, credentials.nowMs);
    // Clients use the value of a repetition, so only a rotation that is due replaces it.
    if (!makeNext || entry.next === entry.current || !credentials.isStuck(kind, name, entry)) return again;
    try {
      const next = textOf(await makeNext(credentials.instance, name, credentials.views));
      // The replaced value may still reach the server.
      return { ...again, next, repeatAtMs: credentials.nowMs + ABANDONED_AFTER_MS + LATE_MS };
    } catch {
      // Without a new value, as when the password policy was deleted, the old one may still succeed.
      return again;
    }
  }

  async #rejected(work: ExternalWork, error: unknown, mayBeLate: boolean): Promise<void> {
    const reason = rejectionIn(error);
    const [kind, name] = placeOf(work);
    await this.#with(work, (credentials) => {
      const entry = credentials.entry(kind, name);
      if (entry?.next === undefined) return;
      const { nowMs } = credentials;
      const marked =
        error instanceof IneffectiveChange ? fellBack(entry, nowMs, this.#options.wallMs()) : entry;
      this.#postpone(credentials, work, responded(marked, mayBeLate, nowMs), {
        reason,
        isLeft: error instanceof RestoredPassword,
      });
    });
  }

  #postpone(
    credentials: MountCredentials,
    work: ExternalWork,
    entry: CredentialEntry,
    { reason, isLeft }: { reason: string; isLeft?: boolean },
  ): void {
    const [kind, name] = placeOf(work);
    const rejections = (entry.refusals ?? 0) + 1;
    const delayMs = backoffMs(rejections, { firstMs: FIRST_RETRY_MS, maxMs: MAX_RETRY_MS });
    const { nextChangeWallMs = Number.POSITIVE_INFINITY } = entry;
    // The next rotation replaces a rejected repetition, and must not wait for its backoff.
    const rotationMs = Math.max(nextChangeWallMs - this.#options.wallMs(), FIRST_RETRY_MS);
    const retryMs = phaseOf(entry) === "reapplying" ? Math.min(delayMs, rotationMs) : delayMs;
    const fields = { kind, name, refusals: rejections, reason };
    const message = isLeft
      ? "a mount still logs in with a previous password"
      : "could not change a password; will retry";
    this.#options.logger.warn(message, fields);
    credentials.write(kind, name, rejected(entry, credentials.nowMs + retryMs));
  }

  /** `undefined` when the mount is gone. */
  async #with<T>(
    { namespace, accessor }: ExternalWork,
    run: (
      credentials: MountCredentials,
      of: { mount: OpenMount; transaction: Transaction },
    ) => T | Promise<T>,
  ): Promise<T | undefined> {
    const { transactor, findMount, wallMs } = this.#options;
    const { result } = await transactor.run((transaction) => {
      const mount = findMount(transaction, namespace, accessor);
      if (!mount) return undefined;
      const credentials = new MountCredentials({ transaction, namespace, mount, wallMs: wallMs() });
      return run(credentials, { mount, transaction });
    });
    return result;
  }
}

function isRotationDue(credentials: MountCredentials, work: ExternalWork, entry: CredentialEntry): boolean {
  const [kind, name] = placeOf(work);
  const { views } = credentials;
  const { makeNext, nextChange } = credentials.kindOf(kind) ?? {};
  const { changedAtWallMs } = entry;
  const { current } = shownCredential(entry);
  const dueMs = makeNext && nextChange?.(credentials.instance, name, { ...views, changedAtWallMs, current });
  return dueMs !== undefined && dueMs <= views.wallMs + EARLY_MS;
}

/** Whether a leased password is about to be rotated, after a revocation or a restore. */
export async function isRotatingLeased(
  transaction: Transaction,
  { namespace = ROOT_NAMESPACE, accessor }: MountEntry,
  kinds: AnyEngine["credentials"] = [],
): Promise<boolean> {
  for (const { name } of kinds.filter(({ isLeased }) => isLeased))
    for await (const keys of transaction.allKeys(`${credentialPrefix(namespace)}${accessor}/${name}/`))
      for (const key of keys) {
        const entry = transaction.peek(credentialRecord, key);
        if (entry && isAboutToRotate(entry, transaction)) return true;
      }
  return false;
}

/** Makes a rejected password change due now. @returns whether it was waiting for its next attempt */
export function retryCredential(transaction: Transaction, work: ExternalWork): boolean {
  const [kind, name] = placeOf(work);
  const place = { namespace: work.namespace, accessor: work.accessor, kind, name };
  const entry = transaction.read(credentialRecord, credentialKey(place));
  if (!entry?.refusals || (entry.dueAtMs ?? 0) <= transaction.nowMs) return false;
  writeCredential(transaction, place, { ...entry, dueAtMs: transaction.nowMs });
  return true;
}

function isBeingRemoved(transaction: Transaction, { entry }: OpenMount): boolean {
  if (entry.isClosing) return true;
  // A deleted namespace disables its mounts in batches.
  const { namespacePath = "" } = entry;
  return (
    namespacePath !== "" && transaction.read(namespaceRecord, namespaceKey(namespacePath))?.isClosing === true
  );
}

function placeOf({ id }: ExternalWork): [kind: string, name: string] {
  const slash = id.indexOf("/");
  return [id.slice(0, slash), id.slice(slash + 1)];
}
