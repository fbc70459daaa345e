import type { ListenOptions, Server } from "node:net";

/** @returns the port; 0 for a socket file. @throws the system's error when the address is taken */
export function listen(server: Server, place: ListenOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    // Later errors concern only single connections that could not be accepted.
    server.on("error", reject);
    server.listen(place, () => {
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : 0);
    });
  });
}
