// sys/storage/raft/snapshot and snapshot-force: saves all data of the cluster as an archive, or restores it.
import { systemPath, systemReads } from "#core/model/system-path.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { boolean } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";

export interface SnapshotPort {
  /** Issues a ticket, on the leader. Every archive needs one. @throws VaultError */
  ticket(): Promise<number>;
  /**
   * Creates an archive of this node's state, on any node.
   * @param allowsDamage without it, the stream fails if the state is damaged @throws VaultError
   */
  save(ticket: number, allowsDamage?: boolean): Promise<ReadableStream<Uint8Array>>;
  /**
   * Replaces all data with the archive's. Resolves when the node serves it, or is sealed because the archive
   * has another root key.
   * @throws VaultError; nothing has changed then, unless the outcome is unknown
   */
  restore(archive: AsyncIterable<Uint8Array>, options: RestoreOptions): Promise<void>;
}

export interface RestoreOptions {
  /** Accepts an archive that was created under another root key. */
  readonly isForced: boolean;
  /** Called just before the data is replaced. @throws VaultError if the caller has lost access */
  authorizeAgain(): void;
}

const SAVE = {
  only_ticket: boolean("For a standby that creates the snapshot itself: request a ticket from the leader."),
  allow_damaged: boolean("Save the snapshot even if the node's data fails its integrity check."),
};

/** Each node serves a read from its own data. */
export const SNAPSHOT = "storage/raft/snapshot";

export function snapshotPaths(snapshots: SnapshotPort): AnyPath<unknown>[] {
  return [
    systemPath(SAVE, {
      rawBody: { isForwarded: true },
      pattern: SNAPSHOT,
      changesAccess: true,
      summary: "Save or restore an encrypted snapshot of all data.",
      operations: {
        read: systemReads(async ({ fields }) => {
          const ticket = await snapshots.ticket();
          const { only_ticket, allow_damaged } = fields;
          if (only_ticket) return { data: { ticket, ...(allow_damaged && { allow_damaged }) } };
          return archiveResponse(await snapshots.save(ticket, allow_damaged));
        }),
        update: restores(snapshots, false),
      },
    }),
    systemPath({
      rawBody: { isForwarded: true },
      pattern: "storage/raft/snapshot-force",
      changesAccess: true,
      access: "sudo",
      seals: true,
      writeEffect: "destroys",
      summary: "Restore a snapshot that was saved under other unseal keys.",
      operations: { update: restores(snapshots, true) },
    }),
  ];
}

export function archiveResponse(body: ReadableStream<Uint8Array>): Response {
  return { raw: { contentType: "application/gzip", body } };
}

function restores(snapshots: SnapshotPort, isForced: boolean) {
  return systemReads(async (call) => {
    await snapshots.restore(bodyOf(call.request), { isForced, authorizeAgain: () => call.authorizeAgain() });
    return undefined;
  });
}

export function bodyOf({ rawBody }: Request): AsyncIterable<Uint8Array> {
  return rawBody ?? nothing();
}

async function* nothing(): AsyncGenerator<Uint8Array> {
  yield EMPTY_BYTES;
}
