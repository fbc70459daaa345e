// Sends a datagram to a Unix socket through the C library, since Node has no API for it. A helper process
// would not do: the receiver must see this process's ID.
import type * as Ffi from "node:ffi";

// The same on all Linux platforms that Node supports.
const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0o2000000;
const MSG_DONTWAIT_NOSIGNAL = 0x40 | 0x4000;
/** Of `sockaddr_un`, with the final zero. */
const PATH_BYTES = 108;

/** @param path with `@` before an abstract one. @throws Error saying what went wrong */
export async function sendUnixDatagram(path: string, message: string): Promise<void> {
  const address = socketAddress(path);
  const bytes = Buffer.from(message);
  const { dlopen } = await loadFfi();
  using library = dlopen(null, {
    socket: { arguments: ["i32", "i32", "i32"], return: "i32" },
    sendto: { arguments: ["i32", "buffer", "u64", "i32", "buffer", "u32"], return: "i64" },
    close: { arguments: ["i32"], return: "i32" },
  });
  const { socket, sendto, close } = library.functions;
  const descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) throw new Error("no socket could be opened");
  try {
    const sent = sendto(
      descriptor,
      bytes,
      BigInt(bytes.length),
      MSG_DONTWAIT_NOSIGNAL,
      address,
      address.length,
    );
    if (sent !== BigInt(bytes.length)) throw new Error(`${path} does not accept messages`);
  } finally {
    close(descriptor);
  }
}

function socketAddress(path: string): Buffer {
  const isAbstract = path.startsWith("@");
  const name = Buffer.from(isAbstract ? `\0${path.slice(1)}` : `${path}\0`);
  if (name.length > PATH_BYTES) throw new Error(`${path} has over ${PATH_BYTES - 1} bytes`);
  const family = Buffer.from(new Uint16Array([AF_UNIX]).buffer);
  return Buffer.concat([family, name]);
}

/** node:ffi needs no flag since Node 26.9, but some builds lack it. */
async function loadFfi(): Promise<typeof Ffi> {
  try {
    return await import("node:ffi");
  } catch {
    throw new Error("this Node.js build has no node:ffi");
  }
}
