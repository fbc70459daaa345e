// Managed keys for engines: each mount finds those that it may use.
import type {
  HsmRequest,
  KeyAddress,
  Mechanism,
  NewKey,
  OperationName,
  ResponseOf,
  TokenHash,
} from "#integrations/pkcs11/token-work.ts";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { decodeFixed, encodeDer } from "#lib/crypto/ecdsa/rs-signature.ts";
import { describeHash, isHashName } from "#lib/crypto/hash-function.ts";
import type { ManagedKey, ManagedKeyReference } from "#sdk/logical/managed-keys.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { allowedManagedKeys, type MountEntry, storedAt } from "../state/mount-entry.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transactor } from "../state/transactor.ts";
import {
  curveOf,
  type ManagedKeyRecord,
  managedKeyIdKey,
  managedKeyIdRecord,
  managedKeyKey,
  managedKeyRecord,
  schemeOf,
  usedLabelsKeys,
  usedLabelsRecord,
} from "./managed-key-record.ts";

/**
 * @param library name of a kms_library
 * @param question `tenant` is the caller's top-level namespace, or "" for the root namespace
 * @throws VaultError
 */
export type CallHsm = <K extends OperationName>(
  library: string,
  question: HsmRequest<K> & { readonly tenant?: string },
) => Promise<ResponseOf<K>>;

export interface ManagedKeysOptions {
  readonly cache: StateCache;
  readonly callHsm: CallHsm;
  readonly status: Pick<NodeStatus, "role">;
  readonly transactor: Transactor;
  readonly logger: Logger;
  /** Why this cluster is on hold as a restored copy; `undefined`: it is not. */
  copyReason(): string | undefined;
}

interface KeyOwner {
  readonly namespace: string;
  readonly namespacePath?: string | undefined;
}

export class ManagedKeys {
  readonly #options: ManagedKeysOptions;

  constructor(options: ManagedKeysOptions) {
    this.#options = options;
  }

  /** @throws VaultError invalid_request when there is no such key, or the mount may not use it */
  find(entry: MountEntry, { id = "", name = "" }: ManagedKeyReference): ManagedKey {
    const { cache } = this.#options;
    const { namespace } = storedAt(entry);
    if (id === "" && name === "") throwInvalid("managed_key_name or managed_key_id is required");
    const known =
      name.toLowerCase() || cache.read(managedKeyIdRecord, managedKeyIdKey(namespace, id)).value?.name;
    const record = known && cache.read(managedKeyRecord, managedKeyKey(namespace, known)).value;
    if (!record || (id !== "" && id !== record.id))
      return throwInvalid(`managed key ${JSON.stringify(name || id)} not found in this namespace`);
    const isAllowed = record.anyMount || allowedManagedKeys(entry.config).includes(record.name);
    if (!isAllowed)
      throwInvalid(
        `this mount may not use the managed key: allowed_managed_keys does not include ${record.name}`,
      );
    return this.open(record, { namespace, namespacePath: entry.namespacePath });
  }

  open(record: ManagedKeyRecord, { namespace, namespacePath = "" }: KeyOwner): ManagedKey {
    // A tenant must not get more PIN attempts by creating child namespaces.
    const [tenant = ""] = namespacePath.split("/");
    return new TokenKey(record, this.#options, { namespace, tenant });
  }
}

/** The PSS salt is as long as the hash, as in certificates (RFC 4055 §3.1). */
const PSS_HASHES: readonly string[] = ["sha1", "sha224", "sha256", "sha384", "sha512"] satisfies TokenHash[];
const RSA_BITS = 2048;

class TokenKey implements ManagedKey {
  readonly #record: ManagedKeyRecord;
  readonly #options: ManagedKeysOptions;
  readonly #labelsKeys: readonly string[];
  readonly #tenant: string;

  constructor(
    record: ManagedKeyRecord,
    options: ManagedKeysOptions,
    { namespace, tenant }: { namespace: string; tenant: string },
  ) {
    this.#tenant = tenant;
    this.#record = record;
    this.#options = options;
    this.#labelsKeys = usedLabelsKeys(namespace, record);
  }

  get id(): string {
    return this.#record.id;
  }

  get name(): string {
    return this.#record.name;
  }

  get scheme(): ManagedKey["scheme"] {
    return schemeOf(this.#record);
  }

  get #address(): KeyAddress {
    const { keyLabel, keyId } = this.#record;
    return { label: keyLabel || undefined, id: keyId || undefined };
  }

