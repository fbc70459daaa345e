import type { ListenOptions, Server } from "node:net";
import { bindHost } from "#lib/address/host-port.ts";

/** @returns the port; 0 for a socket file. @throws the system's error when the address is taken */
export function listen(server: Server, place: ListenOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    // Later errors concern only single connections that could not be accepted.
    server.on("error", reject);
    server.listen({ ...place, host: bindHost(place.host) }, () => {
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : 0);
    });
  });
}
