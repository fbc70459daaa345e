// Parameters that name a managed key, the same in all engines.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { caseless } from "#sdk/logical/fields/field.ts";
import { text, unsupported } from "#sdk/logical/fields/scalars.ts";
import type { FindManagedKey, ManagedKey, ManagedKeyReference } from "#sdk/logical/managed-keys.ts";

export const managedKeyFields = {
  managed_key_name: caseless(text("Name of the managed key.")),
  managed_key_id: text("ID of the managed key. An alternative to its name."),
  external_key_ref: unsupported("keys in an HSM are managed keys, so use managed_key_name"),
};

export function managedKeyIn(fields: {
  readonly managed_key_name?: string;
  readonly managed_key_id?: string;
}): ManagedKeyReference {
  return { name: fields.managed_key_name, id: fields.managed_key_id };
}

/** For a signature that does not match the stored public key. @throws VaultError */
export function rejectChangedKey({ name }: Pick<ManagedKey, "name">): never {
  throwInvalid(
    `the managed key ${name} no longer refers to the key that this mount uses: check its key_label and key_id`,
  );
}

/** For servers without an HSM. */
export const withoutManagedKeys: FindManagedKey = () => throwInvalid("this server has no managed keys");

/** For a software key, which the caller would believe to be in the HSM. @throws VaultError */
export function requireNoManagedKey({ name, id }: ManagedKeyReference, requirement: string): void {
  if (name || id) throwInvalid(`${name ? "managed_key_name" : "managed_key_id"} requires ${requirement}`);
}
