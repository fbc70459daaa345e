// Requests of this node itself. Like those of clients they are sent to the leader and audited, but they need
// no token, since unsealed members have proved to each other that they have the barrier's keys.
import type { ClusterAddresses } from "#cluster/membership/network/addresses.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { writeOutcome } from "#http-api/write-response.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import type { Connection } from "#lib/base/connection.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { WriteAsNode } from "../listener-certificates/issue-certificate.ts";
import type { Forwarder } from "./forwarding/forwarder.ts";
import type { NodeRequester } from "./node-requester.ts";

/** Longer than an election. */
const TIMEOUT_MS = 30_000;
const UNKNOWN_OUTCOME = 409;

/** The client address that the audit log shows for a request of this node. */
export function ownConnection({ clusterAddr }: Pick<ClusterAddresses, "clusterAddr">): Connection {
  return { remoteAddress: parseMemberAddress(clusterAddr)?.host ?? "", remotePort: 0 };
}

/** @param node where its address is for the audit log */
export function requestsOfNode(
  forwarder: Forwarder,
  { monotonicMs }: Pick<CoreResources, "monotonicMs">,
  node: Pick<ClusterAddresses, "clusterAddr">,
): NodeRequester {
  const own = ownConnection(node);
  return async ({ operation, path, parameters, connection = own }) => {
    const untilMs = monotonicMs() + TIMEOUT_MS;
    const outcome = await forwarder.handle({
      id: randomUuid(),
      operation,
      path,
      namespace: ROOT_NAMESPACE,
      parameters: new Map(Object.entries(parameters)),
      token: undefined,
      isFromNode: true,
      connection,
      headers: { get: () => undefined, names: () => [] },
      remainingMs: () => untilMs - monotonicMs(),
    });
    const { status, body } = await writeOutcome(outcome);
    const { data, errors } = body === undefined ? {} : JSON.parse(await new Response(body).text());
    if (status === 200) return data ?? {};
    const reason = errors?.join("; ") || `the leader responded with status ${status}`;
    throw new VaultError(status === UNKNOWN_OUTCOME ? "outcome_unknown" : "upstream_failed", reason, {
      data,
    });
  };
}

export function internalWrites(ask: NodeRequester): WriteAsNode {
  return (path, parameters) => ask({ operation: "update", path, parameters });
}
