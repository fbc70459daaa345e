// This node's identity: its record in node.json and its credentials. Both exist before other threads start.
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import type { JoinRequest } from "./joining/join-protocol.ts";
import type { ClusterAddresses } from "./network/addresses.ts";
import { type NodeCredentials, openCredentials } from "./network/node-credentials.ts";
import { NodeFile, type NodeRecord } from "./node-file.ts";

export interface OwnIdentityOptions {
  readonly dataDirectory: string;
  /** As configured; `undefined` leaves the name to the node. */
  readonly nodeId: string | undefined;
  readonly site: string | undefined;
  readonly addresses: ClusterAddresses;
}

export class OwnIdentity {
  readonly #addresses: ClusterAddresses;
  readonly #file: NodeFile;
  readonly #credentials: NodeCredentials;

  private constructor(addresses: ClusterAddresses, file: NodeFile, credentials: NodeCredentials) {
    this.#addresses = addresses;
    this.#file = file;
    this.#credentials = credentials;
  }

  /** Reads or creates record and credentials. @throws UnknownFormatError, DiskError */
  static async open({ dataDirectory, nodeId, site, addresses }: OwnIdentityOptions): Promise<OwnIdentity> {
    const file = NodeFile.open(new NodeDisk(), dataDirectory, { nodeId, random: secureRandom });
    if (file.record.site !== site) file.update({ site });
    return new OwnIdentity(addresses, file, await openCredentials(dataDirectory, file.record.nodeId));
  }

  get record(): NodeRecord {
    return this.#file.record;
  }

  get isRemoved(): boolean {
    return this.#file.record.isRemoved === true;
  }

  get joinRequest(): Omit<JoinRequest, "isNonVoter"> {
    const { incarnation, nodeId, site } = this.#file.record;
    const { clusterAddr, forwardingAddr } = this.#addresses;
    const pins = [this.#credentials.pin];
    return { incarnation, nodeId, site, clusterAddr, forwardingAddr, pins };
  }

  /** Durable when it returns. */
  update(changes: Parameters<NodeFile["update"]>[0]): void {
    this.#file.update(changes);
  }
}