  async publicJwk(): Promise<Readonly<Record<string, string>>> {
    const { keyLabel: label, keyId, mayBeMade } = this.#record;
    const found = await this.#ask("find", this.#address);
    // A retried handler finds the key that it generated.
    if (found.length === 0 && mayBeMade) {
      if (keyId !== "")
        throw new VaultError(
          "upstream_failed",
          `the token has no key for the managed key ${this.name}, and allow_generate_key applies only without key_id`,
        );
      // A replacement would hide the loss, and collide with the key when it is restored.
      if (this.#labelsKeys.some((key) => this.#isRecordedIn(key)))
        throw new VaultError(
          "upstream_failed",
          `the key ${JSON.stringify(label)} has been used but is missing from the token: restore it, or configure a new key_label`,
        );
      // The original cluster may share the HSM, and would use the new key.
      const held = this.#options.copyReason();
      if (held !== undefined) throwInvalid(`cannot generate the key ${JSON.stringify(label)}: ${held}`);
      // Two nodes could each generate a key with this label, which would make both unusable.
      if (this.#options.status.role !== "leader")
        throw new VaultError("standby", "not executed: only the leader generates managed keys");
      if (await this.#ask("make", { label, key: this.#newKey() }))
        this.#options.logger.warn("generated a managed key in the HSM: back up the token", {
          name: this.name,
          label,
        });
    }
    const jwk = await this.#ask("publicKey", this.#address);
    await (mayBeMade ? this.#recordExistence() : this.#recordIfLeader());
    // The HSM would report only a generic error code, and only at the first use.
    const needed = this.scheme === "ecdsa" ? "EC" : "RSA";
    if (jwk.kty !== needed)
      throwInvalid(
        `the mechanism of the managed key ${this.name} needs an ${needed} key, but the HSM's key is ${jwk.kty}`,
      );
    this.#requireConfiguredSize(jwk);
    return jwk;
  }

  #requireConfiguredSize({ n, crv }: Readonly<Record<string, string>>): void {
    const { keyBits, curve } = this.#record;
    if (crv && curve && crv !== curveOf(this.#record))
      throwInvalid(`the managed key ${this.name} has curve=${curve}, but the HSM's key is on ${crv}`);
    if (!n || !keyBits) return;
    const bits = BigInt(`0x${Uint8Array.fromBase64(n, { alphabet: "base64url" }).toHex()}`).toString(
      2,
    ).length;
    // The product of two primes can be one bit short.
    if (Math.ceil(bits / 8) * 8 !== keyBits)
      throwInvalid(
        `the managed key ${this.name} has key_bits=${keyBits}, but the HSM's key has ${bits} bits`,
      );
  }

  #isRecordedIn(key: string): boolean {
    const used = this.#options.cache.read(usedLabelsRecord, key).value;
    return used?.labels.includes(this.#record.keyLabel) ?? false;
  }

  /** Also without `allow_generate_key`, which may be turned on after the key is lost. */
  async #recordExistence(): Promise<void> {
    const { keyLabel } = this.#record;
    if (this.#labelsKeys.every((key) => this.#isRecordedIn(key))) return;
    await this.#options.transactor.run((transaction) => {
      for (const key of this.#labelsKeys) {
        const labels = transaction.read(usedLabelsRecord, key)?.labels ?? [];
        if (!labels.includes(keyLabel))
          transaction.write(usedLabelsRecord, key, { labels: [...labels, keyLabel] });
      }
    });
  }

  /** A failed write must not fail a request that only uses the key. */
  async #recordIfLeader(): Promise<void> {
    if (this.#options.status.role !== "leader") return;
    await this.#recordExistence().catch((error: unknown) => {
      if (!(error instanceof VaultError)) throw error;
    });
  }

  #newKey(): NewKey {
    const { keyBits } = this.#record;
    if (this.scheme === "ecdsa") return { type: "ec", curve: curveOf(this.#record) };
    return { type: "rsa", bits: keyBits || RSA_BITS, use: this.scheme === "oaep" ? "decrypt" : "sign" };
  }

  async sign(digest: Uint8Array, hash: string): Promise<Uint8Array> {
    const {
      openssl = "",
      digestInfo = "",
      bytes: saltLength = 0,
    } = isHashName(hash) ? describeHash(hash) : {};
    switch (this.scheme) {
      case "pkcs1v15":
        return this.#use("Sign", { name: "rsa-pkcs1" }, concatBytes(Uint8Array.fromHex(digestInfo), digest));
      case "pss":
        if (!PSS_HASHES.includes(openssl))
          throwInvalid(`managed keys do not support PSS with the hash algorithm ${hash}`);
        return this.#use("Sign", { name: "rsa-pss", hash: openssl as TokenHash, saltLength }, digest);
      case "ecdsa": {
        const signature = await this.#use("Sign", { name: "ecdsa" }, digest);
        const numbers = decodeFixed(signature, signature.length / 2);
        return numbers ? encodeDer(numbers) : throwInvalid("the HSM returned a signature of invalid length");
      }
      case "oaep":
        return throwInvalid(`the managed key ${this.name} is for decryption: its mechanism is 0x0009`);
    }
  }

  async decrypt(ciphertext: Uint8Array): Promise<Uint8Array> {
    if (this.scheme !== "oaep") throwInvalid(`the managed key ${this.name} is for signatures`);
    return this.#use("Decrypt", { name: "rsa-oaep", hash: "sha256" }, ciphertext);
  }

  async #use(verb: "Sign" | "Decrypt", mechanism: Mechanism, data: Uint8Array): Promise<Uint8Array> {
    const result = await this.#ask("use", { verb, key: this.#address, mechanism, data });
    // Covers keys that earlier releases generated.
    await this.#recordIfLeader();
    return result;
  }

  #ask<K extends OperationName>(operation: K, argument: HsmRequest<K>["argument"]): Promise<ResponseOf<K>> {
    const { library, slot, tokenLabel, pin } = this.#record;
    const token = { slot: slot === "" ? undefined : String(BigInt(slot)), label: tokenLabel || undefined };
    return this.#options.callHsm(library, {
      access: { token, pin: utf8(pin) },
      operation,
      argument,
      tenant: this.#tenant,
    });
  }
}
