import { throwInvalid } from "#lib/base/vault-error.ts";

/**
 * The role whose terms renew a lease. Unlike Coffer, the old server does not renew a lease without its role.
 * @throws VaultError invalid_request if an imported lease has none
 */
export function renewalRole<Role>(role: Role | undefined, isImported: boolean): Role | undefined {
  if (!role && isImported) throwInvalid("the role of the lease no longer exists, not renewing");
  return role;
}
