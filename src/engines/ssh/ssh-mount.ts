import type { Random } from "#lib/base/random.ts";
import type { KeyWork, MountLimits } from "#sdk/logical/mount-context.ts";

export interface SshMount {
  random: Random;
  work: KeyWork;
  limits: MountLimits;
  /** Hosts validate certificates against wall-clock time. */
  wallMs: () => number;
}
