// Trusted proxies, which report a client's address (X-Forwarded-For or PROXY protocol) and certificate.
import { parseCidr } from "#lib/address/cidr.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { unfit } from "#lib/base/hcl/convert-hcl.ts";
import { toWords } from "#lib/config-reader/convert-value.ts";
import { type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

type CertificateDecoder = "URL" | "PEM" | "BASE64" | "RFC9440";

export type ForwardedForOptions = SettingsOf<typeof readForwardedFor>;

export type ClientCertificateHeaderOptions = SettingsOf<typeof readClientCertificateHeader>;

export const FORWARDED_FOR_KEYS = {
  x_forwarded_for_authorized_addrs: used(
    "Addresses or CIDRs of proxies whose X-Forwarded-For header is trusted. The header can include " +
      "ports (`203.0.113.7:51234`, `[2001:db8::7]:51234`).",
  ),
  x_forwarded_for_hop_skips: used("Addresses to skip at the end of the header.", {
    defaultValue: "0",
  }),
  x_forwarded_for_reject_not_present: used(
    "Reject requests without the header, including direct health checks and joining nodes.",
    { defaultValue: "false" },
  ),
  x_forwarded_for_reject_not_authorized: used(
    "Reject the header from other addresses instead of ignoring it.",
    { defaultValue: "false" },
  ),
  x_forwarded_for_client_cert_header: used("Header in which a proxy passes the client certificate."),
  x_forwarded_for_client_cert_header_decoders: used(
    'Decoders for that header, in order: "URL", "PEM" (or "DER"), "BASE64", "RFC9440".',
  ),
  x_forwarded_for_client_cert_decoders: used(
    "OpenBao's alias of `x_forwarded_for_client_cert_header_decoders`.",
  ),
  x_forwarded_for_client_cert_keep_not_forwarded: used(
    "Trust that header without X-Forwarded-For. Dangerous.",
    {
      defaultValue: "false",
    },
  ),
  x_forwarded_for_client_cert_keep_unauthorized: used("Trust that header from all addresses. Dangerous.", {
    defaultValue: "false",
  }),
  proxy_protocol_behavior: used(
    'Read the client address from PROXY protocol v1 or v2. "use_always" does so for all connections; "allow_authorized" and "deny_unauthorized" only for authorized addresses, and serve or close the others.',
  ),
  proxy_protocol_authorized_addrs: used("Addresses or CIDRs authorized to send it."),
} satisfies KeyTable;

export type ProxyProtocolOptions = SettingsOf<typeof readProxyProtocol>;

type ForwardedForKey = keyof typeof FORWARDED_FOR_KEYS;

/** `undefined` when no proxy is trusted. */
export function readForwardedFor(stanza: Stanza<ForwardedForKey>) {
  const authorizedCidrs = readCidrs(stanza, "x_forwarded_for_authorized_addrs");
  const options = {
    /** CIDRs of the trusted proxies. */
    authorizedCidrs,
    /** How many addresses to skip from the end of the header. */
    hopSkips: stanza.integer("x_forwarded_for_hop_skips", { min: 0, max: 100 }) ?? 0,
    // Vault behaves like this, though it documents true, which would keep a copied configuration from
    // joining.
    rejectsNotPresent: stanza.flag("x_forwarded_for_reject_not_present") ?? false,
    rejectsNotAuthorized: stanza.flag("x_forwarded_for_reject_not_authorized") ?? false,
  };
  return authorizedCidrs.length === 0 ? undefined : options;
}

/** `undefined`: connections have no PROXY header. */
export function readProxyProtocol(stanza: Stanza<ForwardedForKey>) {
  const key = "proxy_protocol_behavior";
  const behavior = stanza.wordOf(key, ["use_always", "allow_authorized", "deny_unauthorized"] as const);
  const authorizedCidrs = readCidrs(stanza, "proxy_protocol_authorized_addrs");
  if (behavior === undefined) return undefined;
  if (
    behavior !== "use_always" &&
    authorizedCidrs.length === 0 &&
    !stanza.isWrong("proxy_protocol_authorized_addrs")
  )
    stanza.error(key, `${behavior} requires proxy_protocol_authorized_addrs`);
  return { behavior, authorizedCidrs };
}

/** `undefined` when no header is configured. */
export function readClientCertificateHeader(stanza: Stanza<ForwardedForKey>) {
  /** In lower case. */
  const name = stanza.value("x_forwarded_for_client_cert_header", toHeaderName);
  const vaultsDecoders = stanza.value("x_forwarded_for_client_cert_header_decoders", toDecoders);
  const openBaosDecoders = stanza.value("x_forwarded_for_client_cert_decoders", toDecoders);
  const keptWhenNotForwarded = stanza.flag("x_forwarded_for_client_cert_keep_not_forwarded") ?? false;
  const keptWhenUnauthorized = stanza.flag("x_forwarded_for_client_cert_keep_unauthorized") ?? false;
  if (name === undefined || name === "") return undefined;
  /** Applied in order. The result is a certificate in DER, as base64. */
  const decoders = (vaultsDecoders ?? openBaosDecoders ?? []).map(asDecoder);
  if (!stanza.has("x_forwarded_for_authorized_addrs") && !keptWhenNotForwarded) {
    stanza.warn(
      "x_forwarded_for_client_cert_header",
      "has no effect without x_forwarded_for_authorized_addrs",
    );
  }
  return { name, decoders: decoders, keptWhenNotForwarded, keptWhenUnauthorized };
}

/** As in Vault, an address may have a port, which has no effect. */
function readCidrs(stanza: Stanza<ForwardedForKey>, key: ForwardedForKey): readonly string[] {
  const toCidrs = (value: HclValue): readonly string[] =>
    toWords(value).map((word) => {
      const host = parseMemberAddress(word)?.host;
      const cidr = parseCidr(host ?? word);
      if (cidr === undefined) throw unfit(value, "must contain addresses or CIDRs such as 10.0.0.0/8");
      if (host !== undefined)
        stanza.warn(key, `the port is ignored: all connections from ${host} are trusted`);
      return `${cidr.address}/${cidr.bits}`;
    });
  return stanza.value(key, toCidrs) ?? [];
}

function toHeaderName(value: HclValue): string {
  const name = toWords(value).join(",").toLowerCase();
  if (name !== "" && !/^[!#$%&'*+.^_`|~0-9a-z-]+$/.test(name)) throw unfit(value, "must be a header name");
  return name;
}

function toDecoders(value: HclValue): readonly string[] {
  return toWords(value).map((word) => {
    const decoder = word.toUpperCase();
    if (!["URL", "PEM", "DER", "BASE64", "RFC9440"].includes(decoder))
      throw unfit(value, "must contain URL, PEM, DER, BASE64 or RFC9440");
    return decoder;
  });
}

/** Vault calls the step from PEM to DER "DER", OpenBao calls it "PEM". */
function asDecoder(word: string): CertificateDecoder {
  return word === "URL" || word === "BASE64" || word === "RFC9440" ? word : "PEM";
}
