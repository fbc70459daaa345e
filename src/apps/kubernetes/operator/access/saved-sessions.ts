// Persists logins and their dynamic credentials across operator restarts. They are stored in Secrets in the
// operator's namespace, encrypted by the server's transit engine, if a VaultAuth there has
// `storageEncryption` (https://developer.hashicorp.com/vault/docs/deploy/kubernetes/vso/api-reference).
// Otherwise nothing is saved, since users who can read Secrets may lack these tokens' permissions.

import { decodeBase64, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { LoginSession, type SavedLogin } from "#lib/client/login-session.ts";
import { RejectedLogins } from "#lib/client/rejected-logins.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import type { SavedSecret } from "#lib/client/secret-cache.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type SecretObject, secretPath } from "../cluster/objects.ts";
import { type AccessSources, hashicorpAccess } from "./hashicorp-access.ts";

export interface SavedSession {
  readonly login: SavedLogin;
  /** Keyed by resource UID. */
  readonly accounts: Readonly<Record<string, readonly SavedSecret[]>>;
}

interface Encryption {
  readonly login: LoginSession;
  readonly mount: string;
  readonly keyName: string;
}

const LABEL = "cacheStorageEncryption";
const FIELD = "session";

export class SavedSessions implements Disposable {
  readonly #rejected = new RejectedLogins();
  readonly #sources: AccessSources;
  readonly #logger: Logger;
  #encryption: Promise<Encryption | undefined> | undefined;
  #connection: VaultClient | undefined;

  constructor(sources: AccessSources, logger: Logger) {
    this.#sources = sources;
    this.#logger = logger;
  }

  /** @param key of the login. Never rejects */
  async load(key: string): Promise<SavedSession | undefined> {
    return this.#withTransit("load", async ({ login, mount, keyName }) => {
      const found = await this.#sources.cluster.secret(this.#namespace, nameOf(key));
      const ciphertext = utf8Text(decodeBase64(found?.data?.[FIELD] ?? "") ?? new Uint8Array());
      if (ciphertext === "") return undefined;
      const response = await login.with((client) =>
        client.write(`${mount}/decrypt/${keyName}`, { ciphertext }),
      );
      const plain = decodeBase64(String(response?.data?.plaintext ?? ""));
      return plain && (JSON.parse(utf8Text(plain)) as SavedSession);
    });
  }

  /** @param session `undefined` deletes the saved one. @returns whether it is saved. Never rejects */
  async save(key: string, session: SavedSession | undefined): Promise<boolean> {
    const isSaved = await this.#withTransit("save", async ({ login, mount, keyName }) => {
      const { cluster } = this.#sources;
      const name = nameOf(key);
      if (!session) {
        await cluster.delete(secretPath(this.#namespace, name));
        return true;
      }
      const plaintext = encodeBase64(utf8(JSON.stringify(session)));
      const response = await login.with((client) =>
        client.write(`${mount}/encrypt/${keyName}`, { plaintext }),
      );
      const data = { [FIELD]: encodeBase64(utf8(String(response?.data?.ciphertext ?? ""))) };
      const present = await cluster.secret(this.#namespace, name);
      const secret: Partial<SecretObject> = { apiVersion: "v1", kind: "Secret", data };
      if (present) await cluster.replace(secretPath(this.#namespace, name), { ...present, ...secret });
      else await cluster.create(secretPath(this.#namespace), { ...secret, metadata: { name } });
      return true;
    });
    return isSaved === true;
  }

  [Symbol.dispose](): void {
    this.#connection?.close();
  }

  get #namespace(): string {
    return this.#sources.references.ownNamespace;
  }

  async #withTransit<T>(what: string, task: (encryption: Encryption) => Promise<T>): Promise<T | undefined> {
    try {
      this.#encryption ??= this.#open();
      const encryption = await this.#encryption;
      if (encryption) return await task(encryption);
      // Not cached: the VaultAuth with `storageEncryption` may be created later.
      this.#encryption = undefined;
      return undefined;
    } catch (error) {
      this.#encryption = undefined;
      const reason = reasonInOneLine(error);
      this.#logger.warn(`could not ${what} a login session: its accounts are replaced after a restart`, {
        reason,
      });
      return undefined;
    }
  }

  async #open(): Promise<Encryption | undefined> {
    const { references } = this.#sources;
    const auth = references
      .list("VaultAuth")
      .find(
        ({ metadata, spec }) =>
          metadata.namespace === this.#namespace &&
          metadata.labels?.[LABEL] === "true" &&
          spec?.storageEncryption,
      );
    if (!auth) return undefined;
    const owner = { metadata: auth.metadata, spec: { vaultAuthRef: auth.metadata.name } };
    const { logIn, address, namespace, headers, tls, timeoutMs } = await hashicorpAccess(
      this.#sources,
      owner,
    );
    this.#connection?.close();
    this.#connection = new VaultClient({ address, namespace, headers, tls, timeoutMs });
    const { mount, keyName } = auth.spec.storageEncryption;
    const guard = { rejected: this.#rejected, namespace };
    return { login: new LoginSession(this.#connection, (client) => logIn(client, guard)), mount, keyName };
  }
}

function nameOf(key: string): string {
  return `vso-login-${sha256(key).toHex().slice(0, 32)}`;
}
