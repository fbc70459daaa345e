// Classifies a plugin's error: a refusal, or an unreachable server. Only refusals count as failed
// revocations, so that accounts are still removed after a long outage.
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import { OutsideError } from "#sdk/logical/outside.ts";

/** Go's messages for a connection that was not established, so nothing was sent. */
const UNREACHED = /dial (?:tcp|udp|unix)\b|connection refused|no such host|network is unreachable/;

export function toActError(message: string, cause: unknown): RefusedAct | OutsideError {
  return UNREACHED.test(message)
    ? new OutsideError("unreachable", message, { cause })
    : new RefusedAct("refused", message, { cause });
}
