import type { MountContext } from "#sdk/logical/mount-context.ts";

export type BrokerMount = Pick<MountContext, "path" | "pause" | "commitPart">;
