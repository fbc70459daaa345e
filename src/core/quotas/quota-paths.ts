// sys/quotas: rate limits for clients.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, number, seconds, text } from "#sdk/logical/fields/scalars.ts";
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
import {
  DEFAULT_QUOTA_SETTINGS,
  GROUPINGS,
  QUOTA_SETTINGS_KEY,
  quotaSettingsRecord,
  RATE_LIMITS_KEY,
  type RateLimit,
  rateLimitsRecord,
} from "./rate-limits.ts";
import { type FindMount, readScope, SCOPE_FIELDS } from "./read-scope.ts";
import { MAX_REQUESTS } from "./request-counters.ts";

const MAX_SECONDS = 30 * 24 * 3600;

const SETTINGS = {
  rate_limit_exempt_paths: textList('Paths exempt from rate limits. A trailing "*" is a wildcard.'),
  absolute_rate_limit_exempt_paths: textList(
    "Alias of rate_limit_exempt_paths. Paths are relative to the root namespace.",
  ),
  enable_rate_limit_audit_logging: boolean("Write rejected requests to the audit log."),
  enable_rate_limit_response_headers: boolean(
    "Add response headers with the limit and the remaining requests.",
  ),
};
const LIMIT = {
  ...SCOPE_FIELDS,
  rate: narrowing(number("Maximum number of requests per client and interval.")),
  interval: seconds("Length of the interval. Default: one second."),
  block_interval: seconds("How long a client is blocked after exceeding the limit."),
  group_by: choice(
    GROUPINGS,
    `How clients are grouped: ${GROUPINGS.map((name) => `"${name}"`).join(", ")}. Default: "ip".`,
  ),
  secondary_rate: number("Rate for clients without an entity, if group_by uses entities. Default: rate."),
  type: text('"rate-limit".'),
};
type LimitCall = SystemWriteCall<typeof LIMIT>;

export function quotaPaths(findMount: FindMount): AnyPath<unknown>[] {
  const summary = "Manage a per-client rate limit quota.";
  return [
    systemPath(SETTINGS, {
      pattern: "quotas/config",
      takesBounds: true,
      summary: "Settings for all rate limit quotas.",
      operations: {
        read: systemReads(({ transaction }) => showSettings(transaction)),
        update: systemWrites((call) => saveSettings(call)),
      },
    }),
    systemPath({
      pattern: "quotas/rate-limit",
      summary: "List rate limit quotas.",
      operations: {
        list: systemReads(({ transaction }) => ({
          data: { keys: limitsOf(transaction).map(({ name }) => name) },
        })),
      },
    }),
    systemPath(LIMIT, {
      pattern: "quotas/rate-limit/:name",
      takesBounds: true,
      summary,
      description:
        "Clients are identified by IP address, unless group_by is set. If several limits match, only the most specific one applies; a limit for a role takes precedence over one for a path. Each node counts the requests that it serves.",
      operations: {
        read: systemReads((call) => showLimit(call)),
        update: systemWrites((call) => saveLimit(call, findMount), { freesSpace: true }),
        delete: systemWrites((call) => removeLimit(call), { summary: "Delete a rate limit quota." }),
      },
    }),
  ];
}

function showSettings(transaction: Transaction): Response {
  const settings = transaction.read(quotaSettingsRecord, QUOTA_SETTINGS_KEY) ?? DEFAULT_QUOTA_SETTINGS;
  return {
    data: {
      rate_limit_exempt_paths: settings.exemptPaths,
      absolute_rate_limit_exempt_paths: settings.absoluteExemptPaths,
      enable_rate_limit_audit_logging: settings.auditsRefusals,
      enable_rate_limit_response_headers: settings.showsHeaders,
    },
  };
}

