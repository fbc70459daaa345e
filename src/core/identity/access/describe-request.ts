import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { filterInSlices, mapInSlices } from "#sdk/framework/time-slices.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SystemReadCall } from "../../model/system-path.ts";
import type { Identity } from "../identity.ts";
import { type FoundRequest, isOpen } from "./access-request.ts";
import { isStopped } from "./grant-access.ts";

type State = "open" | "granted" | "stopped" | "denied" | "ended";

function stateOf(identity: Identity, call: SystemReadCall, asked: FoundRequest): State {
  const { decision, untilMs } = asked.request;
  if (!decision) return isOpen(asked.request, call.nowMs) ? "open" : "ended";
  if (!decision.isGranted) return "denied";
  if (untilMs === 0) return "granted";
  if (call.nowMs >= untilMs) return "ended";
  return isStopped(identity, call, asked) ? "stopped" : "granted";
}

export function describeRequest(identity: Identity, call: SystemReadCall, asked: FoundRequest): JsonObject {
  const { person, request } = asked;
  const { id, paths, capabilities, reason, ttlSeconds, askedMs, untilMs, decision } = request;
  return {
    id,
    state: stateOf(identity, call, asked),
    ...(decision?.isRevoked && { revoked: true }),
    entity_id: person.entityId,
    entity_name: person.name,
    paths,
    capabilities,
    reason,
    ttl: ttlSeconds,
    asked_time: formatRfc3339(call.transaction.wallOf(askedMs)),
    expire_time: untilMs === 0 ? null : formatRfc3339(call.transaction.wallOf(untilMs)),
    decided_by: decision?.by ?? "",
    note: decision?.note ?? "",
    policy: decision?.policy ?? "",
    group: decision?.group ?? "",
  };
}

export async function responseOf(
  identity: Identity,
  call: SystemReadCall,
  all: readonly FoundRequest[],
): Promise<Response | undefined> {
  const others = call.subRequests();
  const shown = await filterInSlices(all, ({ request }) => !others.denies(call.request.path + request.id));
  if (shown.length === 0) return undefined;
  const details = new ListDetails();
  await mapInSlices(shown, (asked) => details.add(asked.request.id, describeRequest(identity, call, asked)));
  return details.response(shown.map(({ request }) => request.id));
}
