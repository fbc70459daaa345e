import type { KeyWork, MountContext } from "#sdk/logical/mount-context.ts";

export interface KmipMount {
  readonly context: MountContext;
  readonly keyWork: KeyWork;
}
