// sys/internal/counters: numbers of stored tokens and entities, counted for each request. sys/experiments:
// always empty.
import { VaultError } from "#lib/base/vault-error.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { storageKey } from "#storage/key-areas.ts";
import { systemPath, systemReads } from "../model/system-path.ts";
import { namespaceIds } from "../state/namespace-record.ts";
import { tokenKey } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

export function counterPaths(): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "internal/counters/requests",
      summary: "Removed, as in Vault.",
      operations: {
        read: systemReads(() => {
          throw new VaultError("not_found", "The functionality has been removed on this path");
        }),
      },
    }),
    systemPath({
      pattern: "internal/counters/tokens",
      summary: "Number of service tokens.",
      operations: {
        read: systemReads(async ({ transaction }) => {
          const total = await countKeys(transaction, tokenKey(""));
          return { data: { counters: { service_tokens: { total } } } };
        }),
      },
    }),
    systemPath({
      pattern: "internal/counters/entities",
      summary: "Number of entities.",
      operations: {
        read: systemReads(async ({ transaction }) => {
          let total = 0;
          for (const namespace of await namespaceIds(transaction))
            total += await countKeys(transaction, storageKey("identity", namespace, "entity/"));
          return { data: { counters: { entities: { total } } } };
        }),
      },
    }),
    systemPath({
      pattern: "experiments",
      summary: "List experimental features. Always empty.",
      operations: { read: systemReads(() => ({ data: { enabled: [], available: [] } })) },
    }),
  ];
}

async function countKeys(transaction: Transaction, prefix: string): Promise<number> {
  let total = 0;
  for await (const page of transaction.allKeys(prefix)) total += page.length;
  return total;
}
