// A snapshot that a client requests from a standby. Vault redirects the client to the leader, and Go's client
// cannot follow (hashicorp/vault#15258). Here the leader authorizes the request with a ticket, and this node
// sends its own data, which saves the leader the work.

import type { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { archiveResponse, SNAPSHOT, type SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import { type CoreResponse, systemResponse } from "#core/model/core-response.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Request } from "#sdk/logical/request.ts";

export function isSnapshotRequest({ path, operation, wrapTtlSeconds }: Request): boolean {
  // A wrapped answer would not tell the ticket: the leader refuses that.
  return operation === "read" && wrapTtlSeconds === undefined && path === `sys/${SNAPSHOT}`;
}

/** @returns the archive, or the leader's refusal or redirect */
export async function saveLocalSnapshot(
  request: Request,
  { forward, save }: { forward: (request: Request) => Promise<RelayedResponse>; save: SnapshotPort["save"] },
): Promise<RelayedResponse | CoreResponse> {
  const parameters = new Map(request.parameters).set("only_ticket", "true");
  const result = await forward({ ...request, parameters });
  if (result.status !== 200 || result.body === undefined) return result;
  const { data } = JSON.parse(utf8Text(result.body)) as { data: { ticket: number } };
  return systemResponse(request, archiveResponse(await save(data.ticket)));
}
