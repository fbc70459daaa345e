// An open mount of ssh.
import type { Random } from "#lib/base/random.ts";
import type { KeyWork, MountLimits } from "#sdk/logical/mount-context.ts";

export interface SshMount {
  random: Random;
  work: KeyWork;
  limits: MountLimits;
  /** Hosts judge certificates by the real time of day. */
  wallMs: () => number;
}
