// Reads the figures of all nodes repeatedly and keeps those of the last minutes. The server collects them,
// because the browser may reach only a load balancer.
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { isAllowed } from "../../state/capabilities.ts";
import { Store, useStore } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import { type History, readFigures, withReading } from "./figures.ts";

const SAMPLE_MS = 2000;
const TIMEOUT_MS = 4000;

/** Kept while other screens are open. */
const history = new Store<History>({ times: [], nodes: new Map(), sealed: [], isRejected: false });

export function useFigures(): History {
  useEvery(SAMPLE_MS, async () => {
    const nodes = (await isAllowed("sys/metrics", ["read"])) ? await readNodes() : "forbidden";
    if (nodes === "forbidden") {
      history.set({ ...history.value, isRejected: true });
      return false;
    }
    const sealed = Object.keys(nodes).filter((id) => objectOf(nodes[id]).sealed === true);
    const next = withReading(history.value, readFigures(nodes, Date.now()), Date.now());
    history.set({ ...next, sealed, isRejected: false });
    return true;
  });
  return useStore(history);
}

/** By node ID; empty after a failure, which leaves a gap in the charts. */
async function readNodes(): Promise<JsonObject | "forbidden"> {
  try {
    const query = { nodes: "true" };
    const { data } = await send({
      method: "GET",
      path: "sys/metrics",
      query,
      isQuiet: true,
      limitMs: TIMEOUT_MS,
    });
    return objectOf(data.nodes);
  } catch (error) {
    return hasStatus(error, 403) ? "forbidden" : {};
  }
}
