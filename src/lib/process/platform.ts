// What differs between operating systems (docs/decisions/platforms.md).
import { createServer } from "node:net";

/** libuv returns the first on macOS, and a kernel without SO_REUSEPORT the second. */
const UNSUPPORTED = ["ENOTSUP", "ENOPROTOOPT"];

let portSharing: Promise<boolean> | undefined;

/** Whether several threads can listen on one port (`reusePort`). */
export function canSharePorts(): Promise<boolean> {
  portSharing ??= new Promise((resolve) => {
    const probe = createServer((socket) => socket.destroy());
    // The option is set before binding, so any other error concerns only the probe's address.
    probe.on("error", ({ code = "" }: NodeJS.ErrnoException) => resolve(!UNSUPPORTED.includes(code)));
    probe.listen({ host: "127.0.0.1", port: 0, reusePort: true }, () => probe.close(() => resolve(true)));
  });
  return portSharing;
}
