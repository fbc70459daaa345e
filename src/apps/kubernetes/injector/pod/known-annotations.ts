// Warns about unknown annotations: a misspelled name would otherwise be ignored, and the pod would start with
// the wrong file.
import { MAX_TYPOS, typosBetween } from "#lib/config-reader/unknown-key.ts";
import { type Annotations, PREFIX } from "./annotations.ts";
import { Rejection } from "./rejection.ts";

const EXACT =
  `agent-auto-auth-exit-on-err agent-cache-enable agent-cache-exit-on-err agent-cache-listener-port
  agent-cache-use-auto-auth-token agent-configmap agent-copy-volume-mounts agent-disable-idle-connections agent-disable-keep-alives
  agent-enable-quit agent-extra-secret agent-image agent-init-first agent-init-json-patch agent-inject agent-inject-containers
  agent-inject-default-template agent-inject-status agent-inject-token agent-json-patch agent-limits-cpu agent-limits-ephemeral
  agent-limits-mem agent-native-sidecar agent-pre-populate agent-pre-populate-only agent-request-namespace agent-requests-cpu
  agent-requests-ephemeral agent-requests-mem agent-revoke-grace agent-revoke-on-shutdown agent-run-as-group agent-run-as-same-user
  agent-run-as-user agent-service-account-token-volume-name agent-set-security-context agent-share-process-namespace auth-max-backoff
  auth-min-backoff auth-path auth-type ca-cert ca-key client-cert client-key client-max-retries client-timeout error-on-missing-key
  go-max-procs log-format log-level namespace preserve-secret-case proxy-address role secret-volume-path service
  template-config-exit-on-retry-failure template-lease-renewal-threshold template-max-connections-per-host
  template-config-check-format template-static-secret-render-interval tls-secret tls-server-name tls-skip-verify`.split(
    /\s+/,
  );
/** Prefixes of annotations whose suffix the pod's author chooses. */
const BEGINNINGS =
  `agent-inject-command- agent-inject-file- agent-inject-perms- agent-inject-secret- agent-inject-template-file-
  agent-inject-template- agent-telemetry- agent-template-left-delim- agent-template-right-delim- auth-config- error-on-missing-key-
  preserve-secret-case- secret-volume-path-`.split(/\s+/);
/** Ignoring one of these would let more containers or users read the secrets. */
const RESTRICTS = /^agent-inject-(?:containers$|perms-)/;
const MAX_WARNINGS = 10;

/** One warning for each annotation that has no effect. @throws Rejection for a misspelled restriction */
export function unknownAnnotations(annotations: Annotations): string[] {
  const unknown = annotations.below("").flatMap(([name]) => {
    if (EXACT.includes(name) || BEGINNINGS.some((beginning) => name.startsWith(beginning))) return [];
    const near = nearest(name);
    const advice = near === undefined ? "it has no effect" : `did you mean ${near}?`;
    const message = `unknown annotation ${PREFIX}${name}: ${advice}`;
    if (near !== undefined && RESTRICTS.test(near)) throw new Rejection("agent", message);
    return [message];
  });
  return unknown.slice(0, MAX_WARNINGS);
}

function nearest(name: string): string | undefined {
  const beginnings = BEGINNINGS.map((beginning) => {
    // The author's suffix starts after the same number of words.
    const words = beginning.split("-").length - 1;
    const given = name.split("-", words).join("-");
    return { known: beginning + name.slice(given.length + 1), typos: typosBetween(`${given}-`, beginning) };
  });
  const all = [...EXACT.map((known) => ({ known, typos: typosBetween(name, known) })), ...beginnings];
  const [best] = all.filter(({ typos }) => typos <= MAX_TYPOS).sort((a, b) => a.typos - b.typos);
  return best?.known;
}
