import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { inRealTime } from "./real-time.ts";
import { rsaKeysFor } from "./rsa-keys.ts";
import type { TestNode } from "./test-node.ts";

/** A new key takes as long as an answer of a real server. */
export function keyWorkOf({ disk }: TestNode): KeyWork {
  const generateRsa = rsaKeysFor(disk);
  return {
    use: (work) => ownKeyWork.use(work),
    make: (work, request) => inRealTime(() => ownKeyWork.make(() => work(generateRsa), request)),
  };
}
