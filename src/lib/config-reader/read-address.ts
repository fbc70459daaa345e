// Reads keys that hold addresses, and resolves templates in them.
import { resolveAddressTemplate, TemplateError } from "#lib/address/address-template.ts";
import { type HostPort, parseHostPort } from "#lib/address/host-port.ts";
import type { NetworkAddress } from "#lib/address/network-address.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import type { Stanza } from "./stanza.ts";

/** A listen address; `undefined` if the key is absent, or invalid and reported. */
export function readAddress<Key extends string>(stanza: Stanza<Key>, key: Key): HostPort | undefined {
  const addresses = stanza.context.networkAddresses;
  let address: HostPort | undefined;
  stanza.value(key, (value) => {
    const text = toResolvedText(value, addresses);
    if (text === "") return text;
    const parsed = parseHostPort(text);
    if (typeof parsed === "string") throw unfit(value, parsed);
    address = parsed;
    return text;
  });
  return address;
}

/** @throws HclError of kind `value` */
export function toResolvedText(value: HclValue, addresses: readonly NetworkAddress[]): string {
  try {
    return resolveAddressTemplate(toText(value), addresses).trim();
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    throw unfit(value, `has a template that ${error.message}`);
  }
}
