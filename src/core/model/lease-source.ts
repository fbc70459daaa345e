import { INTERNAL_POLICIES, ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { LeaseSource } from "../state/lease-quotas.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import { recordName } from "./login-records.ts";

type Token = Pick<TokenEntry, "namespacePath" | "path" | "policies" | "login" | "metadata">;

const PATH_OF_ROLE = /^auth\/token\/create\/[^/]+/;

/** What lease count quotas match a token by. `undefined`: root and wrapping tokens are exempt. */
export function sourceOfToken(token: Token): LeaseSource | undefined {
  const { namespacePath = "", path, policies, login } = token;
  if (policies.some((name) => name === ROOT_POLICY || INTERNAL_POLICIES.includes(name))) return undefined;
  // A token role's `path_suffix` is stored in the token's path, but was not part of the request.
  const requested = PATH_OF_ROLE.exec(path)?.[0] ?? path;
  return { namespacePath, path: requested, role: login && recordName(token, false, "") };
}
