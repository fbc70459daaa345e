// Sockets for drivers, such as those of databases. A driver never chooses a place itself: a server's answer,
// an environment variable or a default of the package could send it, and a password, elsewhere.
import { isIP, Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import type { SocketPlace } from "#sdk/logical/egress.ts";

export function openDriverSocket(place: SocketPlace): Socket {
  const socket = new PlacedSocket(place);
  if ("path" in place || !place.tls) return socket;
  const { tls } = place;
  const host = tls.certifiedName || place.host;
  const secured = connectTls({
    socket,
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ...(tls.caPem && trustOnly(tls.caPem)),
    ...(tls.identity && { cert: cleanPem(tls.identity.certificatePem), key: cleanPem(tls.identity.keyPem) }),
    rejectUnauthorized: !tls.isUnverified,
  });
  // Node reports a lost connection on the inner socket too, where nobody listens.
  socket.on("error", (error) => secured.destroy(error));
  return secured;
}

class PlacedSocket extends Socket {
  constructor(place: SocketPlace) {
    super();
    super.connect("path" in place ? { path: place.path } : { host: place.host, port: place.port });
    this.setNoDelay(true);
  }

  override connect(): this {
    return this;
  }
}
