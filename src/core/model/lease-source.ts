import { INTERNAL_POLICIES, ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { LeaseSource } from "../state/lease-quotas.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import { recordName } from "./login-records.ts";

type Token = Pick<TokenEntry, "namespacePath" | "path" | "policies" | "login" | "metadata">;

/** What lease count quotas match a token by. `undefined`: root and wrapping tokens are exempt. */
export function sourceOfToken(token: Token): LeaseSource | undefined {
  const { namespacePath = "", path, policies, login } = token;
  if (policies.some((name) => name === ROOT_POLICY || INTERNAL_POLICIES.includes(name))) return undefined;
  return { namespacePath, path, role: login && recordName(token, false, "") };
}
