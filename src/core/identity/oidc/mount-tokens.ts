// Workload identity federation: tokens with which a mount authenticates to an external system without stored
// credentials. That system verifies them with the public keys below `identity/oidc/plugins/`.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { IdentityToken, IdentityTokenRequest } from "#sdk/logical/mount-context.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { MountEntry } from "../../state/mount-entry.ts";
import { signJwt } from "./jwt.ts";
import { DEFAULT_KEY, readKey, type SigningKey, signerOf, writeKey } from "./signing-key.ts";
import { issuerOf, type OidcOptions, PLUGIN_ISSUER } from "./token-paths.ts";

const USUAL_SECONDS = 3600;

export interface TokenOfMount extends IdentityTokenRequest {
  readonly mount: MountEntry;
  /** Version of the mount's engine. */
  readonly version: string;
  /** Wall-clock time. */
  readonly nowMs: number;
}

/** @param storage of the identity engine. @throws VaultError invalid_request */
export async function mountToken(
  options: OidcOptions,
  storage: StorageView,
  { mount, version, nowMs, audience, ttlSeconds }: TokenOfMount,
): Promise<IdentityToken> {
  if (audience === "") throwInvalid("an identity token needs an audience");
  const key = await keyOf(options, storage, mount.config.identityTokenKey || DEFAULT_KEY.name);
  const seconds = Math.min(ttlSeconds || USUAL_SECONDS, key.verificationSeconds);
  const issuedAt = Math.floor(nowMs / 1000);
  const { kind, type, accessor, local, path, namespace = ROOT_NAMESPACE, namespacePath = "" } = mount;
  const claims = {
    iss: `${issuerOf(options, storage, namespacePath)}/${PLUGIN_ISSUER}`,
    sub: `plugin-identity:${namespace}:${kind}:${accessor}`,
    aud: [audience],
    iat: issuedAt,
    nbf: issuedAt,
    exp: issuedAt + seconds,
    "vaultproject.io": {
      namespace_id: namespace,
      namespace_path: namespacePath,
      class: kind,
      plugin: type,
      version,
      path: kind === "auth" ? path.slice("auth/".length) : path,
      accessor,
      local,
    },
  };
  const signer = signerOf(storage, key);
  const token = await options.keyWork.use(() => signJwt(signer, claims satisfies JsonObject));
  return { token, ttlSeconds: seconds };
}

/** The default key is created for the first token that it signs. */
async function keyOf({ keyWork }: OidcOptions, storage: StorageView, name: string): Promise<SigningKey> {
  const known = readKey(storage, name);
  if (known) return known;
  if (name === DEFAULT_KEY.name) await writeKey({ storage, nowMs: storage.nowMs, keyWork }, DEFAULT_KEY);
  return readKey(storage, name) ?? throwInvalid(`key ${JSON.stringify(name)} does not exist`);
}
