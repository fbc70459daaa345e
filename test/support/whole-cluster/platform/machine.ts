// A simulated host: its address, clocks and disk.

import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import type { FaultPoint } from "./fault-points.ts";
import { FileSystem } from "./file-system.ts";
import type { Network } from "./network.ts";
import type { Thread } from "./thread.ts";
import type { World } from "./world.ts";

/** The true time at which each simulation begins. */
export const EPOCH_MS = Date.UTC(2030, 0, 1);

export class Machine {
  readonly world: World;
  readonly network: Network;
  readonly name: string;
  readonly address: string;
  readonly files: FileSystem;
  hasPower = true;
  clockErrorMs = 0;
  /** Of a sync or another asynchronous disk operation, on average. */
  diskMs = 1;
  /** Of an asynchronous operation with a private key. */
  cryptoMs = 2;
  starts = 0;
  /** Sees each message when its signature begins on libuv's pool. */
  onSign: (message: Uint8Array) => void = () => {};
  connectToBackend: ((thread: Thread) => SharedStore) | undefined;
  onFaultPoint: (thread: Thread, point: FaultPoint, subject: unknown) => void = () => {};

  constructor(network: Network, name: string, address: string) {
    this.world = network.world;
    this.network = network;
    this.name = name;
    this.address = address;
    this.files = new FileSystem(() => this.wallMs);
    network.machines.set(address, this);
  }

  get wallMs(): number {
    return Math.floor(EPOCH_MS + this.world.nowMs + this.clockErrorMs);
  }
}
