// Keys for what the old server has signed or encrypted: identity tokens, wrapped responses, batch tokens.
import { isDeepStrictEqual } from "node:util";
import type { StagedCore } from "#backup/staging/staged-core.ts";
import { adoptKeys, readKey } from "#core/identity/oidc/signing-key.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { OLD_BATCH_KEY, oldBatchKeysOf, oldBatchRecord } from "#core/tokens/old-batch-tokens.ts";
import { adoptWrappingKey } from "#core/wrapping/wrapping-jwt.ts";
import { encodeBase64Url, utf8Text } from "#lib/base/bytes.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { decompressed } from "#sdk/vault-format/compression.ts";
import { listOf, secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { attempt, failureOf, type ImportPart, setByRequest } from "./import-part.ts";

/** @param identityPrefix prefix of the identity store in the old storage */
export async function importIdentityTokens(part: ImportPart, identityPrefix: string): Promise<void> {
  const { core, vault, report } = part;
  const folder = `${identityPrefix}oidc_tokens/`;
  if (!(await vault.hasChanged(folder))) return;
  for await (const { name } of vault.changes(`${folder}named_keys/`)) {
    const stored = vault.json(`${folder}named_keys/${name}`);
    const former = vault.before?.json(`${folder}named_keys/${name}`);
    if (!stored || (isUntouched(stored) && (!former || isUntouched(former)))) continue;
    const key = {
      what: `the identity key ${name}`,
      kind: "identity token keys",
      path: `identity/oidc/key/${name}`,
      // The built-in key would stay in place, and allows every client.
      restricts: name === "default",
      wasImported: former !== undefined && !isUntouched(former),
      parameters: keyParameters(stored),
    };
    const publicKey = (id: string) => vault.json(`${folder}public_keys/${id}`);
    await setByRequest(
      part,
      key,
      stored.signing_key ? () => adoptPairs(core, name, { stored, publicKey }) : undefined,
    );
  }
  for await (const { name, isGone } of vault.changes(`${folder}roles/`)) {
    if (isGone) {
      await remove(part, `identity/oidc/role/${name}`, "identity token roles");
      continue;
    }
    const { key, template, client_id, token_ttl } = vault.json(`${folder}roles/${name}`) ?? {};
    await setByRequest(part, {
      what: `the identity token role ${name}`,
      kind: "identity token roles",
      path: `identity/oidc/role/${name}`,
      wasImported: vault.before?.has(`${folder}roles/${name}`),
      parameters: { key, template, client_id, ttl: secondsOf(token_ttl) },
    });
  }
  const issuer = vault.json(`${folder}config/`)?.issuer ?? "";
  const hadIssuer = Boolean(vault.before?.json(`${folder}config/`)?.issuer);
  if ((issuer || hadIssuer) && (await vault.hasChanged(`${folder}config/`)))
    await attempt(report, "the issuer of identity tokens", async () => {
      await core.request("update", "identity/oidc/config", { issuer });
    });
  if (core.takeOverwritten()) report.overwritten("the issuer of identity tokens");
}

function keyParameters(stored: StoredJson) {
  return {
    algorithm: stored.signing_algorithm,
    rotation_period: secondsOf(stored.rotation_period),
    verification_ttl: secondsOf(stored.verification_ttl),
    allowed_client_ids: listOf(stored.allowed_client_ids),
  };
}

const BUILT_IN_KEY = {
  algorithm: "RS256",
  rotation_period: 86_400,
  verification_ttl: 86_400,
  allowed_client_ids: ["*"],
};

/** The built-in key gets its key pairs on first use, and its settings can change before that. */
function isUntouched(stored: StoredJson): boolean {
  return !stored.signing_key && isDeepStrictEqual(keyParameters(stored), BUILT_IN_KEY);
}

/** Call after the roles and clients that used the keys are deleted. */
export async function removeIdentityKeys(part: ImportPart, identityPrefix: string): Promise<void> {
  for await (const { name, isGone } of part.vault.changes(`${identityPrefix}oidc_tokens/named_keys/`))
    if (isGone) await remove(part, `identity/oidc/key/${name}`, "identity token keys");
}

async function remove({ core, report }: ImportPart, path: string, kind: string): Promise<void> {
  const failure = await failureOf(async () => void (await core.request("delete", path, {})));
  if (failure === undefined) report.removed(kind);
  else
    report.obstacle(
      `the old server has deleted ${core.namespacePath}${path}, but it cannot be deleted here (${failure}): delete it in this cluster, then import again`,
    );
  if (core.takeOverwritten()) report.overwritten(path);
}

interface StoredKey {
  readonly stored: StoredJson;
  readonly publicKey: (id: string) => StoredJson | undefined;
}

async function adoptPairs(core: StagedCore, name: string, { stored, publicKey }: StoredKey): Promise<void> {
  const mount = core.parts.mounts.at(core.namespace, "identity/");
  if (!mount) return;
  const pairOf = (jwk: StoredJson) => ({ id: String(jwk.kid), secret: AsymmetricKey.ofSecretJwk(jwk) });
  const next = stored.next_signing_key?.kid ? pairOf(stored.next_signing_key) : undefined;
  const current = pairOf(stored.signing_key);
  const ring: StoredJson[] = stored.key_ring ?? [];
  const former = ring.flatMap(({ key_id: id, expire_at }) => {
    const jwk = id === current.id || id === next?.id ? undefined : publicKey(id);
    return jwk ? [{ id, key: AsymmetricKey.ofPublicJwk(jwk), endsAtMs: timeMsOf(expire_at) }] : [];
  });
  await core.run((transaction) => {
    const { storage } = viewsOfMount(transaction, { namespace: core.namespace, uuid: mount.uuid });
    const key = readKey(storage, name);
    if (key) adoptKeys(storage, key, { current, next, former, rotatesAtMs: timeMsOf(stored.next_rotation) });
  });
}

/** These numbers exceed the precision of JavaScript's JSON numbers. */
const NUMBERS = ["x", "y", "d"] as const;
const P521_BYTES = 66;

export async function importWrappingKey({ core, vault, report }: ImportPart): Promise<void> {
  const stored = vault.bytes("core/wrapping/jwtkey");
  if (!stored || !(await vault.hasChanged("core/wrapping/jwtkey"))) return;
  const text = utf8Text(decompressed(stored));
  const numbers = NUMBERS.map((name) => {
    const digits = new RegExp(`"${name}":"?(\\d+)`).exec(text)?.[1] ?? "0";
    const hex = BigInt(digits)
      .toString(16)
      .padStart(P521_BYTES * 2, "0");
    return [name, encodeBase64Url(Buffer.from(hex, "hex"))] as const;
  });
  await attempt(report, "the key of responses wrapped as JWT", async () => {
    const jwk = { kty: "EC", crv: "P-521", ...Object.fromEntries(numbers) };
    const { secret } = AsymmetricKey.ofSecretJwk(jwk).toBytes();
    const { result: isAdopted } = await core.run((transaction) => adoptWrappingKey(transaction, secret));
    if (!isAdopted)
      report.skipped(
        "responses wrapped as JWT",
        "this cluster has already signed such responses with its own key",
      );
  });
}

/** @param longestSeconds how long a token of the old server may live */
export async function importBatchKeys(
  { core, vault }: ImportPart,
  longestSeconds: number,
  ownPolicies: Readonly<Record<string, readonly string[]>>,
): Promise<void> {
  await core.run((transaction) => {
    const kept = oldBatchKeysOf(vault.barrierKeys, { nowMs: transaction.nowMs, longestSeconds });
    transaction.write(oldBatchRecord, OLD_BATCH_KEY, { ...kept, ownPolicies });
  });
}
