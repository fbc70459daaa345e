// sys/internal/counters/activity: the number of distinct clients, in Vault's format.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { activityKey, monthBefore, monthOf } from "./client-activity.ts";

const FIELDS = {
  start_time: text(
    "Start of the period: a time such as 2026-12-01T00:00:00Z, or seconds since 1970. Default: eleven months ago.",
  ),
  end_time: text("End of the period, in the same format. Default: now."),
};
const MONTHS = 12;
const PAGE = 1000;

export function activityPaths(): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "internal/counters/activity",
      summary: "Number of distinct clients, by month.",
      operations: { read: systemReads((call) => readMonths(call)) },
    }),
    systemPath({
      pattern: "internal/counters/activity/monthly",
      summary: "Number of distinct clients in the current month.",
      operations: {
        read: systemReads(async ({ transaction }) => {
          const { total, months } = await countMonths(transaction, [monthOf(transaction.nowMs)]);
          if (total.isNone) return { status: 204 };
          return { data: { ...total.described, by_namespace: inRoot(total), months } };
        }),
      },
    }),
  ];
}

async function readMonths({ transaction, fields }: SystemReadCall<typeof FIELDS>): Promise<Response> {
  const { nowMs } = transaction;
  const endMs = Math.min(nowMs, timeOf("end_time", fields.end_time) ?? nowMs);
  const startMs =
    timeOf("start_time", fields.start_time) ?? Date.parse(`${monthBefore(endMs, MONTHS - 1)}-01T00:00:00Z`);
  if (startMs > endMs) throwInvalid("start_time is later than end_time");
  const requested: string[] = [];
  for (let back = 0; monthBefore(endMs, back) >= monthOf(startMs) && back < 4 * MONTHS; back++)
    requested.unshift(monthBefore(endMs, back));
  const { total, months } = await countMonths(transaction, requested);
  // As in Vault, if nothing was counted.
  if (total.isNone) return { status: 204 };
  return {
    data: {
      start_time: formatRfc3339(startMs),
      end_time: formatRfc3339(endMs),
      by_namespace: inRoot(total),
      months,
      total: total.described,
    },
  };
}

function timeOf(name: string, given: string | undefined): number | undefined {
  if (!given) return undefined;
  const ms = /^\d+$/.test(given) ? Number(given) * 1000 : parseRfc3339(given);
  return ms ?? throwInvalid(`${name}: expected a time such as 2026-12-01T00:00:00Z, or seconds since 1970`);
}

class Tally {
  #entities = 0;
  #tokens = 0;

  add(client: string): void {
    if (client.startsWith("entity-")) this.#entities++;
    else this.#tokens++;
  }

  get isNone(): boolean {
    return this.#entities + this.#tokens === 0;
  }

  /** Includes the deprecated names of these numbers. */
  get described(): JsonObject {
    return {
      distinct_entities: this.#entities,
      entity_clients: this.#entities,
      non_entity_tokens: this.#tokens,
      non_entity_clients: this.#tokens,
      clients: this.#entities + this.#tokens,
    };
  }
}

function inRoot(counts: Tally): JsonObject[] {
  return [{ namespace_id: "root", namespace_path: "", counts: counts.described, mounts: [] }];
}

/** Clients of a month in order, page by page. */
async function* clientsOf(transaction: Transaction, month: string): AsyncGenerator<string, undefined> {
  const prefix = activityKey(month);
  for (let after: string | undefined, size = PAGE; size === PAGE;) {
    const page = await transaction.keys(prefix, PAGE, after);
    for (const key of page) yield key.slice(prefix.length);
    size = page.length;
    after = page.at(-1);
  }
  return undefined;
}

/** Merges the sorted clients of all months: each counts once, and they are not all kept in memory. */
async function countMonths(transaction: Transaction, requested: readonly string[]) {
  const total = new Tally();
  const counted = await Promise.all(
    requested.map(async (month) => {
      const clients = clientsOf(transaction, month);
      return { month, clients, next: (await clients.next()).value, all: new Tally(), added: new Tally() };
    }),
  );
  for (;;) {
    const waiting = counted.flatMap(({ next }) => next ?? []).sort();
    const [client] = waiting;
    if (client === undefined) break;
    total.add(client);
    let isFirst = true;
    for (const one of counted) {
      if (one.next !== client) continue;
      one.all.add(client);
      if (isFirst) one.added.add(client);
      isFirst = false;
      one.next = (await one.clients.next()).value;
    }
  }
  return { total, months: counted.map(describeMonth) };
}

function describeMonth({ month, all, added }: { month: string; all: Tally; added: Tally }): JsonObject {
  const timestamp = `${month}-01T00:00:00Z`;
  if (all.isNone) return { timestamp, counts: null, namespaces: null, new_clients: null };
  return {
    timestamp,
    counts: all.described,
    namespaces: inRoot(all),
    new_clients: { counts: added.described, namespaces: inRoot(added) },
  };
}
