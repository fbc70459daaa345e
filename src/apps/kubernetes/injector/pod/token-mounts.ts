// Finds the tokens that the agent logs in with: the pod's own containers mount them already.
import { posix } from "node:path";
import type { Annotations } from "./annotations.ts";
import type { Pod, Volume, VolumeMount } from "./pod.ts";
import { Rejection } from "./rejection.ts";

const DEFAULT_FOLDER = "/var/run/secrets/vault.hashicorp.com/serviceaccount";
/** Part of the path at which EKS mounts the AWS token. */
const AWS_FOLDER = "eks.amazonaws.com";

export interface ServiceAccountToken {
  readonly mount: VolumeMount;
  /** Path of the token's file in the container. */
  readonly path: string;
}

/** @throws Rejection when the pod has no token to log in with */
export function serviceAccountToken(pod: Pod, annotations: Annotations): ServiceAccountToken {
  const volumeName = annotations.text("agent-service-account-token-volume-name");
  const mounts = pod.containers.flatMap(({ volumeMounts }) => volumeMounts ?? []);
  if (volumeName === "") {
    const mount = mounts.find(({ mountPath }) => mountPath.includes("serviceaccount"));
    if (mount) return tokenAt(mount.name, mount.mountPath, "token");
    throw new Rejection(
      "agent",
      "failed to find service account volume mount",
      "remove automountServiceAccountToken: false, or name a volume with a projected token in agent-service-account-token-volume-name",
    );
  }
  const volume = pod.volumes.find(({ name }) => name === volumeName);
  if (!volume) {
    throw new Rejection(
      "agent",
      `failed to find service account volume "${volumeName}"`,
      "agent-service-account-token-volume-name must name one of the pod's volumes",
    );
  }
  const folder = mounts.find(({ name }) => name === volumeName)?.mountPath ?? DEFAULT_FOLDER;
  return tokenAt(volumeName, folder, projectedPath(volume));
}

/** The token for AWS, for the agent's login of type `aws`. */
export function awsTokenMount(pod: Pod): VolumeMount | undefined {
  const mounts = pod.containers.flatMap(({ volumeMounts }) => volumeMounts ?? []);
  const mount = mounts.find(({ mountPath }) => mountPath.includes(AWS_FOLDER));
  return mount && { name: mount.name, readOnly: true, mountPath: mount.mountPath };
}

function tokenAt(name: string, mountPath: string, file: string): ServiceAccountToken {
  return { mount: { name, readOnly: true, mountPath }, path: posix.join(mountPath, file) };
}

function projectedPath({ name, projected }: Volume): string {
  const paths = projected?.sources?.map(({ serviceAccountToken }) => serviceAccountToken?.path);
  const path = paths?.find((known) => typeof known === "string" && known !== "");
  if (path !== undefined) return path;
  throw new Rejection(
    "agent",
    `failed to find tokenPath for projected volume "${name}"`,
    "this volume needs a source of type serviceAccountToken",
  );
}
