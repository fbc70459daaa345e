// Certificates that a proxy presents for service hosts, and the CA that applications trust.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { type AuthorityFiles, createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { services } from "../services/service.ts";
import { isHostOf } from "../use/use.ts";

// The CA's key never leaves the cluster.
const authorityRecord = jsonRecord<AuthorityFiles>("broker-authority", 1);
const KEY = "authority";

/** Creates the CA on first use. */
async function authorityOf(cachedStorage: StorageView): Promise<AuthorityFiles> {
  const known = cachedStorage.read(authorityRecord, KEY);
  if (known) return known;
  const made = await createCa("Coffer broker");
  cachedStorage.write(authorityRecord, KEY, made);
  return made;
}

const CERTIFICATE_SECONDS = 3600;

function certificateFor(authority: AuthorityFiles, host: string): Promise<AuthorityFiles> {
  const isAddress = /^[\d.]+$/.test(host);
  return issueCertificate(authority, {
    names: isAddress ? [] : [host],
    addresses: isAddress ? [host] : [],
    validDays: CERTIFICATE_SECONDS / 86_400,
  });
}

const fields = { host: text("Host of a service, without its port.") };

export const certificatePaths = [
  definePath<BrokerMount>()({
    pattern: "ca",
    summary: "The CA certificate that applications trust for the hosts of services.",
    operations: {
      read: writes(async (_mount, { cachedStorage }) => ({
        data: { certificate: (await authorityOf(cachedStorage)).certificatePem },
      })),
    },
  }),
  definePath<BrokerMount>()(fields, {
    pattern: "proxy/certificate",
    summary: "Issue the certificate and key that a proxy presents for a service's host.",
    operations: { update: writes(makeCertificate) },
  }),
];

async function makeCertificate(_mount: BrokerMount, call: WriteCall<typeof fields>): Promise<Response> {
  const { cachedStorage } = call;
  const host = (call.fields.host ?? "").toLowerCase();
  const matching = await filterInSlices(await services.list(cachedStorage), (name) => {
    const { hosts = [] } = services.find(cachedStorage, name) ?? {};
    return isHostOf({ hosts: hosts.map((one) => one.replace(/:\d+$/, "")) }, host);
  });
  if (matching.length === 0) throwInvalid("host does not match any service");
  const authority = await authorityOf(cachedStorage);
  const { certificatePem, keyPem } = await certificateFor(authority, host);
  return {
    data: {
      certificate: certificatePem + authority.certificatePem,
      private_key: keyPem,
      ttl: CERTIFICATE_SECONDS,
    },
  };
}
