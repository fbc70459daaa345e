// Lets a test restart the kubelet, which belongs to the cluster's first process. Pods keep running.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import type { LoggedProcesses } from "../logged-processes.ts";

const SOCKET = "restart-kubelet.sock";

/** @param folder of the cluster */
export function offerKubeletRestart(folder: string, processes: LoggedProcesses): void {
  const server = createServer(async (socket) => {
    await processes.restart("kubelet");
    socket.end();
  });
  server.listen(join(folder, SOCKET));
}

export async function restartKubelet(folder: string): Promise<void> {
  await once(connect(join(folder, SOCKET)).resume(), "close");
}
