// The source of the password changes that a pause does not stop. After a restore or an interrupted rotation,
// the server may have another password than Coffer serves, and applications cannot log in until that ends.
import { type ExternalWork, parseWorkKey, queuePrefix } from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { namespaceIds } from "../state/namespace-record.ts";
import { isPaused } from "../state/pause-record.ts";
import type { Transaction } from "../state/transaction.ts";
import type { WorkSource } from "../state/work-source.ts";
import { credentialPrefix, credentialRecord, parsePlace, workOf } from "./credential-entry.ts";
import type { CredentialWork } from "./credential-work.ts";
import { EXTERNAL_PACE, type ExternalTask, taskOf } from "./external-work-queues.ts";
import { applyRestoredPasswords, type RestoredPasswordsOptions } from "./restored-passwords.ts";
import { attemptOf, type CredentialEntry, phaseOf } from "./rotation.ts";

interface UncertainPasswordsOptions
  extends RestoredPasswordsOptions,
    Pick<CoreThread, "logTimeMs" | "status" | "store"> {
  readonly worker: CredentialWork;
}

export function uncertainPasswords(options: UncertainPasswordsOptions): WorkSource<ExternalTask> {
  const { effectsOwner, transactor, worker, status, logTimeMs } = options;
  // A node that was started with the pause may have stopped during that very rotation.
  const isUncertain = (entry: CredentialEntry): boolean =>
    entry.isRestored === true ||
    (phaseOf(entry) !== "idle" && attemptOf(entry) !== "rejected" && status.get("pausedAtStart") === 0);
  const list = async (): Promise<ExternalWork[]> =>
    (await transactor.run((now) => Array.fromAsync(tasksWhere(now, isUncertain)))).result;
  return {
    ...EXTERNAL_PACE,
    // Each round reads all credentials.
    everyMs: 3000,
    name: "an unfinished password change",
    async queues({ isFirst }) {
      if (!isPaused(options) || effectsOwner.holdReason() !== undefined) return [];
      await applyRestoredPasswords(options);
      if (isFirst) for (const work of await list()) await worker.takeOver(work);
      const due = (await list()).filter(({ atMs }) => atMs <= logTimeMs());
      return Array.from(Map.groupBy(due, queuePrefix), ([id, all]) => ({
        id,
        name: parseWorkKey(id).connection,
        pages: () => [all.map(taskOf)],
      }));
    },
    perform: ([{ work }]) => worker.perform(work),
  };
}

async function* tasksWhere(
  transaction: Transaction,
  matches: (entry: CredentialEntry) => boolean,
): AsyncIterable<ExternalWork> {
  for (const namespace of await namespaceIds(transaction)) {
    const prefix = credentialPrefix(namespace);
    for await (const keys of transaction.allKeys(prefix))
      for (const key of keys) {
        const entry = transaction.peek(credentialRecord, key);
        const work =
          entry && matches(entry) && workOf(parsePlace(namespace, key.slice(prefix.length)), entry);
        if (work) yield parseWorkKey(work);
      }
  }
}
