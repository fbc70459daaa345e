/** Advice for a cluster in which no node has an intact state. */
export const WITHOUT_SOURCE =
  "restore a snapshot to a new cluster, or stop all nodes and run `coffer operator raft recover -allow-damaged`";

// For a node that cannot repair itself. Others may still hold its data.
const ADVICE =
  "first copy this node's data directory. If other voters of the cluster are running, remove the directory and let this node " +
  `join again. If this was the only voter, ${WITHOUT_SOURCE}`;

/** Advice for damage outside the state, which `raft recover` cannot salvage. */
export const REPLACE_DATA =
  "first copy this node's data directory. If other voters of the cluster are running, remove the directory and let this node " +
  "join again. If this was the only voter, restore a snapshot to a new cluster";

/** Advice for a node whose state is a copy of a shared store. */
export const READ_AGAIN = "restart this node, and it reads the state from the shared storage again";

/** The warning of an installation without the patched LevelDB binding, and its remedy. */
export const UNVERIFIED_READS =
  "reads are not verified, so a damaged disk can cause wrong responses and data loss";
export const VERIFY_READS =
  "In production, use Coffer's packages or image. In a checkout on Linux, install g++ and patch, and run `npm run build:leveldb`.";

/** The state store lacks records that it must hold: this node must not serve from it. */
export class StateDamageError extends Error {
  readonly reason: string;

  /** @param reason names the damaged file or record. @param advice what to do */
  constructor(reason: string, advice = ADVICE) {
    super(`the state store is damaged: ${reason}; ${advice}`);
    this.name = "StateDamageError";
    this.reason = reason;
  }
}

/** The log may have lost entries or a vote that others rely on, which no other state can repair. */
export class LogBehindStateError extends StateDamageError {}

/** The upload is not a valid archive. The message is for the client and never quotes the content. */
export class ArchiveError extends Error {
  /** The content is larger than allowed. */
  readonly isTooLarge: boolean;

  constructor(reason: string, { isTooLarge = false } = {}) {
    super(reason);
    this.name = "ArchiveError";
    this.isTooLarge = isTooLarge;
  }
}
