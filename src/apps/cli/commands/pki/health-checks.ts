// The checks of `pki health-check`. Paths that the token cannot read are reported as findings.
import { isJsonObject, type Json, type JsonObject, textOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { type Finding, finding } from "./health-finding.ts";
import type { Limits } from "./health-limits.ts";
import {
  checkAcmeHeaders,
  checkAudit,
  checkModifiedSince,
  headersOf,
  type MountTuning,
} from "./tuning-checks.ts";

export interface MountData extends MountTuning {
  readonly issuers: readonly {
    readonly path: string;
    readonly certificate: Certificate;
    readonly data: JsonObject;
  }[];
  readonly roles: readonly { readonly path: string; readonly data: JsonObject }[];
  readonly revocationLists: readonly RevocationList[];
  readonly config: Readonly<Record<"auto-tidy" | "acme" | "cluster" | "crl", JsonObject>>;
  readonly tidy: JsonObject;
  readonly certificates: number;
  /** Paths that the token may not read. */
  readonly denied: readonly string[];
  readonly nowMs: number;
}

interface RevocationList {
  readonly path: string;
  readonly nextUpdateMs: number;
  /** Why the server does not return the list. */
  readonly rejection?: string;
}

const DAY_MS = 86_400_000;

export interface HealthCheck {
  readonly name: string;
  readonly about: string;
  /** Runs only if it is enabled in the settings. */
  readonly isOptional?: true;
  /** @returns nothing if there is no problem */
  run(data: MountData, limits: Limits): readonly Finding[];
}

const SEVERE = ["critical", "warning"] as const;
const LEVELS = [...SEVERE, "informational"] as const;

export const HEALTH_CHECKS: readonly HealthCheck[] = [
  {
    name: "ca_validity_period",
    about: "Issuers expire soon.",
    run: ({ issuers, nowMs }, limits) =>
      issuers.flatMap(({ path, certificate }) => {
        const leftMs = certificate.notAfterMs - nowMs;
        if (leftMs < 0) return [finding("critical", path, "the issuer has expired")];
        const kind = isRoot(certificate) ? "root" : "intermediate";
        const level = LEVELS.find(
          (one) => leftMs < limits("ca_validity_period", `${kind}_expiry_${one}`) * 1000,
        );
        const days = Math.floor(leftMs / DAY_MS);
        return level
          ? [finding(level, path, `the ${kind} expires in ${days} days: plan its replacement`)]
          : [];
      }),
  },
  {
    name: "crl_validity_period",
    about: "CRLs have expired.",
    run: ({ revocationLists, nowMs }) =>
      revocationLists
        .filter(({ nextUpdateMs }) => nextUpdateMs <= nowMs)
        .map(({ path, rejection = "the CRL is out of date" }) => finding("critical", path, rejection)),
  },
  {
    name: "hardware_backed_root",
    about: "Root keys are not stored in an HSM.",
    isOptional: true,
    run: ({ issuers }) =>
      issuers
        .filter(({ certificate, data }) => isRoot(certificate) && data.key_id)
        .map(({ path }) =>
          finding("informational", path, "the root's key is stored in the cluster, not in an HSM"),
        ),
  },
  {
    name: "root_issued_leaves",
    about: "A root issues leaf certificates.",
    run: ({ issuers, roles }) =>
      roles.length === 0
        ? []
        : issuers
            .filter(({ certificate, data }) => isRoot(certificate) && mayIssue(data))
            .map(({ path }) =>
              finding("warning", path, "a root issues leaf certificates: use an intermediate CA instead"),
            ),
  },
  {
    name: "role_allows_localhost",
    about: "Roles allow certificates for localhost.",
    run: (data) => ofRoles(data, "allow_localhost", "the role allows localhost: set allow_localhost=false"),
  },
  {
    name: "role_allows_glob_wildcards",
    about: "Roles allow wildcard certificates for domain patterns.",
    run: ({ roles }) =>
      roles
        .filter(({ data }) => data.allow_glob_domains === true && data.allow_wildcard_certificates === true)
        .map(({ path }) =>
          finding("warning", path, "the role allows both wildcard certificates and domain patterns"),
        ),
  },
  {
    name: "role_no_store_false",
    about: "Roles store certificates in a mount that already has many.",
    run: ({ certificates, roles }) =>
      certificates < 250_000
        ? []
        : roles
            .filter(({ data }) => data.no_store === false)
            .map(({ path }) =>
              finding("informational", path, "the mount has many certificates: consider no_store=true"),
            ),
  },
  {
    name: "audit_visibility",
    about: "Audit devices hash public values or do not hash secrets.",
    run: checkAudit,
  },
  {
    name: "allow_if_modified_since",
    about: "Clients download unchanged CAs and CRLs.",
    run: (data) => (data.issuers.length === 0 ? [] : checkModifiedSince(data)),
  },
  {
    name: "enable_auto_tidy",
    about: "Expired certificates are not removed automatically.",
    run: ({ mount, config }) =>
      config["auto-tidy"].enabled === true
        ? []
        : [finding("informational", `${mount}/config/auto-tidy`, "auto-tidy is not enabled")],
  },
  {
    name: "tidy_last_run",
    about: "Tidy has not run for days.",
    run: ({ mount, tidy, nowMs }, limits) => {
      const finishedMs = Date.parse(String(tidy.time_finished ?? ""));
      const path = `${mount}/tidy-status`;
      if (Number.isNaN(finishedMs))
        return [finding("critical", path, "tidy has never run: enable auto-tidy on this mount")];
      const agoMs = nowMs - finishedMs;
      const level = SEVERE.find((one) => agoMs > limits("tidy_last_run", `last_run_${one}`) * 1000);
      return level ? [finding(level, path, `the last tidy was ${Math.floor(agoMs / DAY_MS)} days ago`)] : [];
    },
  },
  {
    name: "too_many_certs",
    about: "The mount has too many certificates.",
    run: ({ mount, certificates }, limits) => {
      const message = `the mount has ${certificates} certificates: enable auto-tidy, or set no_store=true for short-lived ones`;
      const level = SEVERE.find((one) => certificates >= limits("too_many_certs", `count_${one}`));
      return level ? [finding(level, `${mount}/certs`, message)] : [];
    },
  },
  {
    name: "enable_acme_issuance",
    about: "ACME is not enabled.",
    run: ({ mount, config, issuers }) => {
      const path = `${mount}/config/acme`;
      if (issuers.every(({ certificate }) => isRoot(certificate)))
        return [
          finding("not_applicable", path, "the mount has only roots, which do not issue server certificates"),
        ];
      if (config.acme.enabled !== true) return [finding("informational", path, "ACME is not enabled")];
      return config.cluster.path
        ? []
        : [finding("warning", path, "ACME requires path to be set in config/cluster")];
    },
  },
  {
    name: "allow_acme_headers",
    about: "ACME headers are not passed to clients.",
    run: (data) =>
      data.config.acme.enabled === true
        ? checkAcmeHeaders(data)
        : [finding("not_applicable", `${data.mount}/config/acme`, "ACME is not enabled")],
  },
];

function ofRoles({ roles }: MountData, field: string, message: string): readonly Finding[] {
  return roles
    .filter(({ data }) => data[field] === true)
    .map(({ path }) => finding("warning", path, message));
}

function isRoot({ subject, issuer }: Certificate): boolean {
  return Buffer.from(subject).equals(issuer);
}

function mayIssue({ usage, key_id: keyId }: JsonObject): boolean {
  return String(usage).includes("issuing-certificates") && keyId !== "";
}

/** Reads everything that the checks need and the token may read. */
export async function readMount(client: VaultClient, mount: string, nowMs: number): Promise<MountData> {
  const denied: string[] = [];
  const orNothing = async <T>(path: string, read: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 403) throw error;
      denied.push(path);
      return undefined;
    }
  };
  const data = async (path: string): Promise<JsonObject> =>
    (await orNothing(path, () => client.read(path)))?.data ?? {};
  const keys = async (path: string) => textsOf((await orNothing(path, () => client.list(path)))?.data?.keys);
  const all = async (paths: readonly string[]) => {
    const found: { path: string; data: JsonObject }[] = [];
    for (const path of paths) found.push({ path, data: await data(path) });
    return found;
  };
  const issuers = await all((await keys(`${mount}/issuers`)).map((id) => `${mount}/issuer/${id}`));
  const readList = async (path: string): Promise<readonly RevocationList[]> => {
    try {
      const nextUpdateMs = readRevocationList(textOf((await data(path)).crl))?.nextUpdateMs;
      return nextUpdateMs === undefined ? [] : [{ path, nextUpdateMs }];
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return [{ path, nextUpdateMs: 0, rejection: error.errors.join("; ") }];
    }
  };
  const revocationLists: RevocationList[] = [];
  for (const { path, data: issuer } of issuers)
    if (issuer.key_id && String(issuer.usage).includes("crl-signing"))
      revocationLists.push(...(await readList(`${path}/crl`)));
  return {
    mount,
    nowMs,
    denied,
    issuers: issuers.flatMap(({ path, data: issuer }) => {
      const certificate = readCertificate(textOf(issuer.certificate));
      return certificate ? [{ path, certificate, data: issuer }] : [];
    }),
    roles: await all((await keys(`${mount}/roles`)).map((name) => `${mount}/roles/${name}`)),
    revocationLists,
    config: {
      "auto-tidy": await data(`${mount}/config/auto-tidy`),
      acme: await data(`${mount}/config/acme`),
      cluster: await data(`${mount}/config/cluster`),
      crl: await data(`${mount}/config/crl`),
    },
    tidy: await data(`${mount}/tidy-status`),
    tuning: await data(`sys/mounts/${mount}/tune`),
    caHeaders: await headersOf(client, `${mount}/ca/pem`),
    nonceHeaders: await headersOf(client, `${mount}/acme/new-nonce`),
    certificates: (await keys(`${mount}/certs`)).length,
  };
}

/** The settings of one check in a file: `{"ca_validity_period": {"enabled": false}}`. */
export function isEnabled(settings: Json, name: string, otherwise: boolean): boolean {
  const own = isJsonObject(settings) ? settings[name] : undefined;
  return isJsonObject(own) && typeof own.enabled === "boolean" ? own.enabled : otherwise;
}
