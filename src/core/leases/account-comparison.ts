// Compares leases with the accounts in external systems, read-only and throttled. It lists the accounts where
// possible, and otherwise looks them up one at a time. A server that does not respond is not queried again.
import { randomBelow } from "#lib/crypto/random-text.ts";
import type { ExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { KeyArea } from "#storage/key-areas.ts";
import { entryPages } from "#storage/kv-store.ts";
import { knownAfterMs } from "../model/drop-account.ts";
import { type ExternalCallRunner, type FindMountOf, rejectionIn } from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { ComparedAccounts, Found } from "../state/compared-accounts.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { type MountEntry, pathFromRoot, storedAt } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { Transaction } from "../state/transaction.ts";
import { type LeasedAccount, leaseRecord } from "./lease-entry.ts";
import { findLease, type StoredLease } from "./lease-records.ts";

const LEASES = "lease/" satisfies `${KeyArea}/`;
const PAGE = 200;
/** Pauses between pages keep reading leases below 5% of the thread's time. */
const PAUSE_FACTOR = 20;
const AT_ONCE = 8;
/** Lookups on one server: ten per second, for at most five minutes. */
const BETWEEN_QUESTIONS_MS = 100;
const LOOKUP_MS = 300_000;
const MAX_QUESTIONS = 2000;
const MAX_NAMED = 10;

export interface AccountComparisonOptions
  extends Pick<CoreThread, "store" | "barrier" | "cache" | "logTimeMs" | "monotonicMs" | "pause"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
  /** All mounts whose engine creates accounts. */
  mountsWithAccounts(transaction: Transaction): Promise<readonly MountEntry[]>;
}

/** The accounts of one kind on one server. */
interface Server {
  readonly mount: OpenMount;
  readonly secret: ExternalSecret<unknown>;
  readonly connection: Pick<LeasedAccount, "connection" | "width">;
  /** Absent: the server does not list accounts. */
  names?: ReadonlySet<string> | undefined;
  leases: number;
  compared: number;
  /** Leases whose accounts are not in `names` and need a lookup. A random sample if there are too many. */
  readonly unlisted: StoredLease[];
  readonly lost: string[];
  readonly unleased: string[];
  problem?: string;
  listingRejection?: string;
  isMute?: true;
}

export class AccountComparison {
  readonly #options: AccountComparisonOptions;

  constructor(options: AccountComparisonOptions) {
    this.#options = options;
  }

  /** @returns the result for each server; `undefined`: aborted */
  async run(signal: AbortSignal): Promise<readonly ComparedAccounts[] | undefined> {
    // A restored copy must not contact the original cluster's external systems.
    if (this.#options.externalCalls.holdReason() !== undefined) return [];
    const servers = new Servers();
    await this.#findLists(servers);
    await servers.each(async (server) => {
      server.names = await this.#namesOn(server);
    });
    const unleased = new Set(servers.all.flatMap(({ names }) => [...(names ?? [])]));
    await this.#readLeases(servers, unleased, signal);
    await servers.each(async (server) => {
      await this.#lookUpUnlisted(server, signal);
      // Several connections may lead to one server. Only the first reports an account.
      const names = [...(server.names ?? [])].filter((name) => unleased.delete(name));
      if (names.length === 0 || signal.aborted) return;
      // Some accounts have since been revoked with their leases.
      const now = await this.#namesOn(server);
      server.unleased.push(...names.filter((name) => now?.has(name)));
    });
    return signal.aborted ? undefined : servers.all.map(reportOf);
  }

  #now(): Transaction {
    const { store, barrier, cache, logTimeMs } = this.#options;
    cache.refresh();
    return new Transaction({ store, barrier, nowMs: logTimeMs() });
  }

