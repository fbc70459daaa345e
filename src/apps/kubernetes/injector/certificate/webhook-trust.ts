// Maintains a MutatingWebhookConfiguration's `caBundle`, by which the Kubernetes API trusts the injectors.
import { callKubernetes, type KubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";

const API = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";
/**
 * Each restart adds a certificate, which stays until it expires. A running replica restores its evicted one.
 */
const MAX_CERTIFICATES = 16;
/** Other replicas write at the same time. */
const TRIES = 5;
/** The injector's field manager name. */
const MANAGER = "coffer-agent-inject";

interface Webhooks {
  readonly metadata?: {
    readonly resourceVersion?: string;
    readonly managedFields?: readonly { readonly manager?: string }[];
  };
  readonly webhooks?: readonly { readonly clientConfig?: { readonly caBundle?: string } }[];
}

export class WebhookTrust {
  readonly #endpoint: KubernetesEndpoint;
  readonly #path: string;

  constructor(endpoint: KubernetesEndpoint, name: string) {
    this.#endpoint = endpoint;
    this.#path = `${API}/${encodeURIComponent(name)}`;
  }

  /** Adds a certificate unless it is there. @returns whether it was missing. @throws Error with the cause */
  async add(pem: string, nowMs: number): Promise<boolean> {
    for (let tries = 1; ; tries++) {
      const found = await this.#read();
      const { caBundle = "" } = found.webhooks?.[0]?.clientConfig ?? {};
      const wanted = withCertificates(Buffer.from(caBundle, "base64").toString("utf8"), pem, nowMs);
      if (wanted === undefined) {
        await this.#disown(found);
        return false;
      }
      const value = Buffer.from(wanted).toString("base64");
      try {
        await this.#disown(await this.#patch(found, "/webhooks/0/clientConfig/caBundle", value));
        return true;
      } catch (error) {
        if (tries === TRIES) throw error;
      }
    }
  }

  /**
   * Helm 4 cannot upgrade an object if its chart sets a field that has another manager. So the bundle has no
   * manager: Helm may empty it, and the next `add` refills it. Never rejects: that call retries this too.
   */
  async #disown(webhooks: Webhooks): Promise<void> {
    const managers = webhooks.metadata?.managedFields ?? [];
    const others = managers.filter(({ manager }) => manager !== MANAGER);
    if (others.length === managers.length) return;
    await this.#patch(webhooks, "/metadata/managedFields", others).catch(() => undefined);
  }

  /** Fails if another replica has written since. @returns the changed object */
  async #patch({ metadata }: Webhooks, path: string, value: unknown): Promise<Webhooks> {
    const patch = [
      { op: "test", path: "/metadata/resourceVersion", value: metadata?.resourceVersion },
      { op: "add", path, value },
    ];
    const call = { method: "PATCH", path: `${this.#path}?fieldManager=${MANAGER}` } as const;
    return JSON.parse(await callKubernetes(this.#endpoint, { ...call, body: JSON.stringify(patch) }));
  }

  async #read(): Promise<Webhooks> {
    const found = JSON.parse(
      await callKubernetes(this.#endpoint, { method: "GET", path: this.#path }),
    ) as Webhooks;
    if ((found.webhooks?.length ?? 0) > 0) return found;
    throw new Error("the MutatingWebhookConfiguration has no webhooks");
  }
}

/** @returns `undefined` if all of `pem` is in the bundle already */
export function withCertificates(bundle: string, pem: string, nowMs: number): string | undefined {
  const own = readable(pem);
  const present = readable(bundle);
  const isIn = (list: readonly Certificate[], { native }: Certificate) =>
    list.some((other) => other.native.fingerprint256 === native.fingerprint256);
  if (own.every((certificate) => isIn(present, certificate))) return undefined;
  const others = present.filter((certificate) => certificate.notAfterMs > nowMs && !isIn(own, certificate));
  const kept = others.slice(Math.max(0, others.length + own.length - MAX_CERTIFICATES));
  return [...kept, ...own].map(({ native }) => native.toString()).join("");
}

function readable(pem: string): Certificate[] {
  return readCertificates(pem).filter((certificate) => certificate !== undefined);
}
