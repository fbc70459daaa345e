// Checks beside the applications: a writer of KV values, short jobs, and the database's own view.
import { type Environment, TTL_SECONDS } from "./environment.ts";
import { type Check, MAX_OUTAGE_MS, Violation } from "./judge.ts";

/** How long an account may exist after its `VALID UNTIL`. An interrupted creation is undone after 40 s. */
export const MAX_DROP_DELAY_SECONDS = 60;
/** `VALID UNTIL` is a few seconds after the end of the lease. */
const MAX_VALID_SECONDS = TTL_SECONDS + 10;

export class KvWriter {
  readonly #acknowledged: { revision: number; atMs: number }[] = [];
  #revision = 0;

  check({ root }: Environment): Check {
    const run = async (): Promise<string> => {
      const revision = ++this.#revision;
      await root.post("secret/data/app", { data: { revision: String(revision) } });
      this.#acknowledged.push({ revision, atMs: performance.now() });
      return String(revision);
    };
    return { name: "KV writes", run, minDistinct: 3, intervalMs: 3000 };
  }

  requireRecent(seen: number): void {
    const due = this.#acknowledged.findLast(({ atMs }) => performance.now() - atMs > MAX_OUTAGE_MS);
    if (!(seen >= (due?.revision ?? 0)))
      throw new Violation(
        `it has revision ${seen}, ${MAX_OUTAGE_MS / 1000} s after ${due?.revision} was written`,
      );
  }
}

/** Jobs abandon their accounts, so that leases expire during every fault. */
export function jobAccounts({ root }: Environment, role: string): Check {
  const run = async (): Promise<string> =>
    String((await root.read(`database/creds/${role}`))?.data?.username);
  return { name: `new accounts of ${role}`, run, minDistinct: 10, intervalMs: 2000 };
}

export function rootPasswords({ database }: Environment): Check {
  const run = async (): Promise<string> =>
    JSON.stringify(await database.query("SELECT rolpassword FROM pg_authid WHERE rolname = 'job_manager'"));
  return { name: "root password", run, minDistinct: 2, intervalMs: 3000 };
}

export function accountExpiry({ database }: Environment): Check {
  const run = async (): Promise<string> => {
    const accounts = await database.query(
      "SELECT rolname, extract(epoch FROM rolvaliduntil - now())::int AS seconds FROM pg_roles WHERE rolname ^@ 'v-'",
    );
    for (const { rolname, seconds } of accounts) {
      const left = Number(seconds);
      if (left < -MAX_DROP_DELAY_SECONDS)
        throw new Violation(`${rolname} exists ${-left} s after it expired`);
      if (left > MAX_VALID_SECONDS)
        throw new Violation(`${rolname} is valid for ${left} s, beyond its lease`);
    }
    return accounts.map(({ rolname }) => rolname).join();
  };
  return { name: "account expiry", run, minDistinct: 10, intervalMs: 2000 };
}
