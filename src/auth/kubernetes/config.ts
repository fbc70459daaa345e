// auth/<mount>/config: how the cluster's API is reached. A write replaces all of it, as in Vault.

import { pemFault } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import { requirePublicKeys } from "#sdk/framework/jwt/key-set.ts";
import { apiAddress } from "#sdk/framework/kubernetes/api-address.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { pemList } from "#sdk/logical/fields/collections.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { pemBlocks } from "#sdk/logical/fields/form.ts";
import { keepFlag, keptOnRequest } from "#sdk/logical/fields/keep-flag.ts";
import { boolean, defaultTrue, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { RejectionLog } from "./rejection-log.ts";
import { isBoundToPod, localReviewer, POD_BOUND_REMEDY } from "./reviewer-token.ts";

const END_LINE = "-----END CERTIFICATE-----";

export const LEGACY_ISSUER_WARNING =
  "disable_iss_validation is false and issuer is empty, so only tokens from Secrets can log in, and no pod " +
  "with its own token: set disable_iss_validation=true, which Terraform's provider does not by default";

const configFields = {
  kubernetes_host: setting("host", text("Kubernetes API address: https://host:port, host:port or host.")),
  kubernetes_ca_cert: setting(
    "caCert",
    holdingPem(
      text(
        "PEM CA certificate of the Kubernetes API. Default: the local pod's CA, or the system's CAs with disable_local_ca_jwt.",
      ),
    ),
  ),
  token_reviewer_jwt: setting(
    "reviewerJwt",
    secretText(
      "Service account JWT for the TokenReview API. Default: the local pod's token for its own cluster, or else the client's.",
    ),
    { take: (token) => token.trim(), show: () => undefined },
  ),
  token_reviewer_jwt_set: keepFlag("token_reviewer_jwt"),
  pem_keys: pemBlocks(
    setting(
      "pemKeys",
      holdingPem(pemList("PEM public keys or certificates for also verifying token signatures locally.")),
    ),
  ),
  issuer: setting("issuer", text("Issuer that tokens must name, if disable_iss_validation is false.")),
  disable_iss_validation: setting(
    "disableIssValidation",
    defaultTrue("Do not validate the token's issuer. This is the default."),
    { first: true },
  ),
  disable_local_ca_jwt: setting("disableLocalCaJwt", boolean("Do not use the local pod's CA and token.")),
  use_annotations_as_alias_metadata: setting(
    "usesAnnotations",
    boolean(
      "Annotations of service accounts that begin with vault.hashicorp.com/alias-metadata- become metadata of their aliases. The reviewer must be allowed to get service accounts.",
    ),
  ),
};
export type ClusterConfig = SettingsOf<typeof configFields>;

const configSettings = settingsOf(configFields);
const configRecord = shared(
  jsonRecord<ClusterConfig>("kubernetes-config", 1, {
    defaults: configSettings.first,
  }),
);
const CONFIG_KEY = "config";

export function readConfig(storage: ReadStorageView): ClusterConfig | undefined {
  return storage.read(configRecord, CONFIG_KEY);
}

export const configPath = definePath<Kubernetes>()(configFields, {
  pattern: "config",
  changesAccess: true,
  takesBounds: true,
  summary: "Kubernetes API connection configuration.",
  operations: {
    read: reads(showConfig, { summary: "Read the configuration, without the token." }),
    update: writes(saveConfig, { summary: "Write the whole configuration." }),
  },
});

function showConfig(_kubernetes: Kubernetes, { storage }: ReadCall): Response | undefined {
  const config = readConfig(storage);
  if (!config) return undefined;
  const { use_annotations_as_alias_metadata, ...others } = configSettings.describe(config);
  const token_reviewer_jwt_set = config.reviewerJwt !== "";
  return {
    data: { ...others, token_reviewer_jwt_set, use_annotations_as_alias_metadata },
    secretsSet: namesSet({ token_reviewer_jwt: config.reviewerJwt }),
  };
}

async function saveConfig(
  { egress }: Kubernetes,
  { storage, fields, warn }: WriteCall<typeof configFields>,
): Promise<undefined> {
  const given = configSettings.after(configSettings.first, fields);
  const before = readConfig(storage);
  const isSamePlace = before?.host === given.host && before.caCert === given.caCert;
  const stored = { value: before?.reviewerJwt, isSamePlace };
  const config = {
    ...given,
    reviewerJwt: keptOnRequest(fields, "token_reviewer_jwt", stored) ?? given.reviewerJwt,
  };
  const { host, caCert, pemKeys, reviewerJwt } = config;
  if (host === "") throwInvalid("no host provided: kubernetes_host is the address of the cluster's API");
  if (apiAddress(host) === undefined)
    throwInvalid("kubernetes_host is not a URL: write it as https://host:port");
  const fault = caCert === "" ? undefined : pemFault(caCert);
  if (fault && !caCert.includes(END_LINE))
    throwInvalid(`kubernetes_ca_cert ${fault}: pass the contents of the file, as in @ca.crt`);
  // Vault accepts any PEM block, and test suites such as hvac's send fake ones.
  if (caCert !== "" && !holdsCertificates(caCert))
    warn("kubernetes_ca_cert contains no readable certificate: no login will succeed");
  requirePublicKeys("pem_keys", pemKeys, warn);
  if (/[^\x21-\x7e]/.test(reviewerJwt)) throwInvalid("token_reviewer_jwt contains invalid characters");
  if (isBoundToPod(reviewerJwt) && !(await localReviewer(egress, config))) warn(POD_BOUND_REMEDY);
  if (!config.disableIssValidation && config.issuer === "") warn(LEGACY_ISSUER_WARNING);
  storage.write(configRecord, CONFIG_KEY, config);
}

export interface Kubernetes {
  readonly egress: Egress;
  readonly rejections: RejectionLog;
  readonly wallMs: () => number;
  readonly countUncheckedRenewal: MountContext["countUncheckedRenewal"];
  /** Caches TokenReviews across the attempts of one request. */
  readonly asked: OncePerRequest;
}
