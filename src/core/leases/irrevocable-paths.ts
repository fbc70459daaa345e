// sys/leases, sys/leases/count and sys/leases/tidy: leases that cannot be revoked. sys/leases/release:
// releases the hold on changes to external systems after a restore.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { irrevocableKey } from "./lease-entry.ts";
import { findLease } from "./lease-records.ts";
import type { Leases } from "./leases.ts";

const SHOWN = 10_000;

const FIELDS = {
  type: text('Type of the leases: "irrevocable".'),
  limit: text(`Maximum number of leases, or "none". Default: ${SHOWN}.`),
  include_child_namespaces: boolean("Accepted for compatibility: only leases of this namespace are shown."),
};
type Call = SystemReadCall<typeof FIELDS>;

export interface HeldEffects {
  holdReason(): string | undefined;
  release(transaction: Transaction): void;
}

export function irrevocablePaths(leases: Leases): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "leases",
      access: "sudo",
      summary: "List the leases that cannot be revoked, with the reasons.",
      operations: { read: systemReads((call) => show(call, true)) },
    }),
    systemPath(FIELDS, {
      pattern: "leases/count",
      summary: "Count the leases that cannot be revoked, by mount.",
      operations: { read: systemReads((call) => show(call, false)) },
    }),
    systemPath({
      pattern: "leases/tidy",
      writeEffect: "destroys",
      summary: "Retry the revocation of leases that could not be revoked.",
      operations: { update: systemWrites((call) => tidy(leases, call), { freesSpace: true }) },
    }),
  ];
}

export function releasePath(held: HeldEffects): AnyPath<unknown> {
  return systemPath({
    pattern: "leases/release",
    access: "sudo",
    writeEffect: "destroys",
    summary: "Release the hold on external effects after a restore from another cluster or an import.",
    operations: {
      read: systemReads(() => {
        const reason = held.holdReason();
        return { data: { held: reason !== undefined, reason: reason ?? "" } };
      }),
      update: systemWrites(({ transaction }) => void held.release(transaction)),
    },
  });
}

async function show(
  { transaction, request, fields }: Call,
  isDetailed: boolean,
): Promise<Response | undefined> {
  if (fields.type?.toLowerCase() !== "irrevocable") return undefined;
  const most = limitOf(fields.limit);
  const leases: { lease_id: string; mount_id: string; error: string }[] = [];
  const counts: Record<string, number> = {};
  let count = 0;
  const prefix = irrevocableKey(request.namespace, "");
  const pause = timeSlices();
  for await (const page of transaction.allKeys(prefix)) {
    for (const key of page) {
      await pause();
      const id = key.slice(prefix.length);
      const entry = findLease(transaction, request.namespace, id);
      if (!entry) continue;
      count++;
      counts[entry.mountAccessor] = (counts[entry.mountAccessor] ?? 0) + 1;
      const lease = { lease_id: id, mount_id: entry.mountAccessor, error: entry.reason ?? "" };
      if (isDetailed && leases.length < most) leases.push(lease);
    }
  }
  const data = { lease_count: count, counts, ...(isDetailed && { leases }) };
  const isCut = isDetailed && leases.length < count;
  return isCut ? { data, warnings: [`only ${most} leases are shown: limit=none shows all`] } : { data };
}

function limitOf(limit: string | undefined): number {
  if (!limit) return SHOWN;
  if (limit.toLowerCase() === "none") return Number.POSITIVE_INFINITY;
  const most = Number(limit);
  return Number.isSafeInteger(most) && most > 0
    ? most
    : throwInvalid('limit must be "none" or a number greater than 0');
}

const STARTED =
  "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.";

async function tidy(leases: Leases, { transaction, request }: SystemWriteCall): Promise<Response> {
  await leases.retryAll(transaction, request.namespace);
  return { status: 202, warnings: [STARTED] };
}
