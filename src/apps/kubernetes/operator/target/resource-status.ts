// The status of a resource, in the form that its project defines.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type WorkedKind, workedKindOf } from "../cluster/kinds.ts";
import type { KubernetesObject } from "../cluster/objects.ts";

export interface Outcome {
  readonly isSuccess: boolean;
  /** One word in CamelCase. */
  readonly reason: string;
  readonly message: string;
  readonly status?: Readonly<Record<string, unknown>>;
}

export const SYNCED: Outcome = { isSuccess: true, reason: "SecretSynced", message: "Secret synced" };

interface Condition {
  readonly type: string;
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime?: string;
  readonly observedGeneration?: number;
}

/**
 * A value that changes with the Secret's content, which deployment tools expect from Vault Secrets Operator.
 * It is random, so that it cannot be used to test guesses. @returns nothing if it is unchanged
 */
export function secretMac(
  { kind, spec, status }: KubernetesObject,
  hasChanged: boolean,
): { readonly secretMAC?: string } {
  const has = kind === "VaultStaticSecret" && spec.hmacSecretData !== false;
  return has && (hasChanged || !status?.secretMAC) ? { secretMAC: encodeBase64(randomBytes(32)) } : {};
}

/** In the format of the API: without fractions of a second. */
export function nowText(): string {
  return `${new Date().toISOString().slice(0, 19)}Z`;
}

export function statusOf(owner: KubernetesObject, outcome: Outcome): object {
  const form = FORMS[workedKindOf(owner) ?? "VaultStaticSecret"];
  const conditions = form.conditions?.(outcome).map((one) => withTransitionTime(one, owner));
  return { ...form.fields(owner, outcome), ...outcome.status, ...(conditions && { conditions }) };
}

/** Whether the status already says so, for example from the previous operator. */
export function isShown(owner: KubernetesObject, outcome: Outcome): boolean {
  const { status, metadata } = owner;
  if (workedKindOf(owner) === "LegacyExternalSecret")
    return status?.status === legacyText(outcome) && status.observedGeneration === metadata.generation;
  const known: readonly Condition[] = status?.conditions ?? [];
  return known.some(
    (one) =>
      one.message === outcome.message &&
      one.status === (outcome.isSuccess ? "True" : "False") &&
      (one.observedGeneration ?? metadata.generation) === metadata.generation,
  );
}

interface StatusForm {
  readonly fields: (owner: KubernetesObject, outcome: Outcome) => object;
  readonly conditions?: (outcome: Outcome) => Condition[];
}

const hashicorp: StatusForm = {
  fields: hashicorpFields,
  conditions: (outcome) => {
    const { isSuccess, reason, message } = outcome;
    const status = isSuccess ? "True" : "False";
    return [{ type: "SecretSynced", status, reason, message }, ...healthOf(outcome)];
  },
};

function healthOf({ isSuccess, message }: Outcome): Condition[] {
  const status = isSuccess ? "True" : "False";
  return [
    { type: "Healthy", status, reason: isSuccess ? "Healthy" : "Unhealthy", message },
    { type: "Ready", status, reason: isSuccess ? "Ready" : "NotReady", message },
  ];
}

/** Of VaultAuth and VaultConnection. */
const hashicorpAccess: StatusForm = {
  fields: ({ kind }, { isSuccess, message }) => ({
    valid: isSuccess,
    ...(kind === "VaultAuth" && { error: isSuccess ? "" : message }),
  }),
  conditions: (outcome) => healthOf(outcome),
};

const ready: NonNullable<StatusForm["conditions"]> = ({ isSuccess, reason, message }) => [
  { type: "Ready", status: isSuccess ? "True" : "False", reason, message },
];
const store: StatusForm = { fields: () => ({ capabilities: "ReadWrite" }), conditions: ready };

const FORMS: Readonly<Record<WorkedKind, StatusForm>> = {
  VaultAuth: hashicorpAccess,
  VaultConnection: hashicorpAccess,
  SecretStore: store,
  ClusterSecretStore: store,
  ClusterExternalSecret: { fields: () => ({}), conditions: ready },
  GeneratorState: { fields: () => ({}) },
  VaultStaticSecret: hashicorp,
  VaultDynamicSecret: hashicorp,
  VaultPKISecret: hashicorp,
  ExternalSecret: {
    fields: (owner, { isSuccess }) => {
      const { metadata, spec } = owner;
      return isSuccess ? { ...syncedNow(owner), binding: { name: spec.target?.name || metadata.name } } : {};
    },
    conditions: ({ isSuccess, message }) => {
      const reason = isSuccess ? "SecretSynced" : "SecretSyncedError";
      return [{ type: "Ready", status: isSuccess ? "True" : "False", reason, message }];
    },
  },
  PushSecret: {
    fields: (owner, { isSuccess }) => (isSuccess ? syncedNow(owner) : {}),
    conditions: ready,
  },
  LegacyExternalSecret: {
    fields: ({ metadata }, outcome) => ({
      lastSync: nowText(),
      observedGeneration: metadata.generation,
      status: legacyText(outcome),
    }),
  },
};

function syncedNow({ metadata }: KubernetesObject): object {
  const syncedResourceVersion = `${metadata.generation}-${metadata.resourceVersion}`;
  return { refreshTime: nowText(), syncedResourceVersion };
}

function legacyText({ isSuccess, message }: Outcome): string {
  return isSuccess ? "SUCCESS" : `ERROR, ${message}`;
}

/** The fields that the CustomResourceDefinitions require. */
function hashicorpFields(
  { kind, metadata, status = {} }: KubernetesObject,
  { isSuccess, message }: Outcome,
): object {
  const lease = { id: "", duration: 0, renewable: false, requestID: "" };
  return {
    // A generation that failed was not processed.
    lastGeneration: isSuccess ? (metadata.generation ?? 0) : (status.lastGeneration ?? 0),
    ...(kind === "VaultDynamicSecret" && {
      lastRenewalTime: status.lastRenewalTime ?? 0,
      secretLease: status.secretLease ?? lease,
    }),
    ...(kind === "VaultPKISecret" && {
      lastRotation: status.lastRotation ?? 0,
      valid: isSuccess,
      error: isSuccess ? "" : message,
    }),
  };
}

/** With the time at which the condition last changed between true and false. */
function withTransitionTime(condition: Condition, { metadata, status, kind }: KubernetesObject): Condition {
  const known: readonly Condition[] = status?.conditions ?? [];
  const before = known.find(({ type }) => type === condition.type);
  const since = before?.status === condition.status ? before.lastTransitionTime : undefined;
  return {
    ...condition,
    lastTransitionTime: since ?? nowText(),
    ...(kind?.startsWith("Vault") && { observedGeneration: metadata.generation ?? 0 }),
  };
}
