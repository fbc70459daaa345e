// The config/lease path of engines whose roles have no TTLs.
import type { LeaseTerms } from "#sdk/logical/effects/leased-secret.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { seconds } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

const leaseRecord = jsonRecord<LeaseTerms>("lease-terms", 1);
const KEY = "config/lease";

const fields = {
  ttl: seconds("Default lease TTL. Default: the mount's."),
  max_ttl: narrowing(seconds("Maximum lease TTL. Default: the mount's.")),
};

export function leasePath<Mount>(): AnyPath<Mount> {
  return definePath<Mount>()(fields, {
    pattern: "config/lease",
    takesBounds: true,
    summary: "Lease settings for the secrets of all roles.",
    exists: (_mount, { cachedStorage }) => cachedStorage.has(KEY),
    createsWithUpdate: true,
    operations: {
      read: reads(
        (_mount, { cachedStorage }) => {
          const terms = cachedStorage.read(leaseRecord, KEY);
          return terms && { data: { ttl: terms.ttlSeconds, max_ttl: terms.maxTtlSeconds } };
        },
        { summary: "Read the lease settings." },
      ),
      update: writes(
        (_mount, { cachedStorage, fields: { ttl: ttlSeconds = 0, max_ttl: maxTtlSeconds = 0 } }) =>
          void cachedStorage.write(leaseRecord, KEY, { ttlSeconds, maxTtlSeconds }),
        { summary: "Set the lease settings." },
      ),
      delete: writes((_mount, { cachedStorage }) => void cachedStorage.delete(KEY), {
        summary: "Delete the lease settings, so that the mount's apply.",
      }),
    },
  });
}

/** 0: the mount's TTL. */
export function leaseTerms(cachedStorage: ReadStorageView): LeaseTerms {
  return cachedStorage.read(leaseRecord, KEY) ?? { ttlSeconds: 0, maxTtlSeconds: 0 };
}
