// Ties imported leases to their tokens, so that no credential outlives the token that requested it.
import type { LeaseEntry } from "#core/leases/lease-entry.ts";
import { leaseOwnerOf } from "#core/leases/lease-issuer.ts";
import { changeLease, findLease } from "#core/leases/lease-records.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { isBatchId } from "#core/tokens/batch-token.ts";
import { decodeOldBatchToken, oldBatchKeysOf } from "#core/tokens/old-batch-tokens.ts";
import { TokenRecords } from "#core/tokens/token-records.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { timeMsOf } from "#sdk/vault-format/values.ts";
import { jsonOf, type StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";
import { TOKENS } from "./imported-tokens.ts";

interface Options extends ImportPart {
  readonly above: readonly ImportPart[];
  readonly nameOf: (id: Uint8Array) => string;
}

export class LeaseOwners {
  readonly #options: Options;
  readonly #records: TokenRecords;
  readonly #batchKeys: ReturnType<typeof oldBatchKeysOf>;
  /** Lease IDs by the name of a token that this cluster does not have. */
  readonly #orphans = new Map<string, string[]>();

  constructor(options: Options) {
    this.#options = options;
    this.#records = new TokenRecords(options);
    const nowMs = options.core.thread.clock.wallMs();
    this.#batchKeys = oldBatchKeysOf(options.vault.barrierKeys, { nowMs, longestSeconds: Infinity });
  }

  /** @param lease the old server's record */
  of(lease: StoredJson): Pick<LeaseEntry, "token" | "batchToken" | "notAfterMs"> {
    const { core, nameOf } = this.#options;
    const id: string = lease.client_token ?? "";
    if (id === "") return {};
    if (!isBatchId(id)) return { token: nameOf(utf8(id)) };
    const token = decodeOldBatchToken(this.#batchKeys, id, { nowMs: core.thread.clock.wallMs(), nameOf });
    // The old server has already capped the current expiry at the token's.
    if (!token) return { notAfterMs: timeMsOf(lease.expire_time) };
    return { ...leaseOwnerOf(token), notAfterMs: token.expiresAtMs };
  }

  /** Call for each imported lease, after the tokens are imported. */
  async note(id: string, { token }: LeaseEntry): Promise<void> {
    if (token === undefined) return;
    const { result } = await this.#options.core.run((transaction) =>
      this.#records.byName(transaction, token),
    );
    if (result && !result.revoking) return;
    const ids = this.#orphans.get(token) ?? [];
    ids.push(id);
    this.#orphans.set(token, ids);
  }

  /** A token that only the old server has was revoked in this cluster, or skipped. */
  async expireOrphans(): Promise<void> {
    const { core, report, nameOf, above } = this.#options;
    if (this.#orphans.size === 0) return;
    for await (const token of tokenIdsIn([this.#options, ...above]))
      for (const id of this.#orphans.get(nameOf(utf8(token))) ?? []) {
        await core.run((transaction) => expire(transaction, core.namespace, id));
        report.imported("leases", -1);
        report.skipped(
          `the lease ${id}`,
          "its token was revoked in this cluster or skipped, so Coffer revokes its credentials after the release",
        );
      }
  }
}

async function* tokenIdsIn(namespaces: readonly ImportPart[]): AsyncGenerator<string> {
  for (const { vault } of namespaces)
    for await (const [, stored] of vault.whole.entries(TOKENS)) yield jsonOf(stored).id ?? "";
}

function expire(transaction: Transaction, namespace: string, id: string): void {
  const entry = findLease(transaction, namespace, id);
  if (!entry) return;
  const expiresAtMs = Math.min(entry.expiresAtMs, transaction.nowMs);
  changeLease(transaction, { namespace, id, entry }, { ...entry, expiresAtMs, renewable: false });
}
