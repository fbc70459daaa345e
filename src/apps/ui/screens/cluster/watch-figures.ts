// Reads the metrics of all nodes repeatedly and keeps those of the last minutes.

import { ApiError, send } from "../../api/client.ts";
import { memberAddresses } from "../../api/nodes.ts";
import { hasStatus } from "../../api/read.ts";
import { isAllowed } from "../../state/capabilities.ts";
import { Store, useStore } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import { type Figures, type History, readFigures, withReading } from "./figures.ts";

const SAMPLE_MS = 2000;
/** A node that hangs must not delay the charts of the others. */
const TIMEOUT_MS = 4000;

/** Kept while other screens are open. */
const history = new Store<History>({ times: [], nodes: new Map(), sealed: [], isRejected: false });

/** Metrics of every node that this browser can reach, by address. */
export function useFigures(): History {
  useEvery(SAMPLE_MS, async () => {
    const addresses = memberAddresses();
    const mayRead = await isAllowed("sys/metrics", ["read"]);
    const read = mayRead ? await Promise.all(addresses.map(readNode)) : [];
    const isRejected = !mayRead || read.includes("forbidden");
    if (isRejected) history.set({ ...history.value, isRejected });
    if (isRejected) return false;
    const figures = addresses.flatMap((address, at) => {
      const one = read[at];
      return typeof one === "object" ? [[address, one] as const] : [];
    });
    const sealed = addresses.filter((_, at) => read[at] === "sealed");
    history.set({ ...withReading(history.value, new Map(figures), Date.now()), sealed, isRejected });
    return true;
  });
  return useStore(history);
}

async function readNode(address: string): Promise<Figures | "forbidden" | "sealed" | undefined> {
  const query = { format: "prometheus" };
  try {
    const { text } = await send({
      method: "GET",
      path: "sys/metrics",
      query,
      address,
      isQuiet: true,
      limitMs: TIMEOUT_MS,
    });
    return readFigures(text, Date.now());
  } catch (error) {
    if (hasStatus(error, 403)) return "forbidden";
    return error instanceof ApiError && error.message.includes("sealed") ? "sealed" : undefined;
  }
}
