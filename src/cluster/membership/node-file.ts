// node.json: the node's identity, and the cluster that it belongs to. Raft knows the node by its incarnation,
// a random number that is made once for a data directory. Operators know it by its node id, which another
// data directory may get again: a node that lost its data must not be taken for the one that voted before.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Random } from "#lib/base/random.ts";
import type { KnownMembers, Lineage } from "#raft/grpc/peer-protocol.ts";
import type { Disk } from "#storage/disk/disk.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { OutdatedDataError } from "#storage/storage-errors.ts";

const FORMAT = 2;
/** While a node is halted, versions that know nothing of that must not start it. */
const FORMAT_WHILE_HALTED = 3;
const FORMAT_WITHOUT_CLUSTER = 1;
const NAME = "node.json";

export type ClusterIds = Lineage;

/** Why a node takes no part in Raft, though it is a member. Each can be gone on with after a crash. */
export type Halt =
  /** Its site is about to take over: the end of its log must not change any more. */
  | { readonly kind: "pledged"; readonly pledge: string; readonly rival?: Lineage }
  /** It is about to be the only voter of its lineage. */
  | { readonly kind: "leads"; readonly changes: string }
  /**
   * Its lineage was replaced, and its data are still those of `former`.
   * `state`: the folder of the new one's state; if that is in use, the log is still the old one.
   */
  | { readonly kind: "follows"; readonly former: Lineage; readonly state?: string }
  /** Two sites have taken over without knowing of each other: an operator decides which goes on. */
  | { readonly kind: "rival"; readonly rival: Lineage };

/** Canceling a failover does not resolve a conflict with a rival primary. */
export function haltAfterWithdrawal(halt: Halt | undefined): Halt | undefined {
  return halt?.kind === "pledged" && halt.rival ? { kind: "rival", rival: halt.rival } : undefined;
}

export interface NodeRecord {
  /** A safe integer above 0. */
  readonly incarnation: number;
  /** The name that operators use. */
  readonly nodeId: string;
  /** As configured at the last start. */
  readonly site?: string | undefined;
  /** `undefined` until the node begins or joins one. */
  readonly cluster?: ClusterIds;
  /** The members of the cluster that admitted the node, until it has the state with their records. */
  readonly introduction?: KnownMembers;
  /** Log and state exist. Without them the node must not start: it could break its promises as a voter. */
  readonly isSettled?: boolean;
  /** The node was removed from its cluster, and must not take part again with these data. */
  readonly isRemoved?: boolean;
  readonly halt?: Halt | undefined;
  /**
   * The node came over from a replaced lineage, and does not campaign before it has applied this entry: the
   * voters that it knows until then are a majority without the new site.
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
   * Reads the file; makes it for a new node.
   * @param nodeId as configured; without it the node keeps the one it has, or makes one
   * @throws UnknownFormatError, OutdatedDataError, DiskError; TypeError when the file is not what was written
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
    if (found === undefined) file.#write();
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

  /** Durable when it returns. */
  replace(record: NodeRecord): void {
    this.#record = record;
    this.#write();
  }

  #write(): void {
    const path = `${this.#directory}/${NAME}`;
    const temporary = `${path}.new`;
    if (this.#disk.exists(temporary)) this.#disk.unlink(temporary);
    const file = this.#disk.open(temporary, "create");
    const format = this.#record.halt ? FORMAT_WHILE_HALTED : FORMAT;
    file.write([utf8(`${JSON.stringify({ format, ...this.#record })}\n`)], 0);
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
  const parsed: unknown = JSON.parse(utf8Text(bytes));
  const { format, ...record } = (
    typeof parsed === "object" && parsed !== null ? parsed : {}
  ) as NodeRecord & {
    format?: unknown;
  };
  if (format === FORMAT_WITHOUT_CLUSTER) throw new OutdatedDataError(`${path} names no cluster`);
  if (format !== FORMAT && format !== FORMAT_WHILE_HALTED) throw new UnknownFormatError(path, Number(format));
  const { incarnation, nodeId } = record;
  if (!Number.isSafeInteger(incarnation) || incarnation <= 0 || typeof nodeId !== "string") {
    throw new TypeError(`${path} has no valid node identity`);
  }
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
