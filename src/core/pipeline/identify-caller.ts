// Identifies the caller of a client request, and records that its token was used.
import { VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { nowOrAfterLoading } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import type { Route } from "../model/route.ts";
import type { TokenService } from "../model/services.ts";
import { identifiesCaller } from "../model/tokenless-access.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { LastUses } from "../tokens/last-uses.ts";

export interface CallerRecorders {
  /** Counts active clients. Absent: they are not counted. */
  clients?: { note(token: Pick<TokenEntry, "entityId" | "policies" | "namespace">): void };
  /** Absent: the last use of tokens is not recorded. */
  uses?: Pick<LastUses, "note">;
}

interface Dependencies extends CallerRecorders {
  readonly tokens: TokenService;
  readonly cache: StateCache;
  logTimeMs(): number;
}

/**
 * @returns a function if the caller's policies must be loaded first
 * @throws VaultError permission_denied
 */
export function identifyCaller(
  dependencies: Dependencies,
  { request, route }: { readonly request: Request; readonly route: Route | undefined },
): Principal | undefined | (() => Promise<Principal>) {
  if (!identifiesCaller(route, request)) return undefined;
  return nowOrAfterLoading(
    () => identify(dependencies, request),
    () => identifyAfterLoading(dependencies, request),
  );
}

/** For the audit entry of a request that is already rejected. */
export async function callerIfValid(
  dependencies: Dependencies,
  routed: Parameters<typeof identifyCaller>[1],
): Promise<Principal | undefined> {
  try {
    const found = identifyCaller(dependencies, routed);
    return typeof found === "function" ? await found() : found;
  } catch (error) {
    if (error instanceof VaultError) return undefined;
    throw error;
  }
}

function identifyAfterLoading(dependencies: Dependencies, request: Request): Principal {
  requireAwaited(request);
  // The token or its policies may have changed in the meantime.
  dependencies.cache.refresh();
  return identify(dependencies, request);
}

function identify({ tokens, logTimeMs, clients, uses }: Dependencies, request: Request): Principal {
  const principal = tokens.identify(request, logTimeMs());
  clients?.note(principal.entry);
  uses?.note(principal.entry);
  return principal;
}
