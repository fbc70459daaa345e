// HTTP/2 flow control: how many bytes may be in flight to a node on one connection before it has read them.
// Node and grpc-js leave a connection at HTTP/2's 64 KiB (RFC 9113 §6.9.2), which limits each round trip: 6
// MB/s at 10 ms, 1 MB/s at 60 ms. The initial SETTINGS change only the windows of streams.
import type { Http2Server, Http2Session } from "node:http2";
import type { Server } from "@grpc/grpc-js";

/** Enough for 8 MB/s at 250 ms. With more, pings would time out behind data on a slow link. */
export const WINDOW_BYTES = 2 * 1024 * 1024;

/** For the connection as a whole. */
export function widen(session: Http2Session): void {
  const open = (): void => session.setLocalWindowSize(WINDOW_BYTES);
  if (session.connecting) session.once("connect", open);
  else open();
}

/** Internals of grpc-js: it has an option for its clients' windows, and none for its servers'. */
interface Internals {
  createHttp2Server(credentials: unknown): Http2Server;
}

/** Applies to all connections that `server` will accept. @returns `server` */
export function withWideWindows(server: Server): Server {
  const internals = server as unknown as Internals;
  const create = internals.createHttp2Server.bind(server);
  internals.createHttp2Server = (credentials) => {
    const made = create(credentials);
    made.updateSettings({ initialWindowSize: WINDOW_BYTES });
    made.on("session", widen);
    return made;
  };
  return server;
}
