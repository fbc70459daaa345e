import type { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import type { JoiningPort } from "#cluster/membership/joining/join-target.ts";
import type { Failover } from "#cluster/membership/lineage/failover.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import type { LoadedSnapshots } from "#core/model/snapshot-reads.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import type { NodePort } from "#core/sealing/node-port.ts";
import type { QuorumPort } from "#core/sealing/quorum/quorum-methods.ts";
import type { SealProbe } from "#core/sealing/replaced-keys.ts";
import type { PluginPrograms } from "#core/state/plugin-registration.ts";
import type { LastUses } from "#core/tokens/last-uses.ts";
import type { ConditionSource } from "#core/verification/conditions/conditions-path.ts";
import type { PluginPort } from "#plugins/mount/plugin-port.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { AuditSettings } from "../main/node-settings.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import type { ActivitySearch } from "./activity-search.ts";
import type { EffectServices } from "./effect-services.ts";
import type { IdentityTokens } from "./identity-tokens.ts";
import type { NodePorts } from "./kmip/node-ports.ts";

export interface AssembleOptions {
  data: NodePorts & Pick<RequestThreadData, "record" | "dataDirectory" | "maxEntryBytes">;
  thread: CoreResources;
  members: Pick<ClusterMembers, "ids">;
  audit: AuditBroker;
  /** Read with every call, since SIGHUP changes them. */
  auditRules: AuditSettings;
  activity: ActivitySearch;
  node: NodePort & JoiningPort & { readonly quorum: QuorumPort; readonly probeSeal: SealProbe };
  membership: MembershipOperations;
  /** Promotes this node's DR site. */
  failover: Failover;
  telemetry: RequestTelemetry;
  conditions: ConditionSource;
  /** Default: true. */
  isAudited?: boolean;
  plugins: PluginPrograms & PluginPort;
  lastUses?: LastUses;
  loadedSnapshots?: LoadedSnapshots;
  /** Snapshots and imports. */
  archivePaths: readonly AnyPath<unknown>[];
}

export interface ServerServices extends CoreServices {
  identityTokens: IdentityTokens;
  effectServices: EffectServices;
}

/** The parts that the paths of `sys/` need. */
export type SystemPathServices = Omit<ServerServices, "pipeline" | "nodeRoutes" | "paths">;
