import type { StoreAdmissionOptions } from "#cluster/membership/joining/store-admission.ts";
import { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { clusterJoinSecret } from "#core/sealing/join-secrets.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";

interface MembershipSources {
  readonly data: RequestThreadData;
  readonly main: Rpc<MainMethods>;
  readonly peers: ClusterEndpoint;
}

export function createMembership(
  thread: CoreResources,
  { data, main, peers }: MembershipSources,
): { verifier: MemberVerifier; membership: MembershipOperations } {
  const verifier = new MemberVerifier({
    thread,
    members: peers.members,
    logsForgeries: data.index === 0,
  });
  const sealJoinSecret = () => main.call("sealJoinSecret");
  const membership = new MembershipOperations({
    self: data.record.incarnation,
    thread,
    cluster: peers,
    verifier,
    reachesNoMembers: data.sharesStore && !data.addresses.isClustered,
    handOver: (to) => main.call("stepDown", { to }),
    makeJoinSecret: () => clusterJoinSecret({ ...thread, sealJoinSecret }),
  });
  return { verifier, membership };
}

/** For a node that becomes a member without joining. */
export function admissionOptions(
  thread: CoreResources,
  { data, peers }: Omit<MembershipSources, "main">,
  membership: Pick<StoreAdmissionOptions, "changes" | "verifier">,
): StoreAdmissionOptions {
  const { incarnation, nodeId } = data.record;
  const { clusterAddr, forwardingAddr, apiAddr, isClustered } = data.addresses;
  const contact = { incarnation, nodeId, clusterAddr, forwardingAddr };
  return {
    ...membership,
    thread: { ...thread, logger: thread.logger.named("join") },
    cluster: peers,
    redirectAddr: isClustered ? undefined : apiAddr,
    request: () => ({ ...contact, pins: [peers.credentials.pin] }),
  };
}
