// config/lease of engines whose roles do not say how long secrets live.
import type { LeaseTerms } from "#sdk/logical/effects/leased-secret.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { seconds } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadView } from "#sdk/logical/view.ts";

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
    exists: (_mount, { settings }) => settings.has(KEY),
    operations: {
      read: reads(
        (_mount, { settings }) => {
          const terms = settings.read(leaseRecord, KEY);
          return terms && { data: { ttl: terms.ttlSeconds, max_ttl: terms.maxTtlSeconds } };
        },
        { summary: "Read the lease settings." },
      ),
      update: writes(
        (_mount, { settings, fields: { ttl: ttlSeconds = 0, max_ttl: maxTtlSeconds = 0 } }) =>
          void settings.write(leaseRecord, KEY, { ttlSeconds, maxTtlSeconds }),
        { summary: "Set the lease settings." },
      ),
      delete: writes((_mount, { settings }) => void settings.delete(KEY), {
        summary: "Delete the lease settings, so that the mount's apply.",
      }),
    },
  });
}

/** 0: as the mount says. */
export function leaseTerms(settings: ReadView): LeaseTerms {
  return settings.read(leaseRecord, KEY) ?? { ttlSeconds: 0, maxTtlSeconds: 0 };
}
