// Answers of Vault without Vault, for templates whose logic is tried alone.
import { readJson } from "#lib/templates/encodings/json-reader.ts";
import type { TemplatePorts } from "#lib/templates/ports.ts";
import { Dict } from "#lib/templates/values/value.ts";
import { nameOfDependency, type VaultResponse } from "#lib/templates/vault/dependency.ts";
import { portsOf } from "./render.ts";

/** @param data the members of `.Data` as JSON */
export function secretResponse(data: string, isKv2 = false): VaultResponse {
  const parsed = readJson(Buffer.from(data).toString("latin1"), true);
  if (!(parsed instanceof Dict)) throw new Error("a secret is an object");
  const rest = { requestId: "", leaseId: "", leaseDurationSeconds: 0, isRenewable: false, warnings: [] };
  return { kind: "secret", isKv2, secret: { ...rest, data: parsed, auth: undefined, wrapping: undefined } };
}

/** @param answers by the names of needs, as `vault.read(kv/x)` */
export function portsWith(responses: Readonly<Record<string, VaultResponse>>): TemplatePorts {
  return { ...portsOf(), vaultResponse: (need) => responses[nameOfDependency(need)] };
}
