// Classifies a plugin's error as a rejection or an unreachable server. Only rejections count as failed
// revocations, so that accounts are still removed after a long outage.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";

/** Messages for a connection that was not established, so nothing was sent. */
const UNREACHED = [
  /dial (?:tcp|udp|unix)[46]?\b|connection refused|no such host|no route to host|network is unreachable/,
  // Go's resolver, also for SRV records, which are looked up before any dial.
  /\blookup [\w.-]+ on \S+: |\blookup [\w.-]+: (?:i\/o timeout|server misbehaving|Temporary failure|Try again)/,
  // Oracle's client is not written in Go: an unresolved name, a timeout, no listener and no route.
  /\bORA-(?:12154|12170|12262|12541|12543|12545)\b/,
];
/** Go's messages for a connection that broke, so the call may have been executed. */
const INTERRUPTED = /\b(?:read|write) (?:tcp|unix)[46]? \S+: |driver: bad connection/;

export function toExternalCallError(message: string, cause: unknown): RejectedCallError | EgressError {
  if (UNREACHED.some((pattern) => pattern.test(message)))
    return new EgressError("unreachable", message, { cause });
  return INTERRUPTED.test(message)
    ? new EgressError("unusable answer", message, { cause })
    : new RejectedCallError("refused", message, { cause });
}
