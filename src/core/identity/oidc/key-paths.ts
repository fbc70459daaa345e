// identity/oidc/key and identity/oidc/role: the keys and roles of identity tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { allowing } from "#sdk/logical/fields/field.ts";
import { longText, withDefault } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../model/system-path.ts";
import { readTemplate } from "./claims-template.ts";
import { ALGORITHM_NAMES, isAlgorithm } from "./jwt.ts";
import { ROLES, readRole, roleRecord } from "./oidc-role.ts";
import { type Client, clients, requireUnreferenced } from "./provider/provider-records.ts";
import {
  DEFAULT_KEY,
  deleteKey,
  KEYS,
  type KeySettings,
  readKey,
  readSettings,
  rotateKey,
  writeKey,
} from "./signing-key.ts";

const DAY_SECONDS = 86_400;
const NAME = { name: text("Name.") };
const KEY_FIELDS = {
  ...NAME,
  algorithm: text(`${ALGORITHM_NAMES.join(", ")}. Default: RS256.`),
  rotation_period: withDefault("24h", seconds("How often the key is rotated.")),
  verification_ttl: withDefault(
    "24h",
    seconds("How long tokens can be verified after their key was rotated."),
  ),
  allowed_client_ids: allowing(nameList("Client IDs of the roles that may use the key; * allows all.")),
};
const ROTATE_FIELDS = { ...NAME, verification_ttl: KEY_FIELDS.verification_ttl };
const ROLE_FIELDS = {
  ...NAME,
  key: text("Name of the key that signs."),
  client_id: text("Audience (aud) of the tokens. Default: a random ID."),
  template: longText("Additional claims: a JSON template, plain or base64-encoded."),
  ttl: withDefault("24h", seconds("TTL of the tokens.")),
};

export function keyPaths(keyWork: KeyWork): AnyPath<unknown>[] {
  return [
    listPath("oidc/key", KEYS, [DEFAULT_KEY.name]),
    systemPath(KEY_FIELDS, {
      pattern: "oidc/key/:name",
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "A key that signs identity tokens and rotates automatically.",
      exists: (_engine, { storage, fields }) => storage.has(KEYS + fields.name),
      operations: {
        read: systemReads(({ storage, fields }) => {
          const key = readSettings(storage, fields.name ?? "");
          return key && { data: describeKey(key) };
        }),
        update: systemWrites(async (call) => {
          const settings = settingsOf(call);
          await requireLongEnough(call.storage, settings);
          await writeKey({ ...call, keyWork }, settings);
        }),
        delete: systemWrites(removeKey, {
          summary: "Delete a key. The tokens that it signed can no longer be verified.",
        }),
      },
    }),
    systemPath(ROTATE_FIELDS, {
      pattern: "oidc/key/:name/rotate",
      writeEffect: "destroys",
      summary: "Rotate the key now.",
      operations: {
        update: systemWrites(async (call) => {
          const { name = "", verification_ttl: verificationSeconds } = call.fields;
          const key =
            readKey(call.storage, name) ?? throwInvalid(`no named key found at ${JSON.stringify(name)}`);
          await rotateKey({ ...call, keyWork }, key, verificationSeconds);
        }),
      },
    }),
  ];
}

export function rolePaths(keyWork: KeyWork): AnyPath<unknown>[] {
  return [
    listPath("oidc/role", ROLES, []),
    systemPath(ROLE_FIELDS, {
      pattern: "oidc/role/:name",
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "A role for identity tokens: key, audience, claims and TTL.",
      exists: (_engine, { storage, fields }) => storage.has(ROLES + fields.name),
      operations: {
        read: systemReads(({ storage, fields }) => {
          const role = readRole(storage, fields.name ?? "");
          if (!role) return undefined;
          const { key, clientId, template, ttlSeconds } = role;
          return { data: { client_id: clientId, key, template, ttl: ttlSeconds } };
        }),
        update: systemWrites((call) => writeRole(keyWork, call)),
        delete: systemWrites(({ storage, fields }) => void storage.delete(ROLES + fields.name)),
      },
    }),
  ];
}

