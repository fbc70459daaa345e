// sys/quotas/lease-count: limits on the number of tokens and leases.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { jobKey } from "../state/job-record.ts";
import { deleteCounters, leaseCount, prepareCounters } from "../state/lease-counts.ts";
import { type LeaseQuota, RECOUNT_JOB, readLeaseQuotas, writeLeaseQuotas } from "../state/lease-quotas.ts";
import type { Transaction } from "../state/transaction.ts";
import { type FindMount, readScope, SCOPE_FIELDS } from "./read-scope.ts";

const FIELDS = {
  ...SCOPE_FIELDS,
  max_leases: narrowing(integer("Maximum number of tokens and leases.")),
  type: text('"lease-count".'),
};
const COUNTING = "existing leases are still being counted, so the quota may admit too many for now";

export interface LeaseQuotaOptions {
  readonly findMount: FindMount;
  /** Waits for a while. @returns whether the job is done */
  finished(job: string): Promise<boolean>;
}

export function leaseQuotaPaths(options: LeaseQuotaOptions): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "quotas/lease-count",
      summary: "List lease count quotas.",
      operations: {
        list: systemReads(({ transaction }) => ({
          data: { keys: quotasOf(transaction).map(({ name }) => name) },
        })),
      },
    }),
    systemPath(FIELDS, {
      pattern: "quotas/lease-count/:name",
      takesBounds: true,
      summary: "Manage a lease count quota.",
      description: "A token or lease counts toward the most specific quota that covers it.",
      operations: {
        read: systemReads(show),
        update: systemWrites((call) => save(options, call), { freesSpace: true }),
        delete: systemWrites((call) => remove(options, call), { summary: "Delete a lease count quota." }),
      },
    }),
  ];
}

function quotasOf(transaction: Transaction): readonly LeaseQuota[] {
  return readLeaseQuotas(transaction)?.quotas ?? [];
}

function show({ fields, transaction }: SystemReadCall<typeof FIELDS>): Response | undefined {
  const quota = quotasOf(transaction).find(({ name }) => name === fields.name);
  if (!quota) return undefined;
  const { name, mount, below, role = "", inheritable, maxLeases } = quota;
  const counter = leaseCount(transaction, quota);
  return {
    data: {
      type: "lease-count",
      name,
      path: mount + below,
      role,
      inheritable,
      max_leases: maxLeases,
      counter,
    },
    ...(transaction.has(jobKey(RECOUNT_JOB)) && { warnings: [COUNTING] }),
  };
}

function save(options: LeaseQuotaOptions, call: SystemWriteCall<typeof FIELDS>): undefined {
  const { fields, transaction } = call;
  const { max_leases: maxLeases = 0 } = fields;
  if (maxLeases < 1) throwInvalid("max_leases: must be greater than 0");
  const all = quotasOf(transaction);
  const before = all.find(({ name }) => name === fields.name);
  const others = all.filter((one) => one !== before);
  const quota = {
    ...readScope(scopeFields(fields, before), others, (path) => options.findMount(path, transaction), true),
    id: before?.id ?? randomUuid(),
    maxLeases,
  };
  if (/(?:^|\/)\+(?:\/|$)|\*./.test(quota.below))
    throwInvalid("path: the only supported wildcard is a final *");
  const isSameScope = (["mount", "below", "role", "inheritable"] as const).every(
    (key) => before?.[key] === quota[key],
  );
  writeLeaseQuotas(transaction, [...others, quota], !isSameScope);
  prepareCounters(transaction, quota);
  awaitRecount(options, call);
}

/** An update without `path` keeps the omitted fields, so that the quota does not become global. */
function scopeFields(fields: FieldValues<typeof FIELDS>, before: LeaseQuota | undefined) {
  if (!before || fields.path !== undefined) return fields;
  const { role = before.role ?? "", inheritable = before.inheritable } = fields;
  return { ...fields, path: before.mount + before.below, role, inheritable };
}

function remove(options: LeaseQuotaOptions, call: SystemWriteCall<typeof FIELDS>): undefined {
  const { fields, transaction } = call;
  const all = quotasOf(transaction);
  const quota = all.find(({ name }) => name === fields.name);
  if (!quota) return;
  deleteCounters(transaction, quota);
  writeLeaseQuotas(
    transaction,
    all.filter((one) => one !== quota),
  );
  // Its leases now count toward less specific quotas.
  if (all.length > 1) awaitRecount(options, call);
}

function awaitRecount({ finished }: LeaseQuotaOptions, call: SystemWriteCall<typeof FIELDS>): void {
  call.afterCommit(async () => ((await finished(RECOUNT_JOB)) ? undefined : { warnings: [COUNTING] }));
}
