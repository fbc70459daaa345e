// One login per pod: its token and credentials are kept and renewed, and never shared with another pod.
import {
  callKubernetes,
  type KubernetesEndpoint,
  KubernetesError,
} from "#integrations/kubernetes/call-kubernetes.ts";
import { LoginSession, type SavedLogin, tokenIn } from "#lib/client/login-session.ts";
import { type SavedSecret, SecretCache } from "#lib/client/secret-cache.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import type { MountRequest } from "./mount-request.ts";
import { UnfitRequest } from "./mount-request.ts";

export interface ServerDefaults {
  readonly address: string;
  readonly namespace: string | undefined;
  readonly authMount: string;
  readonly tls: TlsSettings;
}

export interface PodLoginsOptions {
  readonly server: ServerDefaults;
  readonly endpoint: KubernetesEndpoint | undefined;
  /** The maximum number of logins kept. */
  readonly most: number;
}

export interface PodLogin {
  /** The last request: its token is the newest. */
  request: MountRequest;
  readonly kept: LoginSession;
  readonly secrets: SecretCache;
  readonly client: VaultClient;
}

/** The state that the next provider on this node resumes. */
export interface SavedPodLogin {
  readonly login: SavedLogin;
  readonly secrets: readonly SavedSecret[];
}

/** The driver gives up after two minutes. */
const TIMEOUT_MS = 30_000;
const TOKEN_SECONDS = 900;

export class PodLogins implements Disposable {
  readonly #options: PodLoginsOptions;
  /** Ordered by last request. */
  readonly #logins = new Map<string, PodLogin>();

  constructor(options: PodLoginsOptions) {
    this.#options = options;
  }

  /** The login for the request's pod, role and server. */
  of(request: MountRequest): PodLogin {
    const key = keyOf(request);
    const login = this.#logins.get(key) ?? this.#newLogin(request);
    login.request = request;
    this.#logins.delete(key);
    this.#logins.set(key, login);
    const [oldest] = this.#logins;
    if (this.#logins.size > this.#options.most && oldest) {
      oldest[1].client.close();
      this.#logins.delete(oldest[0]);
    }
    return login;
  }

  /** For the next provider; `undefined` while the pod has no login. */
  savedOf(request: MountRequest): SavedPodLogin | undefined {
    const login = this.#logins.get(keyOf(request));
    const saved = login?.kept.saved;
    return login && saved && { login: saved, secrets: login.secrets.saved };
  }

  async resume(request: MountRequest, { login, secrets }: SavedPodLogin): Promise<void> {
    const { kept, secrets: held } = this.of(request);
    const client = await kept.resume(login);
    if (client) held.resume(secrets, client);
  }

  /** Revokes a deleted pod's token, and with it all of its leases. */
  async end(request: MountRequest): Promise<void> {
    const key = keyOf(request);
    const login = this.#logins.get(key);
    this.#logins.delete(key);
    if (!login) return;
    try {
      if (login.kept.saved) await (await login.kept.client()).post("auth/token/revoke-self", {});
    } catch {
      // The token will expire.
    } finally {
      login.client.close();
    }
  }

  [Symbol.dispose](): void {
    for (const { client } of this.#logins.values()) client.close();
    this.#logins.clear();
  }

  #newLogin(first: MountRequest): PodLogin {
    const { server } = this.#options;
    const client = new VaultClient({
      address: first.address ?? server.address,
      namespace: first.namespace ?? server.namespace,
      tls: tlsOf(first, server),
      timeoutMs: TIMEOUT_MS,
    });
    const path = `auth/${first.authMount ?? server.authMount}/login`;
    const kept = new LoginSession(client, async (anybody) => {
      const { request } = login;
      const { token } = request;
      const jwt = token && Date.now() < token.endsAtMs ? token.jwt : await this.#tokenOf(request);
      return tokenIn(await anybody.post(path, { role: request.role, jwt }), path);
    });
    const login: PodLogin = { request: first, kept, secrets: new SecretCache(kept), client };
    return login;
  }

  /** For drivers that are not configured to send tokens, or send them only once. */
  async #tokenOf({ pod, audience, token }: MountRequest): Promise<string> {
    const { endpoint } = this.#options;
    const missing = new UnfitRequest(
      token
        ? "the token that the driver sent has expired: set the driver's enableSecretRotation, so that it sends new ones"
        : `the driver sent no token for the audience "${audience || "vault"}": name it in tokenRequests of the CSIDriver`,
    );
    if (endpoint === undefined) throw missing;
    const { name, uid, namespace, account } = pod;
    const body = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: {
        audiences: audience === "" ? [] : [audience],
        expirationSeconds: TOKEN_SECONDS,
        boundObjectRef: { kind: "Pod", apiVersion: "v1", name, uid },
      },
    };
    const path = ["namespaces", namespace, "serviceaccounts", account, "token"].map(encodeURIComponent);
    const text = await callKubernetes(endpoint, {
      method: "POST",
      path: `/api/v1/${path.join("/")}`,
      body: JSON.stringify(body),
    }).catch((error: unknown) => {
      throw error instanceof KubernetesError && error.status === 403 ? missing : error;
    });
    return (JSON.parse(text) as { status: { token: string } }).status.token;
  }
}

/** A class's settings replace the provider's one by one, as in Vault's provider. */
export function tlsOf({ tls: own, address }: MountRequest, server: ServerDefaults): TlsSettings {
  if (own === undefined) return server.tls;
  const hasCa = own.caFile !== undefined || own.caDirectory !== undefined;
  const hasIdentity = own.certificateFile !== undefined || own.keyFile !== undefined;
  const { caFile, caBytes, caDirectory } = hasCa ? own : server.tls;
  const { certificateFile, keyFile } = hasIdentity ? own : server.tls;
  // Another address may be another server, with its own name and a public CA.
  const isElsewhere = address !== undefined && address !== server.address;
  return {
    ...{ caFile, caBytes, caDirectory, certificateFile, keyFile },
    alsoTrustsSystem: isElsewhere && !hasCa,
    serverName: own.serverName ?? (isElsewhere ? undefined : server.tls.serverName),
    // A class that says how to verify the server expects it to be verified.
    skipVerify: own.skipVerify ?? (hasCa || own.serverName !== undefined ? false : server.tls.skipVerify),
  };
}

function keyOf({ pod, role, address, namespace, authMount, tls, audience }: MountRequest): string {
  return JSON.stringify([pod, role, address, namespace, authMount, tls, audience]);
}
