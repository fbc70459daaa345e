// The login for resources of kubernetes-external-secrets: one service account for all of them, with the role
// that each resource specifies. Annotations of namespaces limit these roles and the secrets.
import type { AccessSources } from "../access/hashicorp-access.ts";
import { type Credential, loginAt, ownToken, type ServerAccess } from "../access/server-access.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { matchesPattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";

const TOKEN_SECONDS = 600;

/** @throws Rejection that names the field, variable or annotation */
export async function legacyAccess(sources: AccessSources, owner: KubernetesObject): Promise<ServerAccess> {
  const { defaultServer, legacy } = sources;
  const { backendType, vaultMountPoint, vaultRole } = owner.spec;
  if (backendType !== "vault")
    throw new Rejection("InvalidSpec", `backendType "${backendType}" is not supported: only vault is`);
  const mount: string = vaultMountPoint || legacy.mount || "kubernetes";
  const role: string = vaultRole || legacy.role;
  if (role === "") throw new Rejection("InvalidSpec", "vaultRole is missing, and so is DEFAULT_VAULT_ROLE");
  await requirePermitted(sources, owner, role);
  return {
    ...defaultServer,
    namespace: legacy.namespace,
    headers: [],
    timeoutMs: undefined,
    key: JSON.stringify(["legacy", mount, role]),
    logIn: loginAt(`${mount}/login`, { role }, { jwt: tokenOf(sources) }),
  };
}

function tokenOf({ cluster, legacy }: AccessSources): Credential {
  const [namespace, name] = legacy.account?.split("/") ?? [];
  if (namespace === undefined || name === undefined) return ownToken(cluster);
  return () => cluster.tokenOf(namespace, name, { audiences: [], expirationSeconds: TOKEN_SECONDS });
}

/** Patterns match anywhere in a name, as in the original operator, unless they have `^` and `$`. */
async function requirePermitted(
  { cluster, legacy }: AccessSources,
  owner: KubernetesObject,
  role: string,
): Promise<void> {
  const { namespace = "" } = owner.metadata;
  const annotations = (await cluster.namespace(namespace)).annotations ?? {};
  const asked = [
    [legacy.keyAnnotation, keysOf(owner)],
    [legacy.roleAnnotation, [role]],
  ] as const;
  for (const [name, values] of asked) {
    const pattern = annotations[name];
    if (!pattern && legacy.needsAnnotations)
      throw new Rejection("NotPermitted", `the namespace "${namespace}" has no annotation ${name}`);
    const rejected = pattern && values.find((value) => !matchesPattern(pattern, value));
    if (rejected)
      throw new Rejection(
        "NotPermitted",
        `the annotation ${name} of "${namespace}" does not allow "${rejected}"`,
      );
  }
}

function keysOf({ spec }: KubernetesObject): readonly string[] {
  const items: readonly { readonly key?: string }[] = [
    ...(spec.data ?? spec.properties ?? []),
    ...(spec.dataFromWithOptions ?? []),
  ];
  return [...items.map(({ key = "" }) => key), ...(spec.dataFrom ?? [])];
}
