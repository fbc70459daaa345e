// template_config: settings for all templates.
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { readOne } from "./read-one.ts";

export interface TemplateConfig {
  readonly exitsOnRetryFailure: boolean;
  readonly checksFormat: boolean;
  /** Secrets without a lease are read again after this time. */
  readonly staticSecretIntervalMs: number;
  readonly maxRequests: number;
  /** Fraction of the lease after which a non-renewable secret is read again. */
  readonly leaseThreshold: number;
}

export const TEMPLATE_CONFIG = {
  title: "template_config",
  description: "Settings for all templates.",
  keys: {
    exit_on_retry_failure: used("Exit when a template fails after all retries.", {
      defaultValue: "false",
    }),
    check_format: used(
      "Keep a valid `.json`, `.yaml` or `.yml` file if a secret's value would break its syntax. Vault Agent has no such check.",
      { defaultValue: "true" },
    ),
    static_secret_render_interval: used(
      "Refresh interval for static (KV) secrets; at least 1 second, or 0 for the default.",
      {
        defaultValue: '"5m"',
      },
    ),
    max_connections_per_host: used(
      "Maximum concurrent requests, from 1 to 1,000; 0 uses the default. A request counts for at most 2 seconds.",
      {
        defaultValue: "10",
      },
    ),
    lease_renewal_threshold: used(
      "Fraction of its lease after which a non-renewable secret is refetched; above 0 and at most 1.",
      {
        defaultValue: "0.9",
      },
    ),
  },
} satisfies StanzaShape;

const DEFAULTS: TemplateConfig = {
  exitsOnRetryFailure: false,
  checksFormat: true,
  staticSecretIntervalMs: 300_000,
  maxRequests: 10,
  leaseThreshold: 0.9,
};

export function readTemplateConfig(root: Stanza<"template_config">): TemplateConfig {
  const given = readOne(root, "template_config", TEMPLATE_CONFIG, (stanza) => {
    const threshold = Number(stanza.text("lease_renewal_threshold") ?? DEFAULTS.leaseThreshold);
    if (!(threshold > 0 && threshold <= 1))
      stanza.error("lease_renewal_threshold", "must be greater than 0 and at most 1");
    return {
      exitsOnRetryFailure: stanza.flag("exit_on_retry_failure") ?? DEFAULTS.exitsOnRetryFailure,
      checksFormat: stanza.flag("check_format") ?? DEFAULTS.checksFormat,
      staticSecretIntervalMs:
        stanza.durationMs("static_secret_render_interval", { min: 1000, isZeroUnset: true }) ??
        DEFAULTS.staticSecretIntervalMs,
      maxRequests: stanza.integer("max_connections_per_host", { min: 0, max: 1000 }) || DEFAULTS.maxRequests,
      leaseThreshold: threshold,
    };
  });
  return given ?? DEFAULTS;
}
