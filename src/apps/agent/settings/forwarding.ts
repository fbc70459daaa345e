// api_proxy and cache: how the agent forwards client requests, and which responses it caches.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { ignored, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { type PersistSettings, readPersist } from "./persist.ts";
import { readOne } from "./read-one.ts";

export interface ForwardingSettings {
  readonly ownToken: OwnToken;
  /** Namespaces of requests are relative to the agent's own. */
  readonly prependsNamespace: boolean;
  readonly keepsResponses: boolean;
  readonly persist: PersistSettings | undefined;
}

/** When a request is sent with the agent's own token. */
export type OwnToken = "never" | "without another" | "always";

export const API_PROXY = {
  title: "api_proxy",
  description: "How the agent forwards requests.",
  keys: {
    use_auto_auth_token: used('`true` adds the auto-auth token to requests without one; `"force"` to all.', {
      defaultValue: "false",
    }),
    enforce_consistency: ignored("every node returns the latest data"),
    when_inconsistent: ignored("every node returns the latest data"),
    prepend_configured_namespace: used("Resolve request namespaces relative to the agent's namespace.", {
      defaultValue: "false",
    }),
  },
} satisfies StanzaShape;

const NOT_STATIC = "static secrets are never cached";

export const CACHE = {
  title: "cache",
  description: "Caches responses with a renewable lease or token in memory, per request and token.",
  keys: {
    use_auto_auth_token: used("Deprecated: set it in `api_proxy`.", { defaultValue: "false" }),
    enforce_consistency: ignored("every node returns the latest data"),
    when_inconsistent: ignored("every node returns the latest data"),
    disable_caching_dynamic_secrets: used("Disable caching.", { defaultValue: "false" }),
    persist: used('A `persist "kubernetes"` block.'),
    cache_static_secrets: ignored(NOT_STATIC),
    static_secret_token_capability_refresh_behavior: ignored(NOT_STATIC),
    static_secret_token_capability_refresh_interval: ignored(NOT_STATIC),
  },
} satisfies StanzaShape;

export function readForwarding(root: Stanza<"api_proxy" | "cache">): ForwardingSettings {
  const ofCache = readOne(root, "cache", CACHE, (stanza) => ({
    ownToken: tokenIn(stanza),
    keepsResponses: stanza.flag("disable_caching_dynamic_secrets") !== true,
    persist: readPersist(stanza),
  }));
  const ofProxy = readOne(root, "api_proxy", API_PROXY, (stanza) => ({
    ownToken: tokenIn(stanza),
    prependsNamespace: stanza.flag("prepend_configured_namespace") ?? false,
  }));
  return {
    ownToken: ofProxy?.ownToken ?? ofCache?.ownToken ?? "never",
    prependsNamespace: ofProxy?.prependsNamespace ?? false,
    keepsResponses: ofCache?.keepsResponses ?? false,
    persist: ofCache?.persist,
  };
}

function tokenIn(stanza: Stanza<"use_auto_auth_token">): OwnToken | undefined {
  return stanza.value("use_auto_auth_token", (value: HclValue) => {
    const word = value.kind === "boolean" ? String(value.value) : toText(value).toLowerCase();
    if (word === "force") return "always";
    const isUsed = word !== "" && parseBoolean(word);
    if (isUsed === undefined) throw unfit(value, 'must be true, false or "force"');
    return isUsed ? "without another" : "never";
  });
}
