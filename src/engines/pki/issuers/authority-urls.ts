// The issuer, CRL and OCSP URLs in certificates.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { firstValues } from "#sdk/framework/setting.ts";
import { urlList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";
import { rotateAfterChange } from "../revocation/crl-config.ts";

export interface ClusterSettings {
  readonly path: string;
  readonly aia_path: string;
}

export const urlFields = {
  issuing_certificates: urlList("Issuing certificate (AIA) URLs."),
  crl_distribution_points: urlList("CRL distribution point URLs."),
  delta_crl_distribution_points: urlList("Delta CRL distribution point URLs."),
  ocsp_servers: urlList("OCSP responder URLs."),
};
/** As the API shows them. */
export interface UrlSettings extends Required<FieldValues<typeof urlFields>> {
  readonly enable_templating: boolean;
}

const URL_NAMES = Object.keys(urlFields) as (keyof typeof urlFields)[];

export const NO_URLS: UrlSettings = { ...firstValues(urlFields), enable_templating: false };
export const NO_URLS_WARNING = "config/urls is empty: certificates will not contain issuer or CRL URLs";

const EXAMPLE_ID = "00000000-0000-0000-0000-000000000000";

const urlsRecord = jsonRecord<UrlSettings>("pki-urls", 1);
const clusterRecord = jsonRecord<ClusterSettings>("pki-cluster", 1);

export function urlsOf(cachedStorage: ReadStorageView): UrlSettings {
  return cachedStorage.read(urlsRecord, "config/urls") ?? NO_URLS;
}

function writeUrls(cachedStorage: StorageView, urls: UrlSettings): void {
  cachedStorage.write(urlsRecord, "config/urls", urls);
}

export function clusterOf(cachedStorage: ReadStorageView): ClusterSettings {
  return cachedStorage.read(clusterRecord, "config/cluster") ?? { path: "", aia_path: "" };
}

function writeCluster(cachedStorage: StorageView, cluster: ClusterSettings): void {
  cachedStorage.write(clusterRecord, "config/cluster", cluster);
}

/** Applies a request's changes. @throws VaultError invalid_request for an invalid URL */
export function changedUrls(
  before: UrlSettings | null,
  fields: FieldValues<typeof urlFields>,
  isTemplate = before?.enable_templating ?? false,
): UrlSettings {
  const values = URL_NAMES.map((name) => [name, fields[name] ?? before?.[name] ?? []] as const);
  for (const [name, urls] of values) {
    if (!isTemplate && !urls.every(isAddress)) {
      throwInvalid(`${name} must contain URLs like http://pki.example.org/v1/pki/ca`);
    }
  }
  return { ...NO_URLS, ...Object.fromEntries(values), enable_templating: isTemplate };
}

function isAddress(text: string): boolean {
  return URL.canParse(text) && /^(?:https?|ldaps?):$/.test(new URL(text).protocol);
}

export function hasUrls(urls: UrlSettings | null): urls is UrlSettings {
  return urls !== null && URL_NAMES.some((name) => urls[name].length > 0);
}

/**
 * An issuer's URLs with templates filled in.
 * @param issuer absent: a root that is being created
 * @throws VaultError invalid_request when a template lacks its value
 */
export function urlsFor(
  cachedStorage: ReadStorageView,
  issuer: { readonly id: string; readonly urls: UrlSettings | null } | undefined,
): UrlSettings {
  const own = issuer?.urls ?? null;
  const urls = hasUrls(own) ? own : urlsOf(cachedStorage);
  if (!urls.enable_templating) return urls;
  const cluster = clusterOf(cachedStorage);
  const values: Readonly<Record<string, string>> = {
    issuer_id: issuer?.id ?? "",
    cluster_path: cluster.path,
    cluster_aia_path: cluster.aia_path,
  };
  const filled = URL_NAMES.map((name) => [name, urls[name].map((url) => fill(name, url, values))]);
  return { ...urls, ...Object.fromEntries(filled) };
}

/** Why the templates cannot be filled in now. */
function faultOfTemplates(cachedStorage: ReadStorageView, urls: UrlSettings): string | undefined {
  try {
    urlsFor(cachedStorage, { id: EXAMPLE_ID, urls });
    return undefined;
  } catch (error) {
    if (error instanceof VaultError) return error.message;
    throw error;
  }
}

function fill(field: string, url: string, values: Readonly<Record<string, string>>): string {
  const text = url.replace(/\{\{\s*(\w+)\s*\}\}/g, (_, name: string) => {
    const value = values[name];
    if (value) return value;
    const place = name === "issuer_id" ? "a root has no issuer yet" : "set it in config/cluster";
    return throwInvalid(
      value === undefined ? `${field} has an unknown template` : `${field}: {{${name}}} is empty: ${place}`,
    );
  });
  return isAddress(text) ? text : throwInvalid(`${field}: a template does not produce a URL`);
}

// config/urls and config/cluster
const allUrlFields = {
  ...urlFields,
  enable_templating: boolean("The URLs contain templates, such as {{cluster_path}} and {{issuer_id}}."),
};
const clusterFields = {
  path: text("URL of this mount, for ACME and {{cluster_path}}, like https://vault.example.org/v1/pki."),
  aia_path: text("URL of this mount for {{cluster_aia_path}}, usually with http."),
};

const urlsConfig = definePath<PkiMount>()(allUrlFields, {
  pattern: "config/urls",
  keepsOmitted: true,
  summary: "URLs to embed in issued certificates.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({ data: { ...urlsOf(cachedStorage) } })),
    update: writes((_mount, { cachedStorage, storage, fields, warn }) => {
      const before = urlsOf(cachedStorage);
      const urls = changedUrls(before, fields, fields.enable_templating);
      rotateAfterChange(storage, before, urls);
      writeUrls(cachedStorage, urls);
      const fault = faultOfTemplates(cachedStorage, urls);
      if (fault !== undefined) warn(`No certificates can be issued yet. ${fault}`);
      return { data: { ...urls } };
    }),
  },
});

const clusterConfig = definePath<PkiMount>()(clusterFields, {
  pattern: "config/cluster",
  keepsOmitted: true,
  summary: "URL at which clients reach this mount.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({ data: { ...clusterOf(cachedStorage) } })),
    update: writes(setCluster),
  },
});

export const urlPaths = [urlsConfig, clusterConfig];

function setCluster(_mount: PkiMount, { cachedStorage, fields }: WriteCall<typeof clusterFields>): Response {
  const before = clusterOf(cachedStorage);
  const cluster = { path: fields.path ?? before.path, aia_path: fields.aia_path ?? before.aia_path };
  for (const [name, value] of Object.entries(cluster)) {
    if (value !== "" && !isAddress(value))
      throwInvalid(`${name} must be a URL like https://vault.example.org/v1/pki`);
  }
  writeCluster(cachedStorage, cluster);
  return { data: cluster };
}
