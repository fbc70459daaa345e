// A leased service account with a binding, and a generated role if rules were given.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { membersOf } from "#sdk/framework/kubernetes/label-selector.ts";
import {
  type ApiCall,
  ApiRejection,
  afterFirstStep,
  isFound,
  unlessAbsent,
} from "#sdk/framework/server-api.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { callCluster, KUBERNETES, type KubernetesMount } from "./cluster.ts";
import { type RoleKind, type RoleRecord, requireNamespace, rulesIn } from "./role-paths.ts";

/** Stored with the lease. */
interface AccountFacts extends JsonObject {
  readonly namespace: string;
  /** Shared by the account, binding and role. */
  readonly name: string;
  readonly binding: "RoleBinding" | "ClusterRoleBinding";
  /** "": the role exists already. */
  readonly ownRole: RoleKind | "";
}

interface AccountPlan {
  readonly role: RoleRecord;
  readonly token: TokenSpec;
}

const MARK = { "app.kubernetes.io/managed-by": "Coffer" };
const RBAC = "rbac.authorization.k8s.io";

export const managedAccount = defineExternalSecret<KubernetesMount>()({
  name: "account",
  async create(
    mount,
    { internal, plan }: { internal: AccountFacts; plan: AccountPlan },
    externalCall,
  ): Promise<AccountToken> {
    const { namespace, name, binding, ownRole } = internal;
    const { role, token } = plan;
    await requireNamespace(mount, role, namespace, externalCall);
    const post = (kind: string, content: object) => {
      const isCore = kind === "ServiceAccount";
      const body = {
        apiVersion: isCore ? "v1" : `${RBAC}/v1`,
        kind,
        metadata: metadataOf(internal, kind, role),
        ...content,
      };
      return callCluster(mount, { method: "POST", path: folderOf(kind, namespace), body }, externalCall);
    };
    await post("ServiceAccount", {}).catch(asTaken);
    return await afterFirstStep(async () => {
      if (ownRole !== "") await post(ownRole, { rules: await rulesIn(role.rules) });
      await post(binding, {
        roleRef: { apiGroup: RBAC, kind: role.roleKind, name: ownRole === "" ? role.roleName : name },
        subjects: [{ kind: "ServiceAccount", name, namespace }],
      });
      return await requestToken(mount, token, externalCall);
    });
  },
  exists: (mount, { namespace, name }, externalCall) =>
    isFound(
      callCluster(mount, { method: "GET", path: pathOf("ServiceAccount", namespace, name) }, externalCall),
    ),
  listing: {
    connections: () => [KUBERNETES],
    async names(mount, _connection, externalCall) {
      const labelSelector = Object.entries(MARK).flat().join("=");
      const path = `/api/v1/serviceaccounts?${new URLSearchParams({ labelSelector })}`;
      const { items } = await callCluster(mount, { method: "GET", path }, externalCall);
      return (items as { metadata: { namespace: string; name: string } }[]).map(
        ({ metadata: { namespace, name } }) => `${namespace}/${name}`,
      );
    },
  },
  /** Deletes the account last, since its existence marks unfinished cleanup. */
  async revoke(mount, { namespace, name, binding, ownRole }, externalCall) {
    let outcome: "absent" | undefined;
    for (const kind of [binding, ownRole, "ServiceAccount"]) {
      if (kind === "") continue;
      const call: ApiCall = { method: "DELETE", path: pathOf(kind, namespace, name) };
      outcome = await unlessAbsent(callCluster(mount, call, externalCall));
    }
    return outcome;
  },
});

function metadataOf(
  { name, namespace }: AccountFacts,
  kind: string,
  { labels, annotations }: RoleRecord,
): object {
  return {
    name,
    ...(!kind.startsWith("Cluster") && { namespace }),
    labels: { ...MARK, ...labels },
    annotations,
  };
}

/** Such as `/apis/rbac.authorization.k8s.io/v1/clusterroles`. */
function folderOf(kind: string, namespace: string): string {
  const group = kind === "ServiceAccount" ? "/api/v1" : `/apis/${RBAC}/v1`;
  const place = kind.startsWith("Cluster") ? "" : `/namespaces/${namespace}`;
  return `${group}${place}/${kind.toLowerCase()}s`;
}

function pathOf(kind: string, namespace: string, name: string): string {
  return `${folderOf(kind, namespace)}/${name}`;
}

function asTaken(error: unknown): never {
  const isTaken = error instanceof ApiRejection && error.status === 409;
  throw isTaken ? new RejectedCallError("taken", error.message, { cause: error }) : error;
}

// A token expires, and can be revoked only by deleting its account
// (https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-request-v1/).
export interface TokenSpec {
  readonly namespace: string;
  readonly account: string;
  readonly seconds: number;
  /** Empty: the cluster's API. */
  readonly audiences: readonly string[];
}

export interface AccountToken {
  readonly spec: TokenSpec;
  readonly token: string;
  /** The cluster may cap the requested TTL. */
  readonly seconds: number;
}

export async function requestToken(
  mount: KubernetesMount,
  spec: TokenSpec,
  externalCall: ExternalCall,
): Promise<AccountToken> {
  const { namespace, account, seconds: expirationSeconds, audiences } = spec;
  const body = {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenRequest",
    spec: { expirationSeconds, ...(audiences.length > 0 && { audiences }) },
  };
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
  const { status } = await callCluster(mount, { method: "POST", path, body }, externalCall);
  const { token, expirationTimestamp } = membersOf(status) ?? {};
  const endsAtMs = Date.parse(String(expirationTimestamp));
  if (typeof token !== "string" || Number.isNaN(endsAtMs))
    throw new TypeError("the Kubernetes response contains no token");
  const leftSeconds = Math.round((endsAtMs - mount.context.wallMs()) / 1000);
  // A value out of this range indicates clock skew.
  const isPlausible = leftSeconds > 0 && leftSeconds < expirationSeconds;
  return { spec, token, seconds: isPlausible ? leftSeconds : expirationSeconds };
}
