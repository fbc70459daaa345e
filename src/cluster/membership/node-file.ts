// node.json: the node's identity and its cluster. Raft knows the node by its Raft ID (`incarnation`), a
// random number generated once per data directory. Operators know it by its node ID, which a new data
// directory may reuse. They differ so that a node that lost its data is not mistaken for the one that voted
// before.
import { utf8 } from "#lib/base/bytes.ts";
import type { Random } from "#lib/base/random.ts";
import type { KnownMembers, Lineage } from "#raft/grpc/peer-protocol.ts";
import type { Disk } from "#storage/disk/disk.ts";
import { jsonMembers } from "#storage/disk/json-members.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { REPLACE_DATA } from "#storage/storage-errors.ts";

const FORMAT = 2;
/** Marks a halted node. */
const FORMAT_WHILE_HALTED = 3;
const NAME = "node.json";

export type ClusterIds = Lineage;

/** Why a member takes no part in Raft. Each state can be resumed after a crash. */
export type Halt =
  /** Its site is about to fail over, so the end of its log must not change. */
  | { readonly kind: "pledged"; readonly pledge: string; readonly rival?: Lineage }
  /** It is about to be the only voter of its lineage. */
  | { readonly kind: "leads"; readonly changes: string }
  /**
   * Its lineage was replaced, but its data is still that of `former`. `state` is the directory of the new
   * lineage's state; if that is in use, the log is still the old one.
   */
  | { readonly kind: "follows"; readonly former: Lineage; readonly state?: string }
  /** Two sites failed over unaware of each other. An operator decides which continues. */
  | { readonly kind: "rival"; readonly rival: Lineage };

/** Canceling a failover does not resolve a conflict with a rival primary. */
export function haltAfterWithdrawal(halt: Halt | undefined): Halt | undefined {
  return halt?.kind === "pledged" && halt.rival ? { kind: "rival", rival: halt.rival } : undefined;
}

export interface NodeRecord {
  /** The Raft ID: a safe integer above 0. */
  readonly incarnation: number;
  /** The node ID, which operators use. */
  readonly nodeId: string;
  /** As configured at the last start. */
  readonly site?: string | undefined;
  /** `undefined` until the node creates or joins a cluster. */
  readonly cluster?: ClusterIds;
  /**
   * The signed lineages that `operator raft recover` left, oldest first. A recovery cannot sign its own, so
   * only these can demote the primaries that they replaced.
   */
  readonly earlierFailovers?: readonly Lineage[] | undefined;
  /** The members of the cluster that admitted the node, until it has the state with their records. */
  readonly introduction?: KnownMembers;
  /**
   * The log and state exist. If they are lost, the node must not start: it could contradict its earlier
   * votes.
   */
  readonly isSettled?: boolean;
  /** The node was removed from its cluster, and must not rejoin with this data. */
  readonly isRemoved?: boolean;
  readonly halt?: Halt | undefined;
  /**
   * The node came from a replaced lineage and does not campaign before it has applied this entry, since the
   * voters that it knows until then form a majority without the new site.
   */
  readonly leadsFrom?: number | undefined;
}

export class NodeFile {
  readonly #disk: Disk;
  readonly #directory: string;
  #record: NodeRecord;

  private constructor(disk: Disk, directory: string, record: NodeRecord) {
    this.#disk = disk;
    this.#directory = directory;
    this.#record = record;
  }

  /**
   * Reads the file, or creates it for a new node.
   * @param nodeId as configured; without it the node keeps its ID, or generates one
   * @throws UnknownFormatError, OutdatedDataError, DiskError; TypeError when the file is damaged
   */
  static open(
    disk: Disk,
    directory: string,
    options: { nodeId: string | undefined; random: Random },
  ): NodeFile {
    const path = `${directory}/${NAME}`;
    const { nodeId, random } = options;
    const found = disk.exists(path) ? readRecord(disk, path) : undefined;
    const record = found ?? { incarnation: newIncarnation(random), nodeId: nodeId ?? randomName(random) };
    const file = new NodeFile(disk, directory, record);
    if (found === undefined) file.#write(record);
    else if (nodeId !== undefined && nodeId !== found.nodeId) file.update({ nodeId });
    return file;
  }

  get record(): NodeRecord {
    return this.#record;
  }

  /** Durable when it returns. */
  update(changes: Partial<NodeRecord>): void {
    this.replace({ ...this.#record, ...changes });
  }

  /** Durable when it returns. A failed write leaves `record` unchanged, so that the step can be repeated. */
  replace(record: NodeRecord): void {
    this.#write(record);
    this.#record = record;
  }

  #write(record: NodeRecord): void {
    const path = `${this.#directory}/${NAME}`;
    const temporary = `${path}.new`;
    if (this.#disk.exists(temporary)) this.#disk.unlink(temporary);
    const file = this.#disk.open(temporary, "create");
    const format = record.halt ? FORMAT_WHILE_HALTED : FORMAT;
    file.write([utf8(`${JSON.stringify({ format, ...record })}\n`)], 0);
    file.sync();
    file.close();
    this.#disk.rename(temporary, path);
    this.#disk.syncDirectory(this.#directory);
  }
}

function readRecord(disk: Disk, path: string): NodeRecord {
  const file = disk.open(path, "read");
  const bytes = new Uint8Array(file.size());
  file.read(bytes, 0);
  file.close();
  const { format, ...members } = jsonMembers(bytes);
  const record = members as unknown as NodeRecord;
  const damaged = (): TypeError =>
    new TypeError(`${path} is damaged and has no valid node identity: ${REPLACE_DATA}`);
  if (typeof format !== "number") throw damaged();
  if (format !== FORMAT && format !== FORMAT_WHILE_HALTED) throw new UnknownFormatError(path, format);
  const { incarnation, nodeId } = record;
  if (!Number.isSafeInteger(incarnation) || incarnation <= 0 || typeof nodeId !== "string") throw damaged();
  return record;
}

function newIncarnation(random: Random): number {
  const view = new DataView(random.bytes(8).buffer);
  return (view.getUint32(0) & 0x001f_ffff) * 0x1_0000_0000 + view.getUint32(4) || 1;
}

function randomName(random: Random): string {
  const hex = random.bytes(16).toHex();
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}
