// The way out for tests: the real one, which reaches the test's own fakes and nothing else, whatever a mount is told.

import { MountEgress, type MountEgressOptions } from "#integrations/egress/mount-egress.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import { inRealTime } from "./real-time.ts";

const NO_POD = "/nonexistent";

/** @param origins of servers that the test has started, as `https://127.0.0.1:port`, `tcp://127.0.0.1:port` or `udp://127.0.0.1:port` */
export function connectOnlyTo(origins: readonly string[], options: MountEgressOptions = {}): Egress {
  const real = new MountEgress({ serviceAccountDirectory: NO_POD, ...options, proxy: {} });
  const requireOwn = (url: string) => {
    if (URL.canParse(url) && origins.includes(new URL(url).origin)) return;
    throw new EgressError("unreachable", "the test has no such server");
  };
  return {
    async request(request) {
      requireOwn(request.url);
      return await inRealTime(() => real.request(request));
    },
    async exchange(request) {
      requireOwn(request.url);
      return await inRealTime(() => real.exchange(request));
    },
    async withDirectory(server, work) {
      if (origins.includes(server.url)) return inRealTime(() => real.withDirectory(server, work));
      throw new EgressError("unreachable", "the test has no such server");
    },
    async exchangeDatagrams(exchange) {
      if (origins.includes(`udp://${exchange.host}:${exchange.port}`))
        return inRealTime(() => real.exchangeDatagrams(exchange));
      throw new EgressError("unreachable", "the test has no such server");
    },
    openSocket(place, release) {
      const origin = "path" in place ? place.path : `tcp://${place.host}:${place.port}`;
      if (origins.includes(origin)) return real.openSocket(place, release);
      throw new EgressError("unreachable", "the test has no such server");
    },
    async readProof(proof, rules) {
      // Names are the test's own only where its own resolver tells their addresses.
      if (options.proofPorts && rules.dnsResolver.startsWith("127.0.0.1:"))
        return inRealTime(() => real.readProof(proof, rules));
      throw new EgressError("unreachable", "the test has no such server");
    },
    readPodCa: () => real.readPodCa(),
    ownClusterAccess: (place) => real.ownClusterAccess(place),
    close: () => real.close(),
  };
}
