// Runs one row on all servers in turn, so that a change in the machine's speed affects them alike.
import { until } from "#test/until.ts";
import { median } from "../report/report.ts";
import { type Operation, type Row, Unavailable } from "./row.ts";
import type { Session } from "./session.ts";

interface Plan {
  readonly seed: string;
  readonly ms: number;
  readonly minRounds: number;
}

/** Some operations leave records behind, which would make later rows depend on the machine's speed. */
const MAX_ROUNDS = 150;

/** @returns each server's median in milliseconds, or `undefined` if the row is unavailable there */
export async function takeTurns(
  sessions: readonly Session[],
  row: Row,
  { seed, ms, minRounds }: Plan,
): Promise<(number | undefined)[]> {
  const operations: (Operation | undefined)[] = [];
  for (const session of sessions) operations.push(await prepare(session, row, seed));
  const turns = sessions.map((session, at) => ({
    session,
    operation: operations[at],
    tookMs: [] as number[],
  }));
  const endMs = performance.now() + ms;
  for (let round = 0; round < minRounds || (round < MAX_ROUNDS && performance.now() < endMs); round++) {
    // A server's background work delays the next one, so the order alternates.
    const order = round % 2 === 0 ? turns : [...turns.slice(0, 1), ...turns.slice(1).reverse()];
    for (const { session, operation, tookMs } of order) {
      if (!operation) continue;
      session.reseed(`${seed} ${round}`);
      const beforeMs = session.waitedMs;
      await operation();
      tookMs.push(session.waitedMs - beforeMs);
    }
  }
  return turns.map(({ operation, tookMs }) => operation && median(tookMs.slice(tookMs.length / 3)));
}

async function prepare(session: Session, row: Row, seed: string): Promise<Operation | undefined> {
  session.reseed(seed);
  try {
    const operation = await row(session);
    // OpenBao's standbys may not have the prepared data yet.
    await until("the first operation succeeds", () => operation().then(() => true), 5000);
    return operation;
  } catch (error) {
    if (!(error instanceof Unavailable)) throw error;
    console.error(`  skipped: ${error.message}`);
    return undefined;
  }
}
