// Re-proves the members after a snapshot restore. An archive has no members and brings another barrier key,
// so the leader must rewrite the hashes of the member records under that key. Every archive carries an
// encrypted ticket that permits this: a state with a valid ticket was restored, and its members are not
// proved yet. Tickets are numbered and the cluster remembers the highest number issued, so a ticket copied to
// the disk of a running cluster is not valid there.
import type { CoreThread } from "#core/state/core-thread.ts";
import { PeriodicLeaderTask } from "#core/state/leader-task.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { Transactor } from "#core/state/transactor.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { KvStore } from "#storage/kv-store.ts";
import { MEMBER_PREFIX, memberRecord, writeMember } from "./member.ts";

interface Ticket {
  readonly number: number;
}

export const TICKET_KEY = clusterKey("core", "restore-ticket");
export const ticketRecord = jsonRecord<Ticket>("restore-ticket", 1);

/** Left out of archives: otherwise the ticket of a restored state would not be valid. */
export const LAST_TICKET_KEY = clusterKey("core", "last-archive");
const lastTicketRecord = jsonRecord<Ticket>("last-archive", 1);

const PAGE_RECORDS = 1000;
/** Short, because standbys forward no requests to a leader whose record is not proved. */
const CHECK_INTERVAL_MS = 1000;

interface RestoreOwner {
  /** @param takenAtMs log time of the snapshot */
  noteRestore(transaction: Transaction, takenAtMs: number): void;
}

/**
 * Issues the ticket number for a new archive. A node may write the archive once its state has the number.
 * @throws VaultError while a restore is pending
 */
export function nextTicket(transaction: Transaction): number {
  // A new number would invalidate the restore's ticket, and so skip the members' proofs and a copy's hold.
  if (isRestorePending(transaction))
    throw new VaultError("not_executed", "not executed: a restore is in progress; try again");
  // At least the log time, so that numbers also grow after the restore of an old archive.
  const number = Math.max(lastNumber(transaction) + 1, transaction.nowMs);
  transaction.write(lastTicketRecord, LAST_TICKET_KEY, { number });
  return number;
}

/** Whether the state of this node includes the ticket. */
export function wasIssued(cache: StateCache, number: number): boolean {
  cache.refresh();
  return (cache.read(lastTicketRecord, LAST_TICKET_KEY).value?.number ?? 0) >= number;
}

/** Whether the state was restored, and its members are not proved yet. */
export function isRestorePending(transaction: Transaction): boolean {
  const ticket = transaction.read(ticketRecord, TICKET_KEY);
  return ticket !== undefined && ticket.number > lastNumber(transaction);
}

/** As `isRestorePending`, from cached records. */
export function isRestorePendingIn(cache: StateCache): boolean {
  const ticket = cache.read(ticketRecord, TICKET_KEY).value;
  return (
    ticket !== undefined && ticket.number > (cache.read(lastTicketRecord, LAST_TICKET_KEY).value?.number ?? 0)
  );
}

/**
 * Proves the members under the restored barrier key. Any leader does it as soon as it finds it undone, since
 * a restore may leave all nodes sealed.
 * @param owner records in the same commit whether the data is another cluster's
 * @throws VaultError
 */
export async function proveRestoredMembers(
  { transactor, store }: { readonly transactor: Transactor; readonly store: KvStore },
  owner: RestoreOwner,
): Promise<void> {
  await transactor.run(async (transaction) => {
    if (!isRestorePending(transaction)) return;
    await proveMembers(transaction, store);
    owner.noteRestore(transaction, transaction.read(ticketRecord, TICKET_KEY)?.number ?? 0);
    redeemTicket(transaction);
  });
}

/** Polls, because a restore can become pending without a leader change, as after a quick auto-unseal. */
export function restoreCompletionTask(
  thread: Pick<CoreThread, "transactor" | "cache" | "logger" | "pause"> & { readonly store: KvStore },
  owner: RestoreOwner,
): PeriodicLeaderTask {
  const { cache, logger, pause } = thread;
  const work = async (): Promise<void> => {
    cache.refresh();
    if (isRestorePendingIn(cache)) await proveRestoredMembers(thread, owner);
  };
  return new PeriodicLeaderTask({
    name: "authenticating restored member records",
    everyMs: CHECK_INTERVAL_MS,
    work,
    logger,
    pause,
  });
}

/** Skips removed members, which accumulate and need no proof. */
async function proveMembers(transaction: Transaction, store: KvStore): Promise<void> {
  for (let after: string | undefined; ;) {
    const records = await store.entries({ prefix: MEMBER_PREFIX, after, limit: PAGE_RECORDS });
    for (const [key, { value, version }] of records) {
      const member = memberRecord.decode(value);
      if (member.removedAtMs !== undefined) continue;
      // The member may have been removed while the page was read.
      transaction.require(key, version);
      writeMember(transaction, member);
    }
    after = records.at(-1)?.[0];
    if (records.length < PAGE_RECORDS) return;
  }
}

/** Invalidates all tickets issued so far. */
function redeemTicket(transaction: Transaction): void {
  const { number } = transaction.read(ticketRecord, TICKET_KEY) ?? { number: 0 };
  transaction.write(lastTicketRecord, LAST_TICKET_KEY, { number: Math.max(number, transaction.nowMs) });
  transaction.delete(TICKET_KEY);
}

function lastNumber(transaction: Transaction): number {
  return transaction.read(lastTicketRecord, LAST_TICKET_KEY)?.number ?? 0;
}
