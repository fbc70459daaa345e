// broker: a proxy for applications that use secrets without seeing them.
import { OTHER_HOSTS, type OtherHosts } from "#apps/broker/listener/other-hosts-setting.ts";
import { type HostPort, parseHostPort } from "#lib/address/host-port.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import type { TlsFiles } from "#lib/http/tls-options.ts";
import { readOne } from "./read-one.ts";

export interface BrokerSettings {
  readonly place: HostPort;
  readonly mount: string;
  readonly otherHosts: OtherHosts;
  readonly caFile: string | undefined;
  readonly tls: TlsFiles | undefined;
}

export const BROKER = {
  title: "broker",
  description:
    "The [credential broker](../secrets/broker.md) proxy, which replaces placeholders in requests with " +
    "credentials. Requires `auto_auth`.",
  keys: {
    address: used("`HOST:PORT` of the proxy.", { defaultValue: '"127.0.0.1:8300"' }),
    mount: used("Mount path of the broker secrets engine.", { defaultValue: '"broker"' }),
    other_hosts: used(
      'Hosts that match no service: "public" tunnels to public addresses, "all" to private ones too, "none" rejects them.',
      { defaultValue: '"public"' },
    ),
    ca_file: used("PEM file with CAs to trust in addition to the system's."),
    tls_cert_file: used("PEM file that enables TLS for the proxy."),
    tls_key_file: used("PEM file with the private key of the proxy's certificate."),
  },
} satisfies StanzaShape;

export function readBroker(root: Stanza<"broker">): BrokerSettings | undefined {
  return readOne(root, "broker", BROKER, (stanza) => {
    const place = parseHostPort(stanza.word("address") ?? "127.0.0.1:8300", 8300);
    const [certFile, keyFile] = [stanza.word("tls_cert_file"), stanza.word("tls_key_file")];
    const rest = {
      mount: withoutSlashes(stanza.word("mount") ?? "broker"),
      otherHosts: stanza.wordOf("other_hosts", OTHER_HOSTS) ?? "public",
      caFile: stanza.word("ca_file"),
      tls: certFile !== undefined && keyFile !== undefined ? tlsOf(certFile, keyFile) : undefined,
    };
    if ((certFile === undefined) !== (keyFile === undefined))
      stanza.error(certFile === undefined ? "tls_cert_file" : "tls_key_file", "is missing");
    if (typeof place === "string") {
      stanza.error("address", place);
      return undefined;
    }
    if (rest.tls === undefined && !/^(?:127\.|localhost$|::1$)/.test(place.host))
      stanza.warn(
        "address",
        "is reachable from other machines: without TLS, client tokens are sent in plain text",
      );
    return { place, ...rest };
  });
}

function tlsOf(certFile: string, keyFile: string): TlsFiles {
  return {
    certFile,
    keyFile,
    keyPassphraseFile: undefined,
    minVersion: "TLSv1.2",
    maxVersion: "TLSv1.3",
    ciphers: undefined,
    keyExchangeGroups: undefined,
    clientCaFile: undefined,
    clientCertificates: "disabled",
  };
}
