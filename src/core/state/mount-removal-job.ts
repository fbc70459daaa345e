// The job that deletes a mount's records. It exists from the commit that disables the mount until the last of
// them is gone, so readers can ignore records that it has not reached yet.
import { jobKey } from "./job-record.ts";

export const MOUNT_REMOVAL = "mount-removal";

export function mountRemovalId(mountUuid: string): string {
  return `${MOUNT_REMOVAL}-${mountUuid}`;
}

/** With UUID "", the prefix of all such jobs. */
export function mountRemovalKey(mountUuid: string): string {
  return jobKey(mountRemovalId(mountUuid));
}
