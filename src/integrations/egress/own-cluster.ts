// Decides where the token of the server's own pod may go. Its holder could patch the server's pods, so it is
// sent only over TLS to a server that proves to be the pod's own API server.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { sameBytes } from "#lib/base/bytes.ts";
import { pemBlocks } from "#lib/base/pem.ts";
import type { ClusterPlace, OwnClusterAccess } from "#sdk/logical/egress.ts";

export interface PodOptions {
  /** The directory of `token` and `ca.crt`. */
  readonly serviceAccountDirectory?: string;
  /** Default: `KUBERNETES_SERVICE_HOST`, for which Kubernetes guarantees a valid certificate. */
  readonly apiHost?: string;
}

/** The directory at which Kubernetes mounts a pod's service account. */
const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const SERVICE_NAME = /^kubernetes(\.default(\.svc(\.cluster\.local)?)?)?\.?$/;

/** Not cached, since Kubernetes replaces the files. `undefined`: not in a pod, or not readable. */
export async function readPodFile(
  { serviceAccountDirectory = SERVICE_ACCOUNT }: PodOptions,
  name: "token" | "ca.crt",
): Promise<string | undefined> {
  try {
    return (await readFile(join(serviceAccountDirectory, name), "utf8")).trim() || undefined;
  } catch {
    return undefined;
  }
}

export async function ownClusterAccess(
  pod: PodOptions,
  place: ClusterPlace,
): Promise<OwnClusterAccess | undefined> {
  const url = URL.parse(place.url);
  // A path could lead through the API server's proxy to any pod.
  if (url?.protocol !== "https:" || url.pathname !== "/") return undefined;
  const [token, caPem] = await Promise.all([readPodFile(pod, "token"), readPodFile(pod, "ca.crt")]);
  if (token === undefined || caPem === undefined) return undefined;
  const { apiHost = process.env.KUBERNETES_SERVICE_HOST || "kubernetes.default.svc" } = pod;
  const host = url.hostname.replace(/^\[|\]$/g, "");
  if (host === apiHost || SERVICE_NAME.test(host)) return { token, trust: { caPem } };
  if (place.caPem !== "" && !shareCertificate(place.caPem, caPem)) return undefined;
  // The pod's CAs also sign for other servers, such as kubelets and OpenShift's routes.
  return { token, trust: { caPem, certifiedName: apiHost } };
}

function shareCertificate(one: string, other: string): boolean {
  const others = pemBlocks(other);
  return pemBlocks(one).some(({ der }) => others.some((block) => sameBytes(block.der, der)));
}
