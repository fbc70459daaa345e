// Classifies a plugin's error as a rejection or an unreachable server. Only rejections count as failed
// revocations, so that accounts are still removed after a long outage.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";

/** Go's messages for a connection that was not established, so nothing was sent. */
const UNREACHED = /dial (?:tcp|udp|unix)\b|connection refused|no such host|network is unreachable/;

export function toExternalCallError(message: string, cause: unknown): RejectedCallError | EgressError {
  return UNREACHED.test(message)
    ? new EgressError("unreachable", message, { cause })
    : new RejectedCallError("refused", message, { cause });
}
