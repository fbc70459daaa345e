// The Kubernetes Secret that a resource describes.

/** By the keys of the Secret. */
export type SecretData = ReadonlyMap<string, Uint8Array>;

export interface Target {
  readonly name: string;
  /**
   * `own`: created, and deleted with the resource. `leave`: created, and never deleted. `fill`: an existing
   * Secret, whose content is replaced. `merge`: an existing Secret, which gets further keys. `merge or own`:
   * `merge` if it exists, otherwise `own`.
   */
  readonly policy: "own" | "leave" | "fill" | "merge" | "merge or own";
  /** Whether a Secret without an owner may be taken over. */
  readonly takesOver: boolean;
  readonly type: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly isImmutable?: boolean;
}
