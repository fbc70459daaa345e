// Settings of a node as a whole: threads, pid file, response headers, and paths that need no token.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { toBoundedInteger, toWords } from "#lib/config-reader/convert-value.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { readKmipNamespacePorts } from "./kmip-ports.ts";
import { MAX_REQUEST_THREADS } from "./max-threads.ts";
import type { TopLevelKey } from "./top-level.ts";

const MAX_STALE_MS = 24 * 3_600_000;
const FAMILIES = ["rekey", "generate-root", "generate-operation-token"];

export function readNode(root: Stanza<TopLevelKey>) {
  const threads = root.value("request_threads", toThreads);
  const disabling = [root.flag("disable_standby_reads"), root.flag("disable_performance_standby")];
  return {
    clusterName: readClusterName(root),
    uiEnabled: root.flag("ui") ?? false,
    /** `undefined`: derived from CPU and memory. */
    requestThreads: threads === 0 ? undefined : threads,
    pidFile: root.word("pid_file"),
    /** The directory of the initial snapshot schedule. `undefined`: none. */
    snapshotFolder: readSnapshotFolder(root),
    sendsHostname: root.flag("enable_response_header_hostname") ?? false,
    sendsRaftNodeId: root.flag("enable_response_header_raft_node_id") ?? false,
    /** `undefined`: not configured. */
    allowsApiAuditCreation: root.flag("unsafe_allow_api_audit_creation"),
    allowsAuditLogPrefix: root.flag("allow_audit_log_prefixing") ?? false,
    readsOnStandbys: !disabling.includes(true),
    staleReadsMs: root.durationMs("stale_reads", { min: 0, max: MAX_STALE_MS }) ?? 0,
    /** `undefined`: only in a cluster without DR sites. */
    staleReadsWithoutQuorum: root.flag("stale_reads_without_quorum"),
    kmipNamespacePorts: readKmipNamespacePorts(root),
    pausesBackgroundWork: root.flag("pause_background_work") ?? false,
    isInspectable: root.flag("introspection_endpoint") ?? false,
  };
}

/** Vault 2's list of path families that may be called without a token, as before 2.0. */
export function readOpenWithoutToken(root: Stanza<"enable_unauthenticated_access">): readonly string[] {
  return root.value("enable_unauthenticated_access", toFamilies) ?? [];
}

function toFamilies(value: HclValue): readonly string[] {
  return toWords(value).map((word) => {
    if (!FAMILIES.includes(word)) throw unfit(value, `must contain only these names: ${FAMILIES.join(", ")}`);
    return word;
  });
}

/** 0 means "auto". */
function toThreads(value: HclValue): number {
  if (toText(value) === "auto") return 0;
  return toBoundedInteger(value, { min: 1, max: MAX_REQUEST_THREADS });
}

function readSnapshotFolder(root: Stanza<TopLevelKey>): string | undefined {
  const folder = root.word("snapshot_folder");
  if (folder !== undefined && !folder.startsWith("/"))
    root.error("snapshot_folder", "must be an absolute path");
  return folder;
}

function readClusterName(root: Stanza<TopLevelKey>): string | undefined {
  const name = root.word("cluster_name");
  if (name !== undefined && !/^[^\p{Cc}]{1,128}$/u.test(name))
    root.error("cluster_name", "must be at most 128 characters");
  return name;
}
