// What the record of a mount stores about the plugin that serves it.
import type { SpecialPaths } from "#sdk/logical/special-paths.ts";

export interface MountedPlugin {
  /** The requested version; "": the pinned one, or the one registered without a version. */
  readonly version: string;
  /** The binary that was started last. */
  readonly running: { readonly version: string; readonly sha256: string };
  /** As the plugin reported them. They are stored so that any node can authorize without the plugin. */
  readonly paths: SpecialPaths;
  /** The UUID by which the plugin names its records; absent: the mount's. Imported mounts keep theirs. */
  readonly backendUuid?: string;
  /** Id of the last reload. A process started before it is replaced. */
  readonly reloadId?: string;
}
