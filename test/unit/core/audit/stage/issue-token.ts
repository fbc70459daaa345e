import type { TokenEntry } from "#core/state/token-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { TokenRecords } from "#core/tokens/token-records.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { aSubject } from "./a-subject.ts";

/** @returns the id of a new token */
export async function issueToken(core: TestCore, policies: readonly string[]): Promise<string> {
  const id = `hvs.${randomBase62(24)}`;
  const { idHasher, barrier } = core.thread;
  const transaction = new Transaction({ store: core.store, barrier, nowMs: core.clock.logTimeMs() });
  const like = aSubject().token as TokenEntry;
  const name = idHasher.nameOf(utf8(id));
  new TokenRecords(idHasher).add(transaction, { ...like, name, accessor: randomBase62(24), policies });
  await core.node.turns.during(core.consensus.propose(transaction.proposal(core.node.nextId())));
  core.thread.cache.refresh();
  return id;
}
