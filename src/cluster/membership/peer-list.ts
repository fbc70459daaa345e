// repair-peers.json: how to reach the other members. Their records are part of the state, so a node whose
// state is damaged needs this copy to fetch another.
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MemberContact } from "#raft/grpc/peer-protocol.ts";

export interface Peer extends MemberContact {
  readonly nodeId: string;
}

const NAME = "repair-peers.json";
const FORMAT = 1;

/** Empty if the file is missing or unreadable. */
export function readPeers(dataDirectory: string): readonly Peer[] {
  try {
    const { format, peers } = JSON.parse(readFileSync(join(dataDirectory, NAME), "utf8"));
    return format === FORMAT && Array.isArray(peers) ? peers : [];
  } catch {
    return [];
  }
}

/** Writes only changes. @throws errors of the disk */
export function writePeers(dataDirectory: string, members: readonly Peer[]): void {
  const peers = members.map(({ nodeId, incarnation, clusterAddr, forwardingAddr, pins }): Peer => {
    return { nodeId, incarnation, clusterAddr, forwardingAddr, pins };
  });
  if (JSON.stringify(peers) === JSON.stringify(readPeers(dataDirectory))) return;
  const path = join(dataDirectory, NAME);
  writeFileSync(`${path}.new`, `${JSON.stringify({ format: FORMAT, peers })}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}
