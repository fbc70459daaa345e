// Decides which requests go to the current namespace.

/**
 * The paths that exist only in the root namespace. A test compares them with the server's declarations. If
 * one is missing, the server rejects the request, so the web UI never acts on the root namespace by mistake.
 */
const CLUSTER_WIDE =
  /^sys\/(?:audit|conditions|config|decode-token|experiments|generate-root|ha-status|health|host-info|import|in-flight-req|init|internal\/(?:counters|inspect|last-uses|site|verification)|key-status|leader|leases\/(?:pause|release)|loggers|metrics|monitor|plugins\/(?:pins|runtimes)|pprof|quotas|rekey|replication|rotate|seal|site|step-down|storage|unseal|verification|version-history)/;

/** Paths about the session itself, which policies allow only in the token's namespace. */
const OF_SESSION = /^(?:sys\/(?:wrapping|tools|capabilities-self$)|auth\/token\/[a-z]+-self$)/;

/** Paths of namespaces with trailing slash; "": the root. */
interface Whereabouts {
  readonly namespace: string;
  /** The token's namespace. */
  readonly home: string;
}

/** The namespace that a request goes to. */
export function namespaceOf(path: string, { namespace, home }: Whereabouts): string {
  if (OF_SESSION.test(path) && namespace.startsWith(home)) return home;
  return CLUSTER_WIDE.test(path) ? "" : namespace;
}
