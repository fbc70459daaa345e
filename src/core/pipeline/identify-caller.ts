// Identifies the caller of a client request, and records that its token was used.
import { VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { nowOrAfterLoading, withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import type { Route } from "../model/route.ts";
import { identifiesCaller } from "../model/tokenless-access.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { LastUses } from "../tokens/last-uses.ts";
import { currentRoute, type PlacingDependencies } from "./resolve-namespace.ts";

export interface CallerRecorders {
  /** Counts active clients. Absent: they are not counted. */
  clients?: { note(token: Pick<TokenEntry, "entityId" | "policies" | "namespace">): void };
  /** Absent: the last use of tokens is not recorded. */
  uses?: Pick<LastUses, "note">;
}

interface Dependencies extends CallerRecorders, PlacingDependencies {
  readonly cache: StateCache;
}

interface Routed {
  readonly request: Request;
  route: Route | undefined;
}

/**
 * @returns a function if the caller's policies must be loaded first. It updates `routed.route`.
 * @throws VaultError permission_denied
 */
export function identifyCaller(
  dependencies: Dependencies,
  routed: Routed,
): Principal | undefined | (() => Promise<Principal>) {
  const { request, route } = routed;
  if (!identifiesCaller(route, request)) return undefined;
  return nowOrAfterLoading(
    () => identify(dependencies, request),
    () => identifyAfterLoading(dependencies, routed),
  );
}

/** For the audit entry of a request that is already rejected. */
export async function callerIfValid(
  dependencies: Dependencies,
  routed: Routed,
): Promise<Principal | undefined> {
  try {
    const found = identifyCaller(dependencies, routed);
    return typeof found === "function" ? await found() : found;
  } catch (error) {
    if (error instanceof VaultError) return undefined;
    throw error;
  }
}

/**
 * A token's uses are committed in sequence, so the wait for one can be long. Updates `routed.route`.
 * @throws VaultError
 */
export function identifyAfterUse(
  dependencies: Dependencies,
  routed: Routed,
  charged: Principal,
): Promise<Principal> {
  const { cache, tokens, logTimeMs } = dependencies;
  return withPoliciesLoaded(() => {
    cache.refresh();
    routed.route = currentRoute(dependencies, routed.request);
    return tokens.refresh(charged, routed.request, logTimeMs());
  });
}

function identifyAfterLoading(dependencies: Dependencies, routed: Routed): Principal {
  const { request } = routed;
  requireAwaited(request);
  // Anything may have changed in the meantime. New policies must not apply to a mount at its former path.
  dependencies.cache.refresh();
  routed.route = currentRoute(dependencies, request);
  return identify(dependencies, request);
}

function identify({ tokens, logTimeMs, clients, uses }: Dependencies, request: Request): Principal {
  const principal = tokens.identify(request, logTimeMs());
  clients?.note(principal.entry);
  uses?.note(principal.entry);
  return principal;
}
