// A core with the engine of accounts at `app/`, and the paths of leases, mounts and namespaces.
import type { TestCore } from "#test/core-harness/test-core.ts";
import { AccountServer } from "./account-server.ts";
import { type AccountsSubject, accountsEngine } from "./accounts-engine.ts";
import { type LeasingCore, leasingCore } from "./leasing-core.ts";

export interface AccountsCore extends LeasingCore {
  server: AccountServer;
}

export async function accountsCore(subject: Partial<AccountsSubject> = {}): Promise<AccountsCore> {
  const server = new AccountServer();
  const config = { defaultTtlSeconds: 600, maxTtlSeconds: 3600 };
  const made = await leasingCore({
    engines: [accountsEngine({ connect: () => server, ...subject })],
    mounts: [{ path: "app/", type: "accounts", config }],
    policies: { default: { "app/*": ["read"], "auth/token/*": ["update"] } },
  });
  return { ...made, server };
}

/** All keys that a lease at `app/` leaves in indexes. */
export function leaseKeys({ store }: TestCore): string[] {
  const areas = ["lease/", "lease-index/", "expiry/", "outside/root/work/"];
  return areas.flatMap((area) => store.allKeys(area)).filter((key) => !key.includes("/token/"));
}
