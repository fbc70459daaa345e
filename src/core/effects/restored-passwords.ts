// After a restore or DR failover, external systems may have newer passwords than the data. The passwords of
// managed accounts are applied again. An engine's own login password is only reported if it is rejected.
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { bumpWorkGeneration, type FindMountOf } from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { namespaceIds } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { credentialPrefix, credentialRecord, writeCredential } from "./credential-entry.ts";
import type { EffectsOwner } from "./effects-owner.ts";
import { canceled, restored } from "./rotation.ts";

const PAGE = 100;

export interface RestoredPasswordsOptions extends Pick<CoreThread, "transactor" | "logger"> {
  effectsOwner: EffectsOwner;
  findMount: FindMountOf;
}

/** Does nothing without a restore or DR failover since the last call. For a leader. @throws VaultError */
export async function applyRestoredPasswords(options: RestoredPasswordsOptions): Promise<void> {
  const { effectsOwner, transactor, logger } = options;
  if (!effectsOwner.hasStalePasswords) return;
  const { result: namespaces } = await transactor.run(namespaceIds);
  for (const namespace of namespaces) {
    let after: string | undefined;
    do {
      const range = { namespace, after };
      const { result } = await transactor.run((transaction) => applySome(options, transaction, range));
      after = result;
    } while (after !== undefined);
  }
  await transactor.run((transaction) => effectsOwner.notePasswordsQueued(transaction));
  logger.info("reapplying passwords in external systems after a restore or DR failover");
}

async function applySome(
  { findMount }: RestoredPasswordsOptions,
  transaction: Transaction,
  { namespace, after }: { readonly namespace: string; readonly after: string | undefined },
): Promise<string | undefined> {
  const prefix = credentialPrefix(namespace);
  const keys = await transaction.keys(prefix, PAGE, after);
  for (const key of keys) {
    const [accessor = "", kind = "", ...rest] = key.slice(prefix.length).split("/");
    const declared = findMount(transaction, namespace, accessor)?.engine.credentials;
    const entry = transaction.read(credentialRecord, key);
    const given = declared?.find(({ name, isOwnLogin }) => name === kind && !isOwnLogin);
    const due = given && entry && restored(entry, given.isLeased === true, transaction.nowMs);
    if (due) writeCredential(transaction, { namespace, accessor, kind, name: rest.join("/") }, due);
  }
  bumpWorkGeneration(transaction);
  return keys.length === PAGE ? keys.at(-1) : undefined;
}

export interface RecoveredMount {
  readonly namespace: string;
  readonly accessor: string;
  readonly engine: Pick<AnyEngine, "credentials">;
}

/**
 * Yields steps, one transaction each, that copy a mount's credentials from a snapshot and queue their work.
 */
export async function* recoverCredentials(
  snapshot: Transaction,
  { namespace, accessor, engine }: RecoveredMount,
): AsyncGenerator<(live: Transaction) => void> {
  const prefix = `${credentialPrefix(namespace)}${accessor}/`;
  for await (const keys of snapshot.allKeys(prefix))
    yield (live) => {
      for (const key of keys) {
        const [kind = "", ...rest] = key.slice(prefix.length).split("/");
        const entry = snapshot.peek(credentialRecord, key);
        const declared = engine.credentials?.find(({ name }) => name === kind);
        const isApplied = declared && !declared.isOwnLogin && !declared.isLeased;
        // A pending value may be a former borrower's password, as during a check-out or soon after a restore.
        const due =
          entry && (isApplied ? restored(entry, false, live.nowMs) : declared?.isLeased && canceled(entry));
        writeCredential(live, { namespace, accessor, kind, name: rest.join("/") }, due || entry);
      }
    };
}
