// Thresholds of the health checks. Names and defaults are those of Vault's client, and a file can change
// them: {"tidy_last_run": {"last_run_critical": "14d"}}.
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { isJsonObject, type Json } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";

const DEFAULTS = {
  ca_validity_period: {
    root_expiry_critical: "180d",
    root_expiry_warning: "365d",
    root_expiry_informational: "730d",
    intermediate_expiry_critical: "30d",
    intermediate_expiry_warning: "60d",
    intermediate_expiry_informational: "180d",
  },
  tidy_last_run: { last_run_critical: "7d", last_run_warning: "2d" },
  too_many_certs: { count_critical: 250_000, count_warning: 50_000 },
} as const;

type Check = keyof typeof DEFAULTS;

/** A duration in seconds, or a number. */
export type Limits = (check: Check, name: string) => number;

export function limitsIn(settings: Json): Limits {
  return (check, name) => {
    const own = isJsonObject(settings) ? settings[check] : undefined;
    const given = isJsonObject(own) ? own[name] : undefined;
    const value = given ?? (DEFAULTS[check] as Readonly<Record<string, string | number>>)[name] ?? 0;
    const limit =
      typeof value === "string" || typeof value === "number" ? parseDurationSeconds(value) : "syntax";
    if (typeof limit === "number") return limit;
    throw new CliError(`${check}.${name} must be a duration like "30d", or a number`);
  };
}
