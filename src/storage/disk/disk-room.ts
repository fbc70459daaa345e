// A thread's view of the data disk. Work that was already accepted never fails for lack of space: it asks for
// space, which the main thread releases from the reserve file, and waits.
import type { NodeStatus } from "../shared/node-status.ts";
import { type DiskSpaceLevel, diskSpaceOf } from "./disk-space.ts";

export class DiskRoom {
  readonly #status: Pick<NodeStatus, "get" | "add">;

  constructor(status: Pick<NodeStatus, "get" | "add">) {
    this.#status = status;
  }

  /** As of the main thread's last check. */
  get level(): DiskSpaceLevel {
    return diskSpaceOf(this.#status.get("diskRoom"));
  }

  /** Asks for this much free space until the result is disposed. */
  want(bytes: number): Disposable {
    this.#status.add("diskWanted", bytes);
    return { [Symbol.dispose]: () => void this.#status.add("diskWanted", -bytes) };
  }
}
