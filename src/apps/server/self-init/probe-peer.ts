// Asks the node at a `retry_join` address for its part in the election.
import { lookup } from "node:dns/promises";
import { JoinClient, reasonOf } from "#cluster/membership/joining/join-client.ts";
import type { JoinTarget } from "#cluster/membership/joining/join-target.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import type { Probe } from "./election.ts";

export async function probePeer(target: JoinTarget): Promise<Probe> {
  const address = target.leaderApiAddr;
  try {
    using client = new JoinClient(target);
    const contact = await client.contact();
    const asked = new URL(address).hostname.replace(/^\[|\]$/g, "");
    const advertised = parseMemberAddress(contact.clusterAddr)?.host.toLowerCase() ?? "";
    if (asked === advertised) return { address, contact, match: "name" };
    const [found, own] = await Promise.all([addressesOf(asked), addressesOf(advertised)]);
    return { address, contact, match: found.isSubsetOf(own) ? "dns" : "none" };
  } catch (error) {
    return { address, failure: reasonOf(error) };
  }
}

/** Only IPv4 addresses if there are any, since a dual-stack node may advertise just that one. */
async function addressesOf(host: string): Promise<ReadonlySet<string>> {
  const all = await lookup(host, { all: true });
  const ipv4 = all.filter(({ family }) => family === 4);
  return new Set((ipv4.length > 0 ? ipv4 : all).map(({ address }) => address));
}
