// Why a pod is not admitted. Its event shows the message, so each one says what to change.

/** The prefixes are those of vault-k8s: alerts and runbooks match them. */
const STAGES = {
  switch: "error checking if should inject agent",
  namespace: "error with request namespace",
  defaults: "error adding default annotations",
  agent: "error creating new agent sidecar",
  validation: "error validating agent configuration",
  patch: "error creating patch for agent",
} as const;

export type Stage = keyof typeof STAGES;

export class Rejection extends Error {
  /** Advice apart from the message, since scripts and alerts look for the exact message of vault-k8s. */
  readonly remedy: string | undefined;

  constructor(stage: Stage, reason: string, remedy?: string) {
    super(`${STAGES[stage]}: ${reason}`);
    this.name = "Rejection";
    this.remedy = remedy;
  }
}
