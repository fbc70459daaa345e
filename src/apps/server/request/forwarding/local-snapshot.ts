// A snapshot that a client requests from a standby. Vault redirects the client to the leader, and Go's client
// cannot follow (hashicorp/vault#15258). Here the leader authorizes the request with a ticket, and this node
// sends its own data, which saves the leader the work.

import type { RelayedAnswer } from "#cluster/forwarding/outcome.ts";
import { archiveReply, SNAPSHOT, type SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import { type Answer, systemAnswer } from "#core/model/answer.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Request } from "#sdk/logical/request.ts";

export function isSnapshotRequest({ path, operation, wrapTtlSeconds }: Request): boolean {
  // A wrapped answer would not tell the ticket: the leader refuses that.
  return operation === "read" && wrapTtlSeconds === undefined && path === `sys/${SNAPSHOT}`;
}

/** @returns the archive, or the leader's refusal or redirect */
export async function saveLocalSnapshot(
  request: Request,
  { forward, save }: { forward: (request: Request) => Promise<RelayedAnswer>; save: SnapshotPort["save"] },
): Promise<RelayedAnswer | Answer> {
  const parameters = new Map(request.parameters).set("only_ticket", "true");
  const answer = await forward({ ...request, parameters });
  if (answer.status !== 200 || answer.body === undefined) return answer;
  const { data } = JSON.parse(utf8Text(answer.body)) as { data: { ticket: number } };
  return systemAnswer(request, archiveReply(await save(data.ticket)));
}
