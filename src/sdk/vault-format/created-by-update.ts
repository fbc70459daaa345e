// The paths whose first write needs `update` in Vault, and `create` or `update` in Coffer.

const CREATED_BY_UPDATE: Readonly<Record<string, readonly string[]>> = {
  "auth/aws": ["config/identity"],
  "secret/alicloud": ["config"],
  "secret/aws": ["config/lease", "roles/", "static-roles/"],
  "secret/consul": ["config/access", "roles/"],
  "secret/kubernetes": ["config"],
  "secret/nomad": ["config/lease"],
  "secret/pki": ["roles/"],
  "secret/rabbitmq": ["config/lease", "roles/"],
  "secret/ssh": ["roles/"],
  "secret/totp": ["keys/"],
};

/** @returns mount-relative paths. A name follows a final slash */
export function createdByUpdate({
  kind,
  type,
}: {
  readonly kind: string;
  readonly type: string;
}): readonly string[] {
  return CREATED_BY_UPDATE[`${kind}/${type}`] ?? [];
}
