// Counts lost leaders in the cluster's data, because their witnesses may have been killed since.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { UNSTABLE } from "#core/verification/conditions/cluster-rules.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

const KEY = clusterKey("core", "leader-losses");
/** The log times of the latest ones. */
const record = jsonRecord<readonly number[]>("leader-losses", 1);

export function leaderLossAges(transaction: Transaction): number[] {
  return (transaction.peek(record, KEY) ?? []).map((atMs) => transaction.nowMs - atMs);
}

/** @returns a function to call regularly, which writes once in a term that follows a loss */
export function lossRecorder({ status, transactor }: Pick<CoreResources, "status" | "transactor">) {
  let recordedTerm = 0;
  return async (): Promise<void> => {
    const term = status.openLeaderTerm;
    if (!term || term === recordedTerm || term !== status.get("termAfterLoss")) return;
    recordedTerm = term;
    await transactor.run((transaction) => {
      const losses = [...(transaction.read(record, KEY) ?? []), transaction.nowMs];
      transaction.write(record, KEY, losses.slice(-UNSTABLE.losses));
    });
  };
}
