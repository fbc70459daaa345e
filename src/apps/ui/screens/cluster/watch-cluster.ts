// The members of the cluster, as seen by the leader and by this browser: a broken connection shows a node's
// failure before the leader notices it.
import { useState } from "preact/hooks";
import { numberOf, objectOf, textOf } from "../../api/json.ts";
import { addressOfNode, contacts, expectNodes, withoutContactMs } from "../../api/nodes.ts";
import { hasStatus } from "../../api/read.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useStore } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import type { Member } from "./tolerance.ts";

export interface ClusterNode extends Member {
  /** The address for other members. */
  readonly address: string;
  /** The address for this browser; empty for the web UI's origin, or `UNKNOWN`. */
  readonly from: string;
  readonly isLeader: boolean;
  /** Empty without DR sites. */
  readonly site: string;
  /** Its zone and host, as far as they are known. */
  readonly place: string;
  readonly roundTripMs: number;
  /** Log entries that it has not received yet. */
  readonly lag: number;
  readonly version: string;
}

export interface ClusterView {
  /** Empty after an error: what the leader said before may no longer be true. */
  readonly nodes: readonly ClusterNode[];
  readonly error: unknown;
  /** When the leader last reported the members; empty if it never has. */
  readonly answered: string;
}

export const AUTOPILOT = "sys/storage/raft/autopilot/state";
/** Together with the duration of a request, a failure is shown within a second. */
const POLL_MS = 500;
/** Longer than an election takes. */
const TIMEOUT_MS = 2500;
/** A node that hangs keeps its connections. A healthy one responds to the leader several times a second. */
const SILENT_MS = 900;

/** The leader learns a node's API address from that node, so it may not know that of a failed one. */
export const UNKNOWN = "unknown";

export function useCluster(pollMs = POLL_MS): ClusterView | undefined {
  const [view, setView] = useState<ClusterView | undefined>(undefined);
  useStore(contacts);
  useEvery(pollMs, async () => {
    try {
      setView({ nodes: await readNodes(), error: undefined, answered: new Date().toISOString() });
    } catch (error) {
      setView((before) => ({ nodes: [], error, answered: before?.answered ?? "" }));
      // Retrying a forbidden request would fill the audit log.
      return !hasStatus(error, 403);
    }
    return true;
  });
  return view && { ...view, nodes: view.nodes.map(withOwnContact) };
}

function withOwnContact(node: ClusterNode): ClusterNode {
  const ownMs = withoutContactMs(node.from);
  return ownMs === undefined
    ? node
    : { ...node, withoutContactMs: Math.max(ownMs, node.withoutContactMs ?? 0) };
}

async function readNodes(): Promise<readonly ClusterNode[]> {
  const { data } = await sendIfAllowed({
    method: "GET",
    path: AUTOPILOT,
    isQuiet: true,
    limitMs: TIMEOUT_MS,
  });
  const servers = Object.values(objectOf(data.servers)).map(objectOf);
  const last = Math.max(0, ...servers.map((server) => numberOf(server.last_index)));
  const nodes = servers.map((server): ClusterNode => {
    const lastContactMs = durationMs(textOf(server.last_contact));
    return {
      id: textOf(server.id),
      address: textOf(server.address),
      from:
        server.connected === false && !server.api_address
          ? UNKNOWN
          : addressOfNode(textOf(server.api_address)),
      isLeader: server.status === "leader",
      isVoter: server.node_type === "voter",
      isHealthy: server.healthy === true,
      // Only members of a DR site have a round trip time. For others, the field names their zone.
      site: server.round_trip_ms === undefined ? "" : textOf(server.redundancy_zone),
      place: [textOf(server.zone), textOf(server.host)].filter(Boolean).join(" · "),
      roundTripMs: numberOf(server.round_trip_ms),
      withoutContactMs: server.connected === false || lastContactMs > SILENT_MS ? lastContactMs : undefined,
      lag: last - numberOf(server.last_index),
      version: textOf(server.version),
    };
  });
  nodes.sort((a, b) => a.id.localeCompare(b.id));
  expectNodes(nodes.map(({ from }) => from).filter((from) => from !== UNKNOWN));
  return nodes;
}

const UNITS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, µs: 0.001, ns: 0 };

/** Such as "1m2.5s". */
function durationMs(text: string): number {
  const parts = text.matchAll(/([\d.]+)(ms|µs|ns|h|m|s)/g);
  return [...parts].reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (UNITS[unit] ?? 0), 0);
}
