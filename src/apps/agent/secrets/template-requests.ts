// Sends the requests of templates, and compares each response with the previous one.
import type { Logger } from "#lib/base/logger.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultResponse, VaultSecret } from "#lib/templates/vault/dependency.ts";
import { type SendToVault, VaultFetchError, type VaultFetcher } from "#lib/templates/vault/fetcher.ts";
import type { Entry } from "./secret-entry.ts";

export function sendWith(client: VaultClient): SendToVault {
  return async ({ method, path, body }) => {
    const [escaped = "", query = ""] = path.split("?");
    const { status, bytes, ageMs } = await client.call({
      method,
      path: decodeURIComponent(escaped),
      query: [...new URLSearchParams(query)],
      body,
      expected: () => true,
    });
    return { status, body: bytes, ageMs };
  };
}

/** @throws VaultFetchError */
export async function fetchEntry(
  fetcher: VaultFetcher,
  entry: Pick<Entry, "name" | "dependency"> & { readonly response?: VaultResponse | undefined },
  logger: Logger,
): Promise<VaultResponse> {
  const { name, dependency } = entry;
  const response = await fetcher.fetch(dependency);
  const [before, after] = [secretOf(entry.response), secretOf(response)];
  // A gateway's own response has no request ID. The fetcher has already checked those of KV mounts.
  const isKv =
    dependency.kind === "read" &&
    (dependency.mayBeAbsent || (response.kind === "secret" && response.isStatic));
  if (!isKv && before?.requestId && (before.data ?? before.auth) && !after?.requestId)
    throw new VaultFetchError(`${name}: the response is empty or not from the server`, 200);
  // A warning may say that a parameter, such as `alt_names`, was ignored.
  for (const warning of warningsOf(response).difference(warningsOf(entry.response)))
    logger.warn(`${name}: the server sent a warning`, { warning });
  return response;
}

function secretOf(response: VaultResponse | undefined): VaultSecret | undefined {
  return response?.kind === "names" ? undefined : response?.secret;
}

function warningsOf(response: VaultResponse | undefined): ReadonlySet<string> {
  return new Set(response?.kind === "names" ? response.warnings : response?.secret?.warnings);
}
