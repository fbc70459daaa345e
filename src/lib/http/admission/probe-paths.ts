/** Monitoring and operators must reach an overloaded node, so these overtake a burst and have a reserve. */
export const PROBE_PATHS: ReadonlySet<string> = new Set(
  ["health", "leader", "metrics", "seal", "seal-status", "step-down", "unseal"].map((name) => `sys/${name}`),
);

/** The same paths in a request line. */
export const PROBE_TARGET = new RegExp(`^/v1/(?:${[...PROBE_PATHS].join("|")})(?:\\?|$)`);
