// Derives a server's configuration from sources, environment and flags. Reads no files.
import { isLoopbackHost } from "#lib/address/host-port.ts";
import type { NetworkAddress } from "#lib/address/network-address.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { type ConfigProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import {
  Environment,
  type EnvironmentVariables,
  type ReadContext,
  type Setting,
  type Settings,
} from "#lib/config-reader/read-context.ts";
import { type SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { unknownKeyAdvisor } from "#lib/config-reader/unknown-key.ts";
import { readAddresses } from "./addresses.ts";
import { ALL_STANZAS } from "./all-stanzas.ts";
import { readAuditDevices } from "./audit.ts";
import { type ConfigSource, flagValues, parseSources } from "./files/config-sources.ts";
import { readSelfInit } from "./initialize/initialize.ts";
import { readKmsLibraries } from "./kms-library.ts";
import { readLeases, readMaxRequestDurationMs } from "./leases.ts";
import { readListeners, rejectClusterPortOverlap } from "./listener.ts";
import { readLog } from "./log.ts";
import { readNode, readOpenWithoutToken } from "./node.ts";
import { readPlugins } from "./plugins.ts";
import { readSeals } from "./seal.ts";
import { readServiceRegistration } from "./service-registration.ts";
import { readScheduleBlocks } from "./snapshot-schedules.ts";
import { withStorageAddresses } from "./storage/storage-addresses.ts";
import { readStorage } from "./storage.ts";
import { readTelemetry } from "./telemetry.ts";
import { TOP_LEVEL, type TopLevelKey } from "./top-level.ts";
import { readUserLockouts } from "./user-lockout.ts";

/** Without one of these keys, a node would accept, reveal or leave unrecorded more than with it. */
const RESTRICTING_KEYS = new RegExp(
  `^(?:${[
    "audit|chroot_namespace|kmip_namespace_ports|metrics_only|socket_(?:mode|user|group)",
    "(?:max|default)_lease_ttl|max_(?:request|json)_\\w+|user_lockout|lockout_\\w+|plugin_(?:user|file_\\w+)",
    "tls_(?:require_and_verify_client_cert|client_ca_file|min_version|cipher_suites)",
    "redact_\\w+|disallow_metrics|disable_unauthed_\\w+|proxy_protocol_\\w+|x_forwarded_for_reject_\\w+",
  ].join("|")})$`,
);

export type ServerConfig = SettingsOf<typeof readServer> & {
  /** Directories passed to -config: every *.hcl and *.json in them is read. */
  readonly folders?: readonly string[];
};

export interface ConfigInputs {
  /** In order: the last value of a key applies, and repeatable blocks add up. */
  readonly sources: readonly ConfigSource[];
  /** Used instead of the sources. */
  readonly tree?: HclObject | undefined;
  readonly environment: EnvironmentVariables;
  /** By name without a dash: `log-level`. */
  readonly flags?: Readonly<Record<string, string | undefined>>;
  readonly networkAddresses: readonly NetworkAddress[];
  /** Whether a running server reads its files again (SIGHUP). */
  readonly reloading?: boolean;
  readonly isDev?: boolean;
}

export interface ConfigDecision {
  /** Set exactly when `errors` is empty. */
  readonly config: ServerConfig | undefined;
  /** Any error prevents startup. Sorted by file and line. */
  readonly errors: readonly ConfigProblem[];
  readonly warnings: readonly ConfigProblem[];
  /** Known keys without effect. */
  readonly notes: readonly ConfigProblem[];
  readonly settings: Settings;
  /** All sources merged, for sys/config/state/sanitized. */
  readonly tree: HclObject;
}

export function decideConfig(inputs: ConfigInputs): ConfigDecision {
  const problems = new ProblemList();
  const settings = new Map<string, Setting>();
  const tree = inputs.tree ?? parseSources(inputs.sources, problems);
  const context: ReadContext = {
    problems,
    settings,
    environment: new Environment(inputs.environment),
    flags: flagValues(inputs.flags ?? {}),
    reloading: inputs.reloading ?? false,
    networkAddresses: inputs.networkAddresses,
    adviseOnUnknown: unknownKeyAdvisor(ALL_STANZAS, RESTRICTING_KEYS),
  };
  // After a syntax error, many keys would be reported as missing.
  const isReadable = problems.of("error").length === 0;
  const config = isReadable
    ? readServer(
        new Stanza(TOP_LEVEL, { object: withStorageAddresses(tree), path: "", field: "" }, context),
        inputs.isDev ?? false,
      )
    : undefined;
  const errors = problems.of("error");
  return {
    config: errors.length === 0 ? config : undefined,
    errors,
    warnings: problems.of("warning"),
    notes: problems.of("note"),
    settings,
    tree,
  };
}

function readServer(root: Stanza<TopLevelKey>, isDev: boolean) {
  const openWithoutToken = readOpenWithoutToken(root);
  const declared = readStorage(root);
  // File storage opens no cluster port, and its Vault configurations often repeat the API address there.
  const rejectsClusterClashes = declared?.type !== "file";
  const listeners = readListeners(root, {
    rejectsClusterClashes,
    maxRequestDurationMs: readMaxRequestDurationMs(root),
    openWithoutToken,
  });
  if (openWithoutToken.length > 0 && listeners.some(({ address }) => !isLoopbackHost(address.host))) {
    root.warn("enable_unauthenticated_access", "allows these operations without a token");
  }
  const seals = readSeals(root);
  const rest = {
    listeners,
    openWithoutToken,
    addresses: readAddresses(root, listeners, rejectsClusterClashes),
    leases: readLeases(root),
    telemetry: readTelemetry(root),
    serviceRegistration: readServiceRegistration(root),
    userLockouts: readUserLockouts(root),
    auditDevices: readAuditDevices(root),
    scheduleBlocks: readScheduleBlocks(root),
    log: readLog(root),
    node: readNode(root),
    /** `undefined`: no plugin may run. */
    plugins: readPlugins(root),
    kmsLibraries: readKmsLibraries(root),
    selfInit: readSelfInit(root, { storage: declared, sealType: seals?.seal.type, isDev }),
  };
  const isAlone = rest.addresses.clusteringDisabled && declared?.sharedStore !== undefined;
  const storage = declared && isAlone ? { ...declared, cluster: undefined } : declared;
  if (storage?.cluster) rejectClusterPortOverlap(root, listeners, rest.addresses.clusterAddr);
  if (storage?.cluster && rest.addresses.clusteringDisabled) {
    root.error(
      "disable_clustering",
      `cannot be true with storage ${storage.type}, which requires the cluster port`,
    );
  }
  root.finish();
  return storage === undefined || seals === undefined ? undefined : { storage, ...seals, ...rest };
}