/** As in Vault, missing fields are reset to empty. */
function saveSettings({ fields, transaction }: SystemWriteCall<typeof SETTINGS>): undefined {
  transaction.write(quotaSettingsRecord, QUOTA_SETTINGS_KEY, {
    exemptPaths: fields.rate_limit_exempt_paths ?? [],
    absoluteExemptPaths: fields.absolute_rate_limit_exempt_paths ?? [],
    auditsRefusals: fields.enable_rate_limit_audit_logging ?? false,
    showsHeaders: fields.enable_rate_limit_response_headers ?? false,
  });
}

function limitsOf(transaction: Pick<Transaction, "read">): readonly RateLimit[] {
  return transaction.read(rateLimitsRecord, RATE_LIMITS_KEY) ?? [];
}

function showLimit({ fields, transaction }: SystemReadCall<typeof LIMIT>): Response | undefined {
  const limit = limitsOf(transaction).find(({ name }) => name === fields.name);
  if (!limit) return undefined;
  return {
    data: {
      type: "rate-limit",
      name: limit.name,
      path: limit.mount + limit.below,
      role: limit.role ?? "",
      rate: limit.rate,
      interval: limit.intervalSeconds,
      block_interval: limit.blockSeconds,
      inheritable: limit.inheritable,
      group_by: limit.groupBy ?? "ip",
      secondary_rate: limit.secondaryRate ?? 0,
    },
  };
}

function saveLimit(call: LimitCall, findMount: FindMount): undefined {
  const { fields, transaction } = call;
  const { name = "", rate = 0 } = fields;
  if (rate <= 0) throwInvalid("'rate' is invalid: it must be greater than 0");
  if (rate > MAX_REQUESTS) throwInvalid(`rate: must be at most ${MAX_REQUESTS} requests per interval`);
  const all = limitsOf(transaction);
  const before = all.find((limit) => limit.name === name);
  const others = all.filter((limit) => limit !== before);
  const { inheritable, ...scope } = readScope(fields, others, (path) => findMount(path, transaction));
  const limit: RateLimit = {
    ...scope,
    rate,
    intervalSeconds: inRange("interval", fields.interval) || 1,
    blockSeconds: inRange("block_interval", fields.block_interval),
    inheritable,
    ...groupingOf(fields),
  };
  const { id = name, ...unchanged } = before ?? {};
  // Terraform rewrites unchanged quotas, which must not reset the counts. A changed quota counts from 0.
  const isChanged = JSON.stringify(unchanged) !== JSON.stringify(limit);
  const stored = { ...limit, id: isChanged ? randomUuid() : id };
  const sorted = [...others, stored].sort((one, other) => (one.name < other.name ? -1 : 1));
  transaction.write(rateLimitsRecord, RATE_LIMITS_KEY, sorted);
}

function groupingOf({
  group_by: given = "",
  secondary_rate: secondaryRate = 0,
}: LimitCall["fields"]): Pick<RateLimit, "groupBy" | "secondaryRate"> {
  const groupBy = GROUPINGS.find((known) => known === (given || "ip"));
  if (!groupBy)
    throwInvalid(`invalid grouping mode ${JSON.stringify(given)}: expected ${GROUPINGS.join(", ")}`);
  if (secondaryRate < 0 || secondaryRate > MAX_REQUESTS) {
    throwInvalid(`secondary_rate: expected 0 to ${MAX_REQUESTS} requests`);
  }
  if (secondaryRate > 0 && !groupBy.startsWith("entity")) {
    throwInvalid("secondary rate is only valid when using entity-based grouping");
  }
  return { ...(groupBy !== "ip" && { groupBy }), ...(secondaryRate > 0 && { secondaryRate }) };
}

function inRange(field: string, value = 0): number {
  if (value < 0 || value > MAX_SECONDS) throwInvalid(`${field}: expected 0 to ${MAX_SECONDS} seconds`);
  return value;
}

function removeLimit({ fields, transaction }: LimitCall): undefined {
  const limits = limitsOf(transaction);
  const others = limits.filter(({ name }) => name !== fields.name);
  if (others.length === limits.length) return;
  if (others.length === 0) transaction.delete(RATE_LIMITS_KEY);
  else transaction.write(rateLimitsRecord, RATE_LIMITS_KEY, others);
}
