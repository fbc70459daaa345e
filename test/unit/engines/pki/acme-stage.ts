// A core with ACME whose hosts lie on loopback.
import { ACME_BASE } from "#test/acme/acme-client.ts";
import type { Hosts } from "#test/acme/hosts.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { done, withRole } from "./pki-stage.ts";

/** At `pki/acme`. */
export function withAcme(hosts: Hosts, config: object = {}): Promise<TestCore> {
  const outside = () => connectOnlyTo([], { proofPorts: hosts.ports });
  return withRole({}, { egress: outside }).then(async (core) => {
    await done(core.post("pki/config/cluster", { path: ACME_BASE }));
    const settings = {
      enabled: true,
      dns_resolver: hosts.resolver,
      challenge_permitted_ip_ranges: "127.0.0.0/8",
    };
    await done(core.post("pki/config/acme", { ...settings, ...config }));
    return core;
  });
}
