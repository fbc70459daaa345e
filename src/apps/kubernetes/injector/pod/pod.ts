// The pod fields that the injector reads. All others are preserved, since the pod is only patched.

export interface VolumeMount {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
}

export interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: object;
}

export interface Container {
  readonly name: string;
  readonly volumeMounts?: readonly VolumeMount[];
  readonly env?: readonly EnvironmentVariable[];
  readonly securityContext?: SecurityContext;
}

/** Of a container, or the pod's default. */
interface SecurityContext {
  readonly runAsUser?: number;
  readonly seccompProfile?: object;
}

export interface Volume {
  readonly name: string;
  readonly projected?: {
    readonly sources?: readonly { readonly serviceAccountToken?: { readonly path?: string } }[];
  };
}

export interface Pod {
  readonly annotations: ReadonlyMap<string, string>;
  readonly volumes: readonly Volume[];
  readonly containers: readonly Container[];
  readonly initContainers: readonly Container[];
  readonly securityContext: SecurityContext;
  /** Whether the pod has requests or limits of its own, which its containers share. */
  readonly hasResources: boolean;
  readonly sharesProcesses: boolean | undefined;
  /** Empty until the scheduler has seen the pod. */
  readonly phase: string;
}

/** The message names the field. */
export class MalformedReview extends Error {}

type Members = Readonly<Record<string, unknown>>;

/** @throws MalformedReview naming the invalid field */
export function podOf(value: unknown): Pod {
  const pod = membersOf(value, "the object");
  const metadata = membersOf(pod.metadata, "metadata");
  const spec = membersOf(pod.spec, "spec");
  const status = membersOf(pod.status ?? {}, "status");
  const { requests, limits } = membersOf(spec.resources ?? {}, "spec.resources");
  return {
    annotations: new Map(textsOf(metadata.annotations ?? {}, "metadata.annotations")),
    volumes: namedOf(spec.volumes, "spec.volumes") as unknown as Volume[],
    containers: containersOf(spec.containers, "spec.containers"),
    initContainers: containersOf(spec.initContainers, "spec.initContainers"),
    securityContext: membersOf(spec.securityContext ?? {}, "spec.securityContext"),
    hasResources: [requests, limits].some((amounts) => Object.keys(amounts ?? {}).length > 0),
    sharesProcesses: typeof spec.shareProcessNamespace === "boolean" ? spec.shareProcessNamespace : undefined,
    phase: typeof status.phase === "string" ? status.phase : "",
  };
}

function containersOf(value: unknown, field: string): Container[] {
  return namedOf(value, field).map((container, at) => {
    const mounts = namedOf(container.volumeMounts, `${field}[${at}].volumeMounts`);
    const isUnfit = mounts.some(({ mountPath }) => typeof mountPath !== "string");
    if (isUnfit) throw new MalformedReview(`${field}[${at}].volumeMounts has an entry without mountPath`);
    namedOf(container.env, `${field}[${at}].env`);
    membersOf(container.securityContext ?? {}, `${field}[${at}].securityContext`);
    return container as unknown as Container;
  });
}

/** An absent list counts as empty. */
function namedOf(value: unknown, field: string): (Members & { name: string })[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new MalformedReview(`${field} is not a list`);
  return value.map((entry: unknown, at) => {
    const members = membersOf(entry, `${field}[${at}]`);
    if (typeof members.name !== "string") throw new MalformedReview(`${field}[${at}] has no name`);
    return members as Members & { name: string };
  });
}

function textsOf(value: unknown, field: string): [string, string][] {
  return Object.entries(membersOf(value, field)).map(([name, text]) => {
    if (typeof text !== "string") throw new MalformedReview(`${field} has a value that is not a string`);
    return [name, text];
  });
}

export function membersOf(value: unknown, field: string): Members {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Members;
  throw new MalformedReview(`${field} is not an object`);
}
