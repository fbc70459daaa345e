// sys/managed-keys/:type/:name: HSM keys that mounts may use.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { verifyEcdsa } from "#lib/crypto/ecdsa/ecdsa.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { verifyRsa } from "#lib/crypto/rsa/signature.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { allowedManagedKeys, type MountEntry } from "../state/mount-entry.ts";
import { namesUnder } from "../state/name-lists.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  changedTarget,
  deletedKeyKey,
  deletedKeyRecord,
  MANAGED_KEY,
  type ManagedKeyRecord,
  managedKeyIdKey,
  managedKeyIdRecord,
  managedKeyKey,
  managedKeyRecord,
  managedKeySettings,
  requireUsages,
  requireWhole,
  withoutRedactedPin,
} from "./managed-key-record.ts";
import type { ManagedKeys } from "./managed-keys.ts";

/** The mounts of one namespace. */
interface Mounts {
  all(transaction: Transaction, namespace: string): Promise<readonly MountEntry[]>;
}

const { type, name } = MANAGED_KEY;
const TYPE = { type };
const NAME = { type, name };
type NameCall = SystemReadCall<typeof NAME>;

export function managedKeyPaths(keys: ManagedKeys, mounts: Mounts): AnyPath<unknown>[] {
  return [
    systemPath(TYPE, {
      pattern: "managed-keys/:type",
      summary: "Managed keys, which are stored in an HSM.",
      operations: { list: systemReads(listKeys, { summary: "List the names of managed keys." }) },
    }),
    systemPath(MANAGED_KEY, {
      pattern: "managed-keys/:type/:name",
      takesBounds: true,
      keepsOmitted: true,
      caseless: ["name"],
      summary: "An HSM key that permitted mounts can use.",
      operations: {
        read: systemReads(showKey, { summary: "Read the settings of a managed key, without its PIN." }),
        update: systemWrites(saveKey, { summary: "Create a managed key, or change the given settings." }),
        delete: systemWrites((call) => removeKey(mounts, call), {
          summary: "Delete a managed key. The key itself stays in the HSM.",
        }),
      },
    }),
    systemPath(NAME, {
      pattern: "managed-keys/:type/:name/test/sign",
      caseless: ["name"],
      summary: "Test a managed key.",
      operations: {
        update: systemReads((call) => testKey(keys, call), {
          summary:
            "Sign random data and verify the signature. Generates a missing key if allow_generate_key is set.",
        }),
      },
    }),
  ];
}

async function listKeys({
  transaction,
  request,
  fields,
}: SystemReadCall<{ type: typeof type }>): Promise<Response | undefined> {
  requireType(fields.type);
  const names = await namesUnder(transaction, managedKeyKey(request.namespace, ""));
  return names.length > 0 ? { data: { keys: names } } : undefined;
}

function storedKey({ transaction, request, fields }: NameCall): ManagedKeyRecord | undefined {
  requireType(fields.type);
  return transaction.read(managedKeyRecord, managedKeyKey(request.namespace, fields.name ?? ""));
}

function showKey(call: NameCall): Response | undefined {
  const record = storedKey(call);
  return (
    record && {
      secretsSet: namesSet({ pin: record.pin }),
      data: { UUID: record.id, type: "pkcs11", name: record.name, ...managedKeySettings.describe(record) },
    }
  );
}

function saveKey(call: SystemWriteCall<typeof MANAGED_KEY>): undefined {
  const { transaction, request } = call;
  const fields = withoutRedactedPin(call.fields);
  const { name = "" } = fields;
  const stored = storedKey(call);
  // Mounts refer to a key by its ID, so reusing it repairs the issuers and transit keys of a deleted one.
  const deletedKey = deletedKeyKey(request.namespace, name);
  const deleted = transaction.read(deletedKeyRecord, deletedKey);
  const before = stored ?? { ...managedKeySettings.first, id: deleted?.id ?? randomUuid(), name };
  const record = managedKeySettings.after(before, fields);
  requireWhole(record);
  requireUsages(record);
  const changed = stored && changedTarget(stored, record);
  if (changed !== undefined && fields.pin === undefined) throwInvalid(`pin is required to change ${changed}`);
  if (deleted) transaction.delete(deletedKey);
  transaction.write(managedKeyRecord, managedKeyKey(request.namespace, name), record);
  transaction.write(managedKeyIdRecord, managedKeyIdKey(request.namespace, record.id), { name });
}

async function removeKey(mounts: Mounts, call: SystemWriteCall<typeof MANAGED_KEY>): Promise<undefined> {
  const { transaction, request } = call;
  const record = storedKey(call);
  if (!record) return;
  const all = await mounts.all(transaction, request.namespace);
  const user = all.find(({ config }) => allowedManagedKeys(config).includes(record.name));
  if (user) {
    const isReadable = call.requests.check({ operation: "read", path: `sys/mounts/${user.path}tune` });
    const mount = isReadable ? user.path : "a mount";
    throwInvalid(`the managed key is in allowed_managed_keys of ${mount}: remove it there first`);
  }
  if (record.anyMount)
    call.warn(
      "Issuers and transit keys that use this managed key fail until you create it again with the same name",
    );
  transaction.write(deletedKeyRecord, deletedKeyKey(request.namespace, record.name), { id: record.id });
  transaction.delete(managedKeyKey(request.namespace, record.name));
  transaction.delete(managedKeyIdKey(request.namespace, record.id));
}

async function testKey(keys: ManagedKeys, call: NameCall): Promise<undefined> {
  const record = storedKey(call);
  if (!record) throw new VaultError("not_found", "managed key not found");
  const managed = keys.open(record, call.request);
  const key = AsymmetricKey.ofPublicJwk(await managed.publicJwk());
  const message = randomBytes(64);
  const hash = "sha2-256";
  const signature = await managed.sign(digestOf(hash, message), hash);
  const { scheme } = managed;
  const isValid =
    scheme === "ecdsa"
      ? await verifyEcdsa(key, message, signature, { hash, encoding: "der" })
      : verifyRsa(key, message, signature, {
          hash,
          padding: scheme === "pss" ? scheme : "pkcs1v15",
          saltLength: "hash",
          isDigest: false,
        });
  if (!isValid) throw new VaultError("upstream_failed", "the HSM returned an invalid signature");
}

function requireType(type = ""): void {
  if (type !== "pkcs11")
    throwInvalid(`managed keys of type ${JSON.stringify(type)} are not supported: use pkcs11`);
}
