// An open mount of transit. It keeps no keys: parsed keys are cached with the stored record that they come
// from, and released when the record changes or the node is sealed.
import type { Random } from "#lib/base/random.ts";
import { requireNoManagedKey } from "#sdk/framework/managed-key-fields.ts";
import type { ManagedKeyReference } from "#sdk/logical/managed-keys.ts";
import type { KeyType, MaterialSource, TransitWork } from "./key-types/key-type.ts";
import type { KeyMaterial } from "./keys/key-settings.ts";
import type { NewVersion } from "./keys/stored-keys.ts";

const HMAC_KEY_BYTES = 32;

export class TransitMount {
  readonly random: Random;
  readonly work: TransitWork;

  constructor(random: Random, work: TransitWork) {
    this.random = random;
    this.work = work;
  }

  /** Generates key material. @param keySize in bytes, where the client chooses */
  async newVersion(
    type: KeyType,
    keySize: number,
    createdMs: number,
    managedKey: ManagedKeyReference = {},
  ): Promise<NewVersion> {
    if (!type.isManaged) requireNoManagedKey(managedKey, "a key of type managed_key");
    const source: MaterialSource = { random: this.random, work: this.work, keySize, managedKey };
    return this.versionOf(type, await type.material.make(source), createdMs);
  }

  versionOf(type: KeyType, material: KeyMaterial, createdMs: number): NewVersion {
    // A key of type HMAC is its own HMAC key. Every other type has a separate one, so that no key serves two
    // purposes.
    const hmacKey = type.sizes ? material.secret : this.random.bytes(HMAC_KEY_BYTES);
    return { material, hmacKey, createdMs };
  }
}
