// What one row of the catalog declares.

/** `fail`: requests fail now, or will without action. `warn`: the cluster has less margin or safety. */
export type Severity = "warn" | "fail";

/** What a condition does to its node. The verdict and the remedies depend on these, not on names. */
export type Effect =
  | "out-of-raft"
  | "not-serving"
  | "not-storing"
  | "slows-writes"
  /** The node may catch up or respond, but nothing should depend on that. */
  | "unreliable"
  /** The next node to start may meet it too, and then not serve. */
  | "fails-starts"
  /** The verdict takes these two from the node's sealing and links, which are announced sooner. */
  | "sealed"
  | "cut-off";

/** For scripts. Those that concern a node apply to the condition's. `repair`: what the text describes. */
export type Action =
  | "repair"
  | "wait"
  | "start"
  | "unseal"
  | "reconnect"
  | "restart"
  | "remove"
  | "add-node"
  | "roll-back"
  | "recover"
  | "fail-over";

export interface ConditionKind {
  readonly title: string;
  /** Relative to `docs/`. */
  readonly page: string;
  readonly severity: Severity;
  /** Empty: the node still counts as serving, storing and voting. */
  readonly effects: readonly Effect[];
  /** The conditions or effects that can cause it, and are listed first. They form no cycle. */
  readonly follows?: readonly string[];
  /** Shown without a token, because unauthenticated paths or their errors reveal the same. */
  readonly isPublic?: true;
  /** Advice on the setup, rather than an incident. */
  readonly isSetup?: true;
  /** Derived from the leader's view of the members, whatever a node reports. */
  readonly isObservedByOthers?: true;
  /** The paths that decide who may see the subject, for findings that carry none. */
  readonly revealedBy?: (place: {
    readonly mount?: string | undefined;
    readonly subject?: string | undefined;
  }) => readonly string[] | undefined;
  /** Names nothing, so it also stands in for a cause that the caller may not see. */
  readonly meaning: string;
  /** Safe in every state of the cluster. remedies.ts words some of them for the current one. */
  readonly remedy: string;
  /** Default: `repair`. */
  readonly action?: Action;
}
