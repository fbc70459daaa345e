// A removed DR secondary can still fail over and demote the primary, since it may have been removed during a
// partition. Retiring it ends that: members no longer accept a failover from its nodes.
import type { Transaction } from "#core/state/transaction.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { MEMBER_PREFIX, type Member, memberRecord, writeMember } from "./member.ts";

interface Cluster {
  readonly store: Pick<KvReader, "get">;
  readonly members: readonly Member[];
}

/** @returns the names of the site's former nodes @throws VaultError invalid_request */
export async function retireSite(
  transaction: Transaction,
  { store, members }: Cluster,
  site: string,
): Promise<string[]> {
  const present = members.filter((member) => member.site === site).map(({ nodeId }) => nodeId);
  if (present.length > 0)
    throwInvalid(
      `the site still has members: first remove ${present.join(", ")} with operator raft remove-peer`,
    );
  const names = new Set<string>();
  for await (const keys of transaction.allKeys(MEMBER_PREFIX)) {
    const records = keys
      .flatMap((key) => store.get(key) ?? [])
      .map(({ value }) => memberRecord.decode(value));
    for (const record of records) {
      if (record.site !== site || members.some(({ incarnation }) => incarnation === record.incarnation))
        continue;
      names.add(record.nodeId);
      const { removedAtMs = transaction.nowMs, retiredPins = record.pins } = record;
      writeMember(transaction, { ...record, removedAtMs, retiredPins, pins: [] });
    }
  }
  if (names.size === 0) throwInvalid("site: no former member belongs to this site");
  return [...names].sort();
}
