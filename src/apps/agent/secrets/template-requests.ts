// Sends the requests of templates, and logs the server's warnings about them.
import type { Logger } from "#lib/base/logger.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultResponse } from "#lib/templates/vault/dependency.ts";
import type { SendToVault } from "#lib/templates/vault/fetcher.ts";
import type { Entry } from "./secret-entry.ts";

export function sendWith(client: VaultClient): SendToVault {
  return async ({ method, path, body }) => {
    const [escaped = "", query = ""] = path.split("?");
    const { status, bytes } = await client.call({
      method,
      path: decodeURIComponent(escaped),
      query: [...new URLSearchParams(query)],
      body,
      expected: () => true,
    });
    return { status, body: bytes };
  };
}

/** A warning may say that a parameter, such as `alt_names`, was ignored. */
export function logNewWarnings(logger: Logger, entry: Entry, response: VaultResponse): void {
  const known = new Set(warningsOf(entry.response));
  for (const warning of warningsOf(response))
    if (!known.has(warning)) logger.warn(`${entry.name}: the server sent a warning`, { warning });
}

function warningsOf(response: VaultResponse | undefined): readonly string[] {
  return response?.kind === "names" ? [] : (response?.secret?.warnings ?? []);
}
