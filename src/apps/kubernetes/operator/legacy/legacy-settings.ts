// The settings of kubernetes-external-secrets, from the same environment variables.
import { setting } from "#lib/client/environment.ts";
import type { KubernetesObject } from "../cluster/objects.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface LegacySettings {
  /** Path of the auth method, for resources that do not specify one. */
  readonly mount: string;
  readonly role: string;
  /** Of the server. */
  readonly namespace: string | undefined;
  /** `namespace/name` of the account that logs in; `undefined`: the operator's own. */
  readonly account: string | undefined;
  /** Several operators may share the resources: each handles those with its id. */
  readonly instance: string;
  /** Annotations of a namespace with patterns for the roles and secrets that its resources may use. */
  readonly roleAnnotation: string;
  readonly keyAnnotation: string;
  /** Namespaces without these annotations get nothing. */
  readonly needsAnnotations: boolean;
}

/** @throws Error that names the variable */
export function legacySettings(environment: Environment): LegacySettings {
  const account = environment.EXTERNAL_SECRETS_ACCOUNT || undefined;
  if (account !== undefined && !/^[^/]+\/[^/]+$/.test(account))
    throw new Error(`EXTERNAL_SECRETS_ACCOUNT is "${account}": write NAMESPACE/NAME of a service account`);
  return {
    mount: environment.DEFAULT_VAULT_MOUNT_POINT ?? "",
    role: environment.DEFAULT_VAULT_ROLE ?? "",
    namespace: setting(environment, "NAMESPACE"),
    account,
    instance: environment.INSTANCE_ID ?? "",
    roleAnnotation: environment.ROLE_PERMITTED_ANNOTATION || "iam.amazonaws.com/permitted",
    keyAnnotation:
      environment.NAMING_PERMITTED_ANNOTATION || "externalsecrets.kubernetes-client.io/permitted-key-name",
    needsAnnotations: environment.ENFORCE_NAMESPACE_ANNOTATIONS !== undefined,
  };
}

/** Whether another operator handles this resource. */
export function belongsToOtherInstance({ instance }: LegacySettings, { spec }: KubernetesObject): boolean {
  return (spec?.controllerId ?? "") !== instance;
}
