// Finds an etcd cluster by SRV records (https://etcd.io/docs/v3.6/op-guide/clustering/#dns-discovery).
import { promises as dns, type SrvRecord } from "node:dns";

export interface EtcdDiscovery {
  readonly domain: string;
  /** Identifies one of several clusters in the domain. */
  readonly name: string | undefined;
}

/** @returns the URLs of the servers; only those with TLS if there are any. @throws Error if there are none */
export async function discoverEtcd(
  { domain, name }: EtcdDiscovery,
  resolve: (name: string) => Promise<readonly SrvRecord[]> = (record) => dns.resolveSrv(record),
): Promise<readonly string[]> {
  const suffix = name === undefined ? "" : `-${name}`;
  let failure: unknown;
  for (const [scheme, service] of [
    ["https", "etcd-client-ssl"],
    ["http", "etcd-client"],
  ]) {
    const records = await resolve(`_${service}${suffix}._tcp.${domain}`).catch((error: unknown) => {
      failure = error;
      return [];
    });
    const ordered = records.toSorted((a, b) => a.priority - b.priority || b.weight - a.weight);
    if (ordered.length > 0) return ordered.map(({ name: host, port }) => `${scheme}://${host}:${port}`);
  }
  throw new Error(`discovery_srv: ${domain} has no SRV records for etcd`, { cause: failure });
}
