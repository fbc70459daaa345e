// Reported versions. Clients branch on the Vault version; `+ent` would make them expect Enterprise features.

/** As in package.json (a test compares them). */
export const COFFER_VERSION = "0.8.0";

/** The Vault version whose API is implemented. */
export const VAULT_VERSION = "1.21.4";

/** Reported as the build date of that version. */
export const BUILD_DATE = "2026-11-23T00:00:00Z";

/** Set by scripts/build/bundle.ts when it builds the program. */
declare const BUILT_FROM_COMMIT: string | undefined;

/** Identifies a build during an upgrade. `unknown` for unbundled sources or those without git history. */
export const COFFER_COMMIT: string = typeof BUILT_FROM_COMMIT === "string" ? BUILT_FROM_COMMIT : "unknown";

/** What `version` prints. Other programs parse "Vault v1.2.3" to find out which features are available. */
export function versionLine(program: string, commit = COFFER_COMMIT): string {
  const coffer = `Coffer v${COFFER_VERSION}`;
  const built = commit === "unknown" ? "" : `, commit ${commit}`;
  return /\bvault$/.test(program)
    ? `Vault v${VAULT_VERSION} (${coffer}${built})`
    : `${coffer} (compatible with Vault v${VAULT_VERSION}${built})`;
}

/** Version and commit as one semantic version, which members report to each other. */
export const COFFER_BUILD =
  COFFER_COMMIT === "unknown" ? COFFER_VERSION : `${COFFER_VERSION}+${COFFER_COMMIT}`;

const TOO_OLD = /^0\.[0-6]\./;

/** @returns why this version does not run beside a member of that one, if so */
export function whyTooOld(version = ""): string | undefined {
  if (!TOO_OLD.test(version)) return undefined;
  return `version ${COFFER_VERSION} runs only beside 0.7 or later, not ${version}: upgrade the cluster to 0.7 first, or stop all nodes and upgrade them together`;
}