/** @param always names that exist without being stored */
function listPath(pattern: string, folder: string, always: readonly string[]): AnyPath<unknown> {
  const list = systemReads(async ({ storage, request }): Promise<Response | undefined> => {
    const keys = [...new Set([...(await storage.list(folder, requestedPage(request))), ...always])].sort();
    return keys.length > 0 ? { data: { keys } } : undefined;
  });
  return systemPath({ pattern, summary: "List the names.", operations: { list } });
}

function describeKey(key: KeySettings) {
  return {
    algorithm: key.algorithm,
    allowed_client_ids: key.allowedClientIds,
    rotation_period: key.rotationSeconds,
    verification_ttl: key.verificationSeconds,
  };
}

/** Settings that are not given stay as they are. @throws VaultError invalid_request */
function settingsOf({ storage, fields }: SystemWriteCall<typeof KEY_FIELDS>) {
  const { name = "" } = fields;
  const before = readSettings(storage, name);
  const algorithm = fields.algorithm || before?.algorithm || "RS256";
  const rotationSeconds = fields.rotation_period ?? before?.rotationSeconds ?? DAY_SECONDS;
  const verificationSeconds = fields.verification_ttl ?? before?.verificationSeconds ?? DAY_SECONDS;
  if (!isAlgorithm(algorithm)) throwInvalid(`unknown signing algorithm ${JSON.stringify(algorithm)}`);
  if (rotationSeconds < 60) throwInvalid("rotation_period must be at least one minute");
  if (verificationSeconds > 10 * rotationSeconds) {
    throwInvalid("verification_ttl cannot be longer than 10x rotation_period");
  }
  const allowedClientIds = fields.allowed_client_ids ?? before?.allowedClientIds ?? [];
  return { name, algorithm, rotationSeconds, verificationSeconds, allowedClientIds };
}

async function removeKey({ storage, fields }: SystemWriteCall<typeof KEY_FIELDS>): Promise<undefined> {
  const { name = "" } = fields;
  const key = readKey(storage, name);
  if (!key) return undefined;
  const roles = await filterInSlices(
    await storage.list(ROLES),
    (role) => readRole(storage, role)?.key === name,
  );
  requireUnreferenced(`key ${JSON.stringify(name)}`, "roles", roles);
  const users = await clients.namesWhere(storage, (client) => client.key === name);
  requireUnreferenced(`key ${JSON.stringify(name)}`, "clients", users);
  deleteKey(storage, key);
}

/** A token must not outlive the keys that verify it. */
async function requireLongEnough(
  storage: ReadStorageView,
  { name, verificationSeconds }: KeySettings,
): Promise<void> {
  const outlives = (client: Client) => client.key === name && client.idTokenSeconds > verificationSeconds;
  if ((await clients.namesWhere(storage, outlives)).length === 0) return;
  throwInvalid(
    `unable to update key ${JSON.stringify(name)} because it is currently referenced by one or more clients with an id_token_ttl greater than ${verificationSeconds} seconds`,
  );
}

async function writeRole(keyWork: KeyWork, call: SystemWriteCall<typeof ROLE_FIELDS>): Promise<undefined> {
  const { storage, fields } = call;
  const { name = "" } = fields;
  const before = readRole(storage, name);
  const keyName = fields.key || before?.key || throwInvalid("the key parameter is required");
  const key = readSettings(storage, keyName) ?? throwInvalid(`cannot find key ${JSON.stringify(keyName)}`);
  if (key === DEFAULT_KEY) await writeKey({ ...call, keyWork }, DEFAULT_KEY);
  const ttlSeconds = fields.ttl ?? before?.ttlSeconds ?? Math.min(DAY_SECONDS, key.verificationSeconds);
  if (ttlSeconds > key.verificationSeconds) {
    throwInvalid("a role's token ttl cannot be longer than the verification_ttl of the key it references");
  }
  if (keyName !== before?.key) storage.touch(KEYS + keyName);
  storage.write(roleRecord, ROLES + name, {
    key: keyName,
    clientId: fields.client_id || before?.clientId || randomBase62(26),
    template: fields.template === undefined ? (before?.template ?? "") : readTemplate(fields.template),
    ttlSeconds,
  });
}
