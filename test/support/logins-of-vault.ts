// Logins that a Vault has made, as a method finds them after an import.
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { VaultLogin } from "#sdk/logical/vault-import.ts";

/** Renewals of its tokens find what the import keeps of `login`, whatever the method has stored itself. */
export function renewsImported(engine: AnyEngine, login: Partial<VaultLogin>): AnyEngine {
  const whole = {
    name: "",
    policies: [],
    metadata: {},
    internal: {},
    path: "login",
    issuedAtMs: 0,
    stored: {},
  };
  const kept = engine.vaultImport?.login?.({ ...whole, ...login }) ?? {};
  return { ...engine, renew: (mount, _internal, call) => engine.renew?.(mount, kept, call) };
}
