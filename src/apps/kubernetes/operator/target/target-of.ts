import { workedKindOf } from "../cluster/kinds.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import type { Target } from "./target.ts";

/** Labels of an operator's Secrets, as the replaced operators had them: existing ones need no change. */
export const OWNER_LABELS = {
  hashicorp: "secrets.hashicorp.com/vso-ownerRefUID",
  external: "reconcile.external-secrets.io/managed",
} as const;

export interface DescribedTarget extends Target {
  readonly ownLabels: Readonly<Record<string, string>>;
}

/** @throws Rejection */
export function targetOf(owner: KubernetesObject): DescribedTarget {
  const kind = workedKindOf(owner);
  if (kind === "LegacyExternalSecret") return legacyTarget(owner);
  return kind === "ExternalSecret" ? externalTarget(owner) : hashicorpTarget(owner);
}

/** The rest comes from the template of the resource. */
function legacyTarget({ metadata }: KubernetesObject): DescribedTarget {
  return {
    name: metadata.name,
    policy: "own",
    takesOver: true,
    type: undefined,
    labels: {},
    annotations: {},
    ownLabels: { [OWNER_LABELS.external]: "true" },
  };
}

function hashicorpTarget({ metadata, spec }: KubernetesObject): DescribedTarget {
  const { name, create, overwrite, type, labels = {}, annotations = {} } = spec.destination ?? {};
  if (!name) throw new Rejection("InvalidSpec", "destination.name is missing");
  return {
    name,
    policy: create ? "own" : "fill",
    takesOver: overwrite === true,
    type,
    labels,
    annotations,
    ownLabels: {
      "app.kubernetes.io/managed-by": "hashicorp-vso",
      "app.kubernetes.io/name": "vault-secrets-operator",
      "app.kubernetes.io/component": "secret-sync",
      [OWNER_LABELS.hashicorp]: metadata.uid,
    },
  };
}

const POLICIES: Readonly<Record<string, Target["policy"]>> = {
  Owner: "own",
  Orphan: "leave",
  Merge: "merge",
  CreateOrMerge: "merge or own",
  None: "own",
};

function externalTarget({ metadata, spec }: KubernetesObject): DescribedTarget {
  const { name, creationPolicy = "Owner", template, immutable, manifest } = spec.target ?? {};
  const policy = POLICIES[creationPolicy];
  if (policy === undefined)
    throw new Rejection("InvalidSpec", `target.creationPolicy "${creationPolicy}" is not supported`);
  if (manifest)
    throw new Rejection(
      "InvalidSpec",
      "target.manifest is not supported: this operator creates only Secrets",
    );
  const { "kubectl.kubernetes.io/last-applied-configuration": _applied, ...annotations } =
    metadata.annotations ?? {};
  return {
    name: name || metadata.name,
    policy,
    takesOver: true,
    type: template?.type,
    labels: metadata.labels ?? {},
    annotations,
    isImmutable: immutable === true,
    ownLabels: { [OWNER_LABELS.external]: "true" },
  };
}