  async #findLists(servers: Servers): Promise<void> {
    const { findMount, mountsWithAccounts, cache } = this.#options;
    const transaction = this.#now();
    for (const entry of await mountsWithAccounts(transaction)) {
      const at = storedAt(entry);
      const mount = findMount(transaction, at.namespace, entry.accessor);
      const { cachedStorage } = viewsOfMount(transaction, at, cache);
      for (const secret of mount?.engine.secrets ?? []) {
        if (!mount || !secret.isExternal) continue;
        for (const connection of (await secret.listing?.connections(cachedStorage)) ?? [])
          servers.of(mount, secret.name, { connection });
      }
    }
  }

  /** The accounts that look like Coffer's. If the server rejects the listing, each lease is looked up. */
  async #namesOn(server: Server): Promise<ReadonlySet<string> | undefined> {
    const { mount, secret, connection } = server;
    const { externalCalls } = this.#options;
    try {
      const names = await externalCalls.run(mount, connection, async (externalCall) =>
        secret.listing?.names(mount.instance, connection.connection, externalCall),
      );
      return names && new Set(names);
    } catch (error) {
      if (error instanceof EgressError) server.problem = error.message;
      else server.listingRejection = rejectionIn(error);
      return undefined;
    }
  }

  /** @param unleased account names; those that have a lease are removed */
  async #readLeases(servers: Servers, unleased: Set<string>, signal: AbortSignal): Promise<void> {
    const { store, barrier, monotonicMs, pause, findMount } = this.#options;
    if (signal.aborted) return;
    let startedMs = monotonicMs();
    for await (const { entries, isLast } of entryPages(store, { prefix: LEASES, limit: PAGE })) {
      const transaction = this.#now();
      for (const [key, { value }] of entries) {
        const entry = leaseRecord.decode(barrier.decrypt(key, value));
        if (!entry.server) continue;
        unleased.delete(entry.server.account);
        const [namespace = "", ...id] = key.slice(LEASES.length).split("/");
        const mount = findMount(transaction, namespace, entry.mountAccessor);
        const server = mount && entry.state === "live" && servers.of(mount, entry.secret, entry.server);
        if (server) note(server, { namespace, id: id.join("/"), entry });
      }
      if (!isLast) await pause(PAUSE_FACTOR * (monotonicMs() - startedMs), signal);
      if (signal.aborted) return;
      startedMs = monotonicMs();
    }
  }

  async #lookUpUnlisted(server: Server, signal: AbortSignal): Promise<void> {
    const { externalCalls, monotonicMs, pause } = this.#options;
    const { mount, secret, connection, unlisted, lost } = server;
    const untilMs = monotonicMs() + LOOKUP_MS;
    for (const lease of unlisted) {
      if (server.problem !== undefined || signal.aborted || monotonicMs() > untilMs) return;
      try {
        const isThere = await externalCalls.run(mount, connection, (externalCall) =>
          secret.exists(mount.instance, lease.entry.internal, externalCall),
        );
        if (isThere === "unknown") server.isMute = true;
        if (isThere === "unknown") return;
        server.compared++;
        if (!isThere && this.#isStillLive(server, lease)) lost.push(lease.id);
      } catch (error) {
        server.problem = error instanceof EgressError ? error.message : rejectionIn(error);
      }
      await pause(BETWEEN_QUESTIONS_MS, signal);
    }
  }

  /** Whether the lease is unrevoked, and its account old enough to have reached all replicas. */
  #isStillLive({ mount, secret }: Server, { namespace, id }: StoredLease): boolean {
    const transaction = this.#now();
    const entry = findLease(transaction, namespace, id);
    if (entry?.state !== "live") return false;
    return transaction.nowMs - entry.issuedAtMs > knownAfterMs(mount, secret.name);
  }
}

class Servers {
  readonly #byKey = new Map<string, Server>();

  get all(): Server[] {
    return [...this.#byKey.values()];
  }

  of(mount: OpenMount, secretName: string, connection: Server["connection"]): Server | undefined {
    const secret = mount.engine.secrets?.find(({ name }) => name === secretName);
    if (!secret?.isExternal) return undefined;
    const key = `${mount.entry.accessor}/${secretName}/${connection.connection}`;
    return this.#byKey.getOrInsertComputed(key, () => {
      const { connection: name, width } = connection;
      const found = { leases: 0, compared: 0, unlisted: [], lost: [], unleased: [] };
      return { mount, secret, connection: { connection: name, width }, ...found };
    });
  }

  /** Runs concurrently, so that a server that hangs does not delay the others. */
  async each(work: (server: Server) => Promise<void>): Promise<void> {
    const waiting = this.all.values();
    const workOff = async (): Promise<void> => {
      for (const server of waiting) await work(server);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, workOff));
  }
}

function note(server: Server, lease: StoredLease): void {
  const { names, unlisted } = server;
  server.leases++;
  if (names?.has(lease.entry.server?.account ?? "")) server.compared++;
  else if (unlisted.length < MAX_QUESTIONS) unlisted.push(lease);
  else {
    const at = randomBelow(server.leases - server.compared);
    if (at < MAX_QUESTIONS) unlisted[at] = lease;
  }
}

function reportOf(server: Server): ComparedAccounts {
  const { mount, connection, leases, compared, lost, unleased, names, problem, listingRejection, isMute } =
    server;
  return {
    mount: pathFromRoot(mount.entry),
    connection: connection.connection,
    leases,
    compared,
    lost: someOf(lost),
    ...(names && { unleased: someOf(unleased) }),
    ...(problem !== undefined && { problem }),
    ...(listingRejection !== undefined && { listingRejection }),
    ...(isMute && { isMute }),
  };
}

function someOf(all: readonly string[]): Found {
  return { count: all.length, first: all.slice(0, MAX_NAMED) };
}
