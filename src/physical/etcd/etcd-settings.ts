// storage "etcd": the log is in etcd. Same keys as in Vault.
import { ignored, overriddenByForeign, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { isUrl, readTlsFiles, rejectUnusedTls, TIMES, TLS_KEYS } from "../server-keys.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export const ETCD_STORAGE = {
  title: 'storage "etcd"',
  description: "Stores the cluster's log in etcd. Nodes need no volumes.",
  keys: {
    address: used("Comma-separated server URLs.", {
      defaultValue: '"http://localhost:2379"',
      ...overriddenByForeign("ETCD_ADDR"),
    }),
    path: used("Key prefix.", { defaultValue: '"/vault/"' }),
    username: used("User name.", overriddenByForeign("ETCD_USERNAME")),
    password: used("Password.", { secret: true, ...overriddenByForeign("ETCD_PASSWORD") }),
    ...TLS_KEYS,
    etcd_api: used('API version. Must be "v3", "3" or "etcd3".', { defaultValue: '"v3"' }),
    sync: ignored("the server list is not synchronized; set all servers in address"),
    request_timeout: ignored(TIMES),
    lock_timeout: ignored(TIMES),
    max_receive_size: ignored("entries are split to fit etcd's default limit"),
    max_send_size: ignored("entries are split to fit etcd's default limit"),
    discovery_srv: used(
      "Domain with SRV records for the servers. Replaces `address`. Falls back to HTTP if no `_etcd-client-ssl` record resolves.",
      {
        ...overriddenByForeign("ETCD_DISCOVERY_SRV"),
      },
    ),
    discovery_srv_name: used("Suffix of the service name in these records.", {
      ...overriddenByForeign("ETCD_DISCOVERY_SRV_NAME"),
    }),
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

export function readEtcd(stanza: Stanza<keyof (typeof ETCD_STORAGE)["keys"]>) {
  stanza.wordOf("etcd_api", ["v3", "3", "etcd3"] as const);
  const addresses = (stanza.word("address") ?? "http://localhost:2379").split(",").map((one) => one.trim());
  if (!addresses.every(isUrl))
    stanza.error("address", "must be comma-separated URLs such as http://localhost:2379");
  const domain = stanza.word("discovery_srv");
  const name = stanza.word("discovery_srv_name");
  if (domain === undefined) rejectUnusedTls(stanza, addresses);
  return {
    /** The servers come from SRV records instead of `addresses`. */
    discovery: domain === undefined ? undefined : { domain, name },
    addresses,
    path: stanza.word("path") ?? "/vault/",
    username: stanza.word("username"),
    password: stanza.secret("password"),
    tls: { ...readTlsFiles(stanza), skipVerify: false },
    maxConnections: readMaxConnections(stanza),
  };
}
