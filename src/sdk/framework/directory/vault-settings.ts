// Converts Vault's stored LDAP settings to API parameters.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";

const OTHER_NAMES: Readonly<Record<string, string>> = {
  CaseSensitiveNames: "case_sensitive_names",
  ClientTLSCert: "client_tls_cert",
  ClientTLSKey: "client_tls_key",
  EnableSamaccountnameLogin: "enable_samaccountname_login",
};

export function directoryParameters(config: VaultRecord): JsonObject {
  const named = Object.entries(config)
    .filter(([name, value]) => value !== null && value !== "" && !/^token_|rotation|^last_/.test(name))
    .map(([name, value]) => [OTHER_NAMES[name] ?? name, /timeout$/.test(name) ? durationOf(value) : value]);
  return Object.fromEntries(named);
}

/** Seconds in some versions, nanoseconds in others. */
function durationOf(value: unknown): unknown {
  return typeof value === "number" && value < 1e6 ? value : secondsOf(value);
}
