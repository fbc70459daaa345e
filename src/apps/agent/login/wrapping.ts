// Creates wrapping tokens and writes them to sinks, like Vault's agent.
import type { Envelope } from "#lib/client/envelope.ts";

export function wrappingHeaders(lifeMs: number): [string, string][] {
  return [["X-Vault-Wrap-TTL", `${Math.ceil(lifeMs / 1000)}s`]];
}

/** JSON in a sink has a trailing newline, which a shell's `read` requires. */
export const jsonLine = (value: object): string => `${JSON.stringify(value)}\n`;

/** The wrapping token with details that its reader verifies. @throws Error if the response contains none */
export function wrappingText(response: Envelope | undefined): string {
  const wrapping = response?.wrapInfo;
  if (wrapping === undefined) throw new Error("the server did not wrap the token");
  return jsonLine({
    token: wrapping.token,
    accessor: wrapping.accessor,
    ttl: wrapping.ttlSeconds,
    creation_time: wrapping.creationTime,
    creation_path: wrapping.creationPath,
    wrapped_accessor: wrapping.wrappedAccessor,
  });
}
