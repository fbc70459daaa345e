// aws/config/lease: TTLs of IAM users.
import { describeDurationFault, formatDuration, parseDurationSeconds } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { LeaseTerms } from "#sdk/logical/effects/leased-secret.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AwsMount } from "../aws-mount.ts";

const leaseRecord = jsonRecord<LeaseTerms>("aws-lease", 1);
const LEASE_KEY = "config/lease";

const fields = {
  lease: text('Default lease TTL of IAM users, such as "30m".'),
  lease_max: text("Maximum lifetime."),
};

export const leasePath = definePath<AwsMount>()(fields, {
  pattern: "config/lease",
  takesBounds: true,
  summary: "Lease settings for the IAM users of all roles.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(LEASE_KEY),
  createsWithUpdate: true,
  operations: {
    read: reads(showLease, { summary: "Read the lease settings." }),
    update: writes(saveLease, { summary: "Set the lease settings." }),
  },
});

/** Defaults to the mount's TTLs. */
export function leaseTerms(cachedStorage: ReadStorageView): LeaseTerms {
  return cachedStorage.read(leaseRecord, LEASE_KEY) ?? { ttlSeconds: 0, maxTtlSeconds: 0 };
}

function showLease(_mount: AwsMount, { cachedStorage }: ReadCall<typeof fields>): Response | undefined {
  const terms = cachedStorage.read(leaseRecord, LEASE_KEY);
  if (!terms) return undefined;
  const shown = (seconds: number) => formatDuration(seconds * 1000);
  return { data: { lease: shown(terms.ttlSeconds), lease_max: shown(terms.maxTtlSeconds) } };
}

function saveLease(_mount: AwsMount, { cachedStorage, fields: sent }: WriteCall<typeof fields>): undefined {
  const [ttlSeconds, maxTtlSeconds] = (["lease", "lease_max"] as const).map((name) => {
    const given = sent[name] ?? "";
    if (given === "") throwInvalid(`'${name}' is a required parameter`);
    const seconds = parseDurationSeconds(given);
    return typeof seconds === "number"
      ? seconds
      : throwInvalid(`Invalid ${name}: it ${describeDurationFault(seconds)}`);
  }) as [number, number];
  cachedStorage.write(leaseRecord, LEASE_KEY, { ttlSeconds, maxTtlSeconds });
}
