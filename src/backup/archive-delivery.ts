// Sends the state of a restore beside the log, into a file on every member. That writes a third as much
// as the log, but needs all members: one without the file could not apply the switch.
import type { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import { EMPTY_BYTES, encodeHex } from "#lib/base/bytes.ts";
import { KNOWS_RESTORE_PLANS } from "#lib/base/feature-levels.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { appendToCopy, type CopyPart, CopyReader } from "#storage/snapshot/archive-copy.ts";

export interface ArchiveDeliveryOptions {
  readonly data: {
    readonly dataDirectory: string;
    readonly sharesStore: boolean;
    readonly record: { readonly incarnation: number };
  };
  readonly thread: { readonly status: Pick<NodeStatus, "get">; readonly logger: Logger };
  readonly members: ClusterMembers;
  /** Calls `append` on another member. */
  readonly calls: {
    call(member: number, name: "AppendArchive", part: CopyPart, timeoutMs: number): Promise<unknown>;
  };
}

const PART_TIMEOUT_MS = 10_000;

export class ArchiveDelivery {
  readonly #options: ArchiveDeliveryOptions;

  constructor(options: ArchiveDeliveryOptions) {
    this.#options = options;
  }

  /** A 0.7.0 member ignores the plan, and would give the records another version. */
  get allReadPlans(): boolean {
    return this.#options.members.allRead(KNOWS_RESTORE_PLANS);
  }

  /** A shared store must hold the state itself, and the link to a DR site must not slow the restore. */
  get isPossible(): boolean {
    const { data, thread, members } = this.#options;
    // After a storage migration, the leader serves for a moment before it has a record.
    if (members.member(data.record.incarnation) === undefined) return false;
    const isLocal = !data.sharesStore && thread.status.get("otherSites") === 0;
    return isLocal && this.allReadPlans && members.members.every((one) => one.isConnected && !one.isSealed);
  }

  begin(file: string): ArchiveCopies {
    return new ArchiveCopies(this, this.#options, file);
  }

  /** Stores a part on this node. @throws VaultError */
  async append(part: CopyPart): Promise<void> {
    const { data, thread } = this.#options;
    // The rest is reserved for the log, which must be able to end the restore.
    if (thread.status.get("diskRoom") > 0) throw new VaultError("disk_full", "the disk is almost full");
    await appendToCopy(data.dataDirectory, part);
  }
}

/** The copies of one restore. After a member has failed, only `giveUp` may be called. */
export class ArchiveCopies {
  readonly #delivery: ArchiveDelivery;
  readonly #options: ArchiveDeliveryOptions;
  readonly #file: string;
  readonly #recipients: readonly number[];
  /** The hash and size of the parts that all members have. */
  readonly #hash = sha256Stream();
  #digest: string | undefined;
  #bytes = 0;
  readonly #unconfirmed: Uint8Array[] = [];
  #sending = Promise.resolve(true);
  #synced: Promise<boolean> | undefined;

  constructor(delivery: ArchiveDelivery, options: ArchiveDeliveryOptions, file: string) {
    this.#delivery = delivery;
    this.#options = options;
    this.#file = file;
    this.#recipients = options.members.members.map(({ incarnation }) => incarnation);
  }

  /** The caller prepares its next part while this one is sent. @returns false if a member has failed */
  async add(data: Uint8Array): Promise<boolean> {
    this.#unconfirmed.push(data);
    if (!(await this.#sending)) return false;
    this.#sending = this.#send(data);
    return true;
  }

  /** Call after the last part. @returns whether every current member has all parts, durably */
  async areComplete(): Promise<boolean> {
    this.#synced ??= this.add(EMPTY_BYTES).then(() => this.#sending);
    if (!(await this.#synced) || !this.#delivery.allReadPlans) return false;
    return this.#options.members.members.every(({ incarnation }) => this.#recipients.includes(incarnation));
  }

  /** Call after the last part. */
  hash(): string {
    this.#digest ??= encodeHex(this.#hash.digest());
    return this.#digest;
  }

  /**
   * Yields all that was added, to be sent another way.
   * @param withdraw makes the members delete their copies @throws its errors; VaultError
   */
  async *giveUp(withdraw: () => Promise<unknown>): AsyncGenerator<Uint8Array> {
    await using copy = new CopyReader(this.#options.data.dataDirectory, this.#file);
    await copy.open();
    await withdraw();
    for (let left = this.#bytes; left > 0;) {
      const part = await copy.next(left);
      if (part === undefined) break;
      left -= part.length;
      yield part;
    }
    if (copy.hash() !== this.hash())
      throw new VaultError("internal", "not applied: the data has changed on this node's disk");
    yield* this.#unconfirmed;
  }

  async #send(data: Uint8Array): Promise<boolean> {
    const { calls, thread, members } = this.#options;
    const part = { file: this.#file, offset: this.#bytes, data };
    const sendTo = async (id: number): Promise<boolean> => {
      try {
        const isSelf = id === this.#options.data.record.incarnation;
        await (isSelf ? this.#delivery.append(part) : calls.call(id, "AppendArchive", part, PART_TIMEOUT_MS));
        return true;
      } catch (error) {
        const fields = { member: members.member(id)?.nodeId, error: (error as Error).message };
        thread.logger.warn("cannot send the snapshot directly to a member: using the log instead", fields);
        return false;
      }
    };
    if ((await Promise.all(this.#recipients.map(sendTo))).includes(false)) return false;
    this.#hash.update(data);
    this.#bytes += data.length;
    this.#unconfirmed.shift();
    return true;
  }
}
