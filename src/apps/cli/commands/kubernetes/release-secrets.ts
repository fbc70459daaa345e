// Creates the Secrets of a Helm release that do not exist yet, and keeps its certificates current.
import { type KubernetesCall, KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import {
  currentCa,
  currentCertificate,
  isIssuedBy,
  newCa,
  newCertificate,
  type SecretFiles,
  withAddedCas,
} from "./release-certificates.ts";

export interface WantedSecrets {
  readonly namespace: string;
  /** Names of Secrets, like `sealKey` and `password`. */
  readonly tls: string | undefined;
  /** `undefined`: the CA's key is discarded, and no existing Secret changes. */
  readonly ca: string | undefined;
  readonly dnsNames: readonly string[];
  readonly sealKey: string | undefined;
  readonly password: string | undefined;
}

type Request = (call: KubernetesCall) => Promise<string>;
type Files = Readonly<Record<string, string | Uint8Array>>;

interface SecretOptions {
  readonly type?: string;
  readonly immutable?: boolean;
  /** The CA's Secret. The chart reads this annotation to learn that the certificate follows its values. */
  readonly issuer?: string | undefined;
}

const TLS = "kubernetes.io/tls";
const KEY_BYTES = 32;
const PASSWORD_CHARACTERS = 32;
/**
 * Helm, Argo CD and Flux delete what a chart no longer renders, and earlier charts rendered these Secrets.
 * Without its seal key, a cluster's data is lost.
 */
const annotations = {
  "helm.sh/resource-policy": "keep",
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

/** Each step can be repeated after a failure. @throws Error with the cause */
export async function ensureSecrets(
  request: Request,
  wanted: WantedSecrets,
  report: (line: string) => void,
): Promise<void> {
  const { namespace, tls, ca, sealKey, password } = wanted;
  const secrets = new Secrets(request, namespace, report);
  const trusted = tls === undefined ? undefined : (await ensureCertificate(secrets, tls, wanted))["ca.crt"];
  if (sealKey !== undefined && !(await secrets.keep(sealKey)))
    await secrets.create(sealKey, { key: randomBytes(KEY_BYTES) }, { immutable: true });
  if (password === undefined) return;
  const present = await secrets.keep(password);
  if (present === undefined) {
    const files = { password: randomBase62(PASSWORD_CHARACTERS), ...(trusted && { "ca.crt": trusted }) };
    await secrets.create(password, files, {});
  } else if (ca !== undefined && trusted)
    await secrets.update(password, present, withAddedCas(present, trusted));
}

async function ensureCertificate(
  secrets: Secrets,
  name: string,
  { ca: issuer, dnsNames }: WantedSecrets,
): Promise<SecretFiles> {
  const present = await secrets.keep(name);
  const keylessCa = `${name}-ca`;
  if (issuer === undefined)
    return (
      present ?? secrets.create(name, await newCertificate(await newCa(keylessCa), dnsNames), { type: TLS })
    );
  // Clients may trust only a CA whose key was discarded, so its certificate stays until an operator deletes
  // it. Meanwhile, `ca.crt` has both CAs.
  const trusted = present?.["ca.crt"] ?? "";
  const ca = await ensureCa(
    secrets,
    issuer,
    readCertificate(trusted)?.commonName === keylessCa ? trusted : "",
  );
  if (present === undefined)
    return secrets.create(name, await newCertificate(ca, dnsNames), { type: TLS, issuer });
  const files = isIssuedBy(present, ca)
    ? await currentCertificate(present, ca, dnsNames)
    : withAddedCas(present, ca["ca.crt"] ?? "");
  return secrets.update(name, present, files);
}

async function ensureCa(secrets: Secrets, name: string, former: string): Promise<SecretFiles> {
  const present = await secrets.keep(name);
  if (present !== undefined) return secrets.update(name, present, await currentCa(present));
  return secrets.create(name, await newCa(`Coffer ${name}`, former), { type: TLS });
}

class Secrets {
  readonly #request: Request;
  readonly #path: string;
  readonly #report: (line: string) => void;

  constructor(request: Request, namespace: string, report: (line: string) => void) {
    this.#request = request;
    this.#path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
    this.#report = report;
  }

  /** Protects a Secret from pruning. @returns `undefined` if it does not exist */
  async keep(name: string): Promise<SecretFiles | undefined> {
    try {
      const files = await this.#patch(name, { metadata: { annotations } });
      this.#report(`Kept the existing Secret ${name}.`);
      return files;
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    }
  }

  async create(name: string, files: Files, { issuer, ...options }: SecretOptions): Promise<SecretFiles> {
    const metadata = { name, annotations: { ...annotations, "coffer/issuer": issuer } };
    const body = JSON.stringify({
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      ...options,
      data: encode(files),
    });
    const created = decode(await this.#request({ method: "POST", path: this.#path, body }));
    this.#report(`Created the Secret ${name}.`);
    return created;
  }

  /** Keeps the keys that `files` lacks. */
  async update(name: string, present: SecretFiles, files: SecretFiles): Promise<SecretFiles> {
    const changed = Object.keys(files).filter((key) => files[key] !== present[key]);
    if (changed.length === 0) return present;
    const updated = await this.#patch(name, { data: encode(files) });
    this.#report(`Updated ${changed.join(", ")} in the Secret ${name}.`);
    return updated;
  }

  async #patch(name: string, patch: object): Promise<SecretFiles> {
    const path = `${this.#path}/${encodeURIComponent(name)}`;
    const contentType = "application/merge-patch+json";
    return decode(await this.#request({ method: "PATCH", path, body: JSON.stringify(patch), contentType }));
  }
}

function encode(files: Files): Record<string, string> {
  return Object.fromEntries(
    Object.entries(files).map(([key, value]) => [key, Buffer.from(value).toString("base64")]),
  );
}

function decode(secret: string): SecretFiles {
  const { data = {} } = JSON.parse(secret) as { data?: Record<string, string> };
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, Buffer.from(value, "base64").toString()]),
  );
}
