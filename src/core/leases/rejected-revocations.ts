// Retries revocations that an external system rejected, after an operator has changed the connection.
import type { Logger } from "#lib/base/logger.ts";
import {
  bumpWorkGeneration,
  type ExternalWork,
  type ExternalWorker,
  queuePrefix,
  workKey,
} from "../model/external-work.ts";
import type { Committed } from "../state/proposer.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Transactor } from "../state/transactor.ts";
import { changeLease, findLease } from "./lease-records.ts";

const PAGE = 100;

export class RejectedRevocations implements ExternalWorker {
  readonly kind = "retry";
  readonly #options: { transactor: Transactor; logger: Logger };

  constructor(options: { transactor: Transactor; logger: Logger }) {
    this.#options = options;
  }

  /** Goes through the server's queue once. After a crash the next leader starts again. */
  async perform(work: ExternalWork): Promise<void> {
    const { transactor, logger } = this.#options;
    let moved = 0;
    let after: string | undefined = workKey(work);
    while (after !== undefined) {
      const from: string = after;
      const page: Committed<Moved> = await transactor.run((transaction) => moveSome(transaction, work, from));
      moved += page.result.moved;
      after = page.result.after;
    }
    await transactor.run((transaction) => transaction.delete(workKey(work)));
    if (moved > 0) {
      const { connection } = work;
      logger.info("retrying revocations that an external system rejected", { connection, leases: moved });
    }
  }

  async abandon(): Promise<void> {}
}

interface Moved {
  moved: number;
  after: string | undefined;
}

async function moveSome(
  transaction: Transaction,
  { namespace, accessor, connection }: ExternalWork,
  after: string,
): Promise<Moved> {
  const queue = queuePrefix({ namespace, accessor, connection });
  const keys = await transaction.keys(queue, PAGE, after);
  const { nowMs } = transaction;
  let moved = 0;
  for (const key of keys) {
    const [, kind, ...id] = key.slice(queue.length).split("/");
    const entry = kind === "lease" ? findLease(transaction, namespace, id.join("/")) : undefined;
    if (!entry?.refusals || (entry.dueAtMs ?? 0) <= nowMs) continue;
    changeLease(transaction, { namespace, id: id.join("/"), entry }, { ...entry, dueAtMs: nowMs });
    moved++;
  }
  if (moved > 0) bumpWorkGeneration(transaction);
  return { moved, after: keys.length === PAGE ? keys.at(-1) : undefined };
}
