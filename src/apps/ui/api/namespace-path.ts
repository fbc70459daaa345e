// Decides which requests go to the current namespace.

/** Per-namespace paths under `sys/`. The rest are cluster-wide. */
const OWN_SETTINGS =
  /^sys\/(?:auth|mounts|polic|capabilities|leases|renew|revoke|remount|internal\/(?:ui|specs)|namespaces|wrapping|tools|events|locked-users|managed-keys|mfa|control-group\/|plugins\/(?:catalog$|reload\/))/;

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
  return path.startsWith("sys/") && !OWN_SETTINGS.test(path) ? "" : namespace;
}
