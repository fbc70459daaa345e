import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import {
  type KeyShape,
  managedSignerOf,
  type SignatureChoice,
  type Signer,
  shapeOf,
  signerOf,
} from "#lib/crypto/x509/signer.ts";
import { rejectChangedKey, withoutManagedKeys } from "#sdk/framework/managed-key-fields.ts";
import type { Waiting } from "#sdk/logical/awaited-request.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { FindManagedKey, ManagedKeyReference } from "#sdk/logical/managed-keys.ts";
import type { KeyWork, MountContext, MountLimits } from "#sdk/logical/mount-context.ts";
import { ListCache } from "./revocation/crl-cache.ts";

/** A serial number has 20 bytes at most, and must be positive (RFC 5280 §4.1.2.2). */
const SERIAL_BYTES = 20;

export class PkiMount {
  readonly limits: MountLimits;
  readonly random: Random;
  /** Clients validate certificates against wall-clock time. */
  readonly wallMs: () => number;
  readonly revocation = new ListCache();
  readonly egress: Egress;
  readonly #work: KeyWork;
  readonly findManagedKey: FindManagedKey;

  constructor(context: MountContext, work: KeyWork) {
    const { limits, random, wallMs, egress, managedKey = withoutManagedKeys } = context;
    this.findManagedKey = managedKey;
    this.limits = limits;
    this.random = random;
    this.wallMs = wallMs;
    this.egress = egress;
    this.#work = work;
  }

  /** RSA key generation is slow, so it is queued. */
  makeKey(shape: KeyShape, request?: Waiting): Promise<AsymmetricKey> {
    return shape.type === "rsa" ? this.#work.make((rsa) => makeKey(shape, rsa), request) : makeKey(shape);
  }

  /** A key pair whose private key is in an HSM. @throws VaultError */
  async managedPair(reference: ManagedKeyReference): Promise<AsymmetricKey> {
    const managed = this.findManagedKey(reference);
    return AsymmetricKey.ofManaged(
      AsymmetricKey.ofPublicJwk(await managed.publicJwk()).publicDer(),
      managed.id,
    );
  }

  signerOf(key: AsymmetricKey, choice: SignatureChoice = {}): Signer {
    if (key.managedKeyId !== undefined) return this.#managedSignerOf(key, key.managedKeyId, choice);
    const signer = signerOf(key, choice);
    const type = shapeOf(key)?.type;
    if (type !== "rsa" && type !== "mldsa") return signer;
    return { ...signer, sign: (message) => this.#work.use(() => signer.sign(message)) };
  }

  #managedSignerOf(key: AsymmetricKey, id: string, choice: SignatureChoice): Signer {
    const managed = this.findManagedKey({ id });
    const isPss = managed.scheme === "pss";
    if (choice.isPss && !isPss)
      throwInvalid(`the managed key ${managed.name} does not support PSS signatures: see its mechanism`);
    return managedSignerOf(
      key,
      { ...choice, isPss },
      (...digest) => managed.sign(...digest),
      () => rejectChangedKey(managed),
    );
  }

  newSerialNumber(): Uint8Array {
    const bytes = this.random.bytes(SERIAL_BYTES);
    // The first byte must be nonzero, to keep the length, and must not set the sign bit.
    bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x01;
    return bytes;
  }
}
