// Hosts that no service names. Their traffic is tunneled unread, without a credential.
import { BrokerRejection } from "../broker-rejection.ts";
import type { OtherHosts } from "./other-hosts-setting.ts";

export type { OtherHosts };

/** @returns the private networks that may be reached. @throws BrokerRejection */
export function networksOf(otherHosts: OtherHosts, host: string): readonly string[] {
  if (otherHosts === "none")
    throw new BrokerRejection(403, `${host} matches no service that this application may use`);
  return otherHosts === "all" ? ["0.0.0.0/0", "::/0"] : [];
}
