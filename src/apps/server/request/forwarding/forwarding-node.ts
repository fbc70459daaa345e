import type { SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import type { LeaderRequests } from "../leader-requests.ts";
import type { RequestQueues } from "../request-queues.ts";
import type { ServerServices } from "../server-services.ts";
import type { ConfirmedState } from "./confirmed-state.ts";
import type { MemberLinks } from "./member-links.ts";

/** The parts of a request thread that forwarding uses. */
export interface ForwardingNode {
  readonly thread: CoreResources;
  readonly data: Pick<RequestThreadData, "readsOnStandbys" | "storageType">;
  readonly parts: Pick<ServerServices, "pipeline" | "paths" | "tokens">;
  readonly links: MemberLinks;
  readonly leaderRequests: LeaderRequests;
  readonly queues: RequestQueues;
  readonly snapshots: Pick<SnapshotPort, "save">;
  readonly confirmed: ConfirmedState;
}
