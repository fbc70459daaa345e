// Finds the MFA method that a request to the paths of one method type refers to.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { requireNoneDenied } from "../../model/acl.ts";
import type { SystemReadCall } from "../../model/system-path.ts";
import { allMethods, isOfService, type MfaMethodRecord, readMfaSettings } from "./factor-settings.ts";

type Call = Omit<SystemReadCall, "fields">;

/**
 * As in Vault, creating a method with an existing name updates it, so that setup scripts can run again.
 * @throws VaultError permission_denied if a policy denies the method's own path
 */
export function methodToUpdate<T extends MfaMethodRecord>(
  call: Call,
  methods: readonly T[],
  name: string | undefined,
): T | undefined {
  const method = name ? methods.find((one) => one.name === name) : undefined;
  if (method) requireNoneDenied(call, [`identity/mfa/method/${typeOf(method)}/${method.id}`]);
  return method;
}

/** @throws VaultError invalid_request if the ID is that of another type's method */
export function requireType({ transaction, request }: Call, id: string | undefined, type: string): void {
  const method = allMethods(readMfaSettings(transaction, request.namespace)).find((one) => one.id === id);
  if (method && typeOf(method) !== type) throwInvalid(`method_id is not that of a ${type} MFA method`);
}

function typeOf(method: MfaMethodRecord): string {
  return isOfService(method) ? method.type : "totp";
}
