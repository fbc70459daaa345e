/** A bug put into a copy of the sources, to see whether the simulator finds it. */
export interface PlantedBug {
  readonly name: string;
  /** The consequence of the bug, or a project in which it has occurred. */
  readonly story: string;
  readonly patches: readonly Patch[];
  /** Default: the simulation of one site. */
  readonly simulation?: "sites";
}

/** Replaces the only place in `file` that reads `find`. */
export interface Patch {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}
