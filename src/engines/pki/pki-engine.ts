// pki: X.509 certificates for servers, clients and CAs, with CRLs, OCSP and ACME.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import type { TaskViews } from "#sdk/logical/engine.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { acmeConfigPath } from "./acme/acme-config.ts";
import { acmePaths } from "./acme/acme-paths.ts";
import { bindingPaths } from "./acme/external-binding.ts";
import { managedAccountPaths } from "./acme/managed-accounts.ts";
import { newIntermediatePaths, newRootPaths } from "./authorities/new-authority.ts";
import { signIntermediatePaths, signSelfIssuedPaths } from "./authorities/sign-intermediate.ts";
import { programIssuePaths } from "./cel/issue-paths.ts";
import { programRolePaths } from "./cel/program-role.ts";
import { fetchPaths } from "./certificates/fetch-paths.ts";
import { issuingPaths } from "./certificates/issue-paths.ts";
import { listPaths } from "./certificates/list-paths.ts";
import { urlPaths } from "./issuers/authority-urls.ts";
import { defaultIssuerPaths } from "./issuers/default-issuer-paths.ts";
import { importPaths } from "./issuers/import-paths.ts";
import { issuerPaths } from "./issuers/issuer-paths.ts";
import { keyPaths } from "./keys/key-paths.ts";
import { PkiMount } from "./pki-mount.ts";
import { crlConfigPath } from "./revocation/crl-config.ts";
import { listPaths as revocationListPaths } from "./revocation/crl-paths.ts";
import { ocspPaths } from "./revocation/ocsp-paths.ts";
import { certificateSecret, revokePaths } from "./revocation/revoke-paths.ts";
import { signListPaths } from "./revocation/sign-crl-paths.ts";
import { storeNextCrl } from "./revocation/stored-crls.ts";
import { rolePaths } from "./roles/role-paths.ts";
import { tidyJob, tidyStep } from "./tidy/tidy.ts";
import { tidyPaths } from "./tidy/tidy-paths.ts";
import { vaultImport } from "./vault-import.ts";

/** By operation. */
const PATTERNS = {
  read: [
    ...["unified-crl", "unified-crl/pem", "unified-crl/delta", "unified-crl/delta/pem"],
    ...["cert/unified-crl", "cert/unified-delta-crl"],
  ],
  list: ["certs/unified-revoked", "certs/revocation-queue"],
  update: ["unified-ocsp"],
};

/** Unsupported Vault and OpenBao paths return an explicit error. */
const unsupportedPaths = Object.entries(PATTERNS).flatMap(([operation, patterns]) =>
  patterns.map((pattern) =>
    definePath<PkiMount>()({
      pattern,
      summary: "Not supported: see crl and ocsp.",
      isUnsupported: true,
      operations: { [operation]: reads(rejectUnified) },
    }),
  ),
);

export const pkiEngine = defineEngine<PkiMount>({
  type: "pki",
  kind: "secret",
  isTransactional: true,
  paths: [
    ...fetchPaths,
    ...issuingPaths,
    ...programIssuePaths,
    ...programRolePaths,
    ...listPaths,
    ...revocationListPaths,
    ...ocspPaths,
    ...revokePaths,
    ...signListPaths,
    ...unsupportedPaths,
    crlConfigPath,
    ...tidyPaths,
    acmeConfigPath,
    ...acmePaths,
    ...managedAccountPaths,
    ...bindingPaths,
    ...rolePaths,
    ...newRootPaths,
    ...newIntermediatePaths,
    ...signIntermediatePaths,
    ...signSelfIssuedPaths,
    ...importPaths,
    ...issuerPaths,
    ...defaultIssuerPaths,
    ...urlPaths,
    ...keyPaths,
  ],
  secrets: [certificateSecret],
  vaultImport,
  periodicTask: { isDeferrable: true, step: periodicStep },
  jobs: [tidyJob],
  open: (context) => new PkiMount(context, context.keyWork ?? ownKeyWork),
});

const AFTER_ISSUER = "crl/";

/** Tidying has its own steps, so that an HSM that hangs cannot delay it. */
async function periodicStep(
  mount: PkiMount,
  views: TaskViews,
  after: string | undefined,
): Promise<string | undefined> {
  if (!after?.startsWith(AFTER_ISSUER)) return (await tidyStep(mount, views)) ?? AFTER_ISSUER;
  const issuerId = await storeNextCrl(mount, views, after.slice(AFTER_ISSUER.length));
  return issuerId && AFTER_ISSUER + issuerId;
}

function rejectUnified(): never {
  throwInvalid("unified revocation is not supported: it requires performance replication. See crl and ocsp");
}
