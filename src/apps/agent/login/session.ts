// A login at a server: its token, the sinks that receive it, and the secrets that templates read with it.
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { setting } from "#lib/client/environment.ts";
import { proxyToVault } from "#lib/client/proxy-settings.ts";
import { withPresentIdentity } from "#lib/client/tls-settings.ts";
import { type ClientOptions, VaultClient } from "#lib/client/vault-client.ts";
import { fullPath } from "../cache/cached-request.ts";
import type { LeasedResponse, OwnToken } from "../persist/agent-state.ts";
import { ChangeWatch } from "../secrets/change-watch.ts";
import { isTokenLookup } from "../secrets/token-lookup.ts";
import { VaultResponses } from "../secrets/vault-responses.ts";
import type { AgentSettings } from "../settings/agent-settings.ts";
import type { LoginSettings } from "../settings/auto-auth.ts";
import { connectionPart } from "../settings/settings-parts.ts";
import { identityOf, type LoginIdentity } from "./fallback-scope.ts";
import { type LoginCount, TokenRenewer } from "./token-renewer.ts";
import { TokenSinks } from "./token-sinks.ts";

export interface SessionOptions {
  readonly settings: AgentSettings;
  readonly logger: Logger;
  readonly logins: LoginCount;
  /** Credentials whose files may be deleted, over all reloads. */
  readonly credentials: Map<string, string>;
  readonly onSinkWritten: (path: string) => void;
  /** Called when all sinks contain the token. */
  readonly onTokenWritten: () => void;
  /** Called after a new token, or a created or renewed lease. */
  readonly onGranted: () => void;
  /** Called when a login replaces the previous token, which may be valid and still have leases. */
  readonly onFallbackReplaced: (token: string, leases: readonly LeasedResponse[]) => void;
  /** Called for errors that the agent cannot recover from. */
  readonly onFatal: (error: Error) => void;
}

export interface SessionStart {
  /** A saved token of this login. Unless it is a fallback, it is used without a login while it is valid. */
  readonly earlier?: OwnToken | undefined;
  /** The token from before a reload, in case the first login fails. */
  readonly previousToken?: string | undefined;
  /** Whether that token, or the one in a sink, is only renewed and not used. */
  readonly withholdsPrevious?: boolean;
}

export class Session implements Disposable {
  readonly responses: VaultResponses;
  /** Equal for sessions that send requests to the same place. */
  readonly server: string;
  readonly #options: SessionOptions;
  readonly #client: VaultClient;
  readonly #sinks: TokenSinks;
  /** Undefined without auto_auth. */
  readonly #renewer: TokenRenewer | undefined;
  readonly #stop = new AbortController();
  readonly #watch: ChangeWatch;
  #settings: AgentSettings;
  #token: string | undefined;
  /** As of when the session got its token, since the method's files may change later. */
  #login: LoginIdentity | undefined;
  #start: SessionStart = {};
  /** Set until the templates have a token. */
  #earlier: OwnToken | undefined;
  #isRetired = false;
  /** For a retired session: whether its token is needed even without leases of templates. */
  #isTokenNeeded = true;
  /** The token of the templates. It follows a new token only after the event subscription. */
  #readsWith: string | undefined;
  /** Whether that is the previous token, because the login has failed. */
  #isFallback = false;

  /** @param before the session that this one replaces after a reload */
  constructor(options: SessionOptions, before?: Session) {
    const { settings, logger, logins, onFatal } = options;
    const { vault, autoAuth, templateConfig } = settings;
    this.#options = options;
    this.#settings = settings;
    this.server = JSON.stringify([connectionPart(settings), this.namespace]);
    const pem = setting(process.env, "CACERT_BYTES");
    const connection: ClientOptions = {
      address: vault.address,
      namespace: this.namespace,
      // The injector passes the server's CA to all agents this way.
      tls: { ...vault.tls, caBytes: pem ? Buffer.from(pem) : undefined },
      proxy: proxyToVault(process.env),
      // The agent has its own retries with increasing intervals.
      retries: 0,
      timeoutMs: vault.timeoutMs,
      headers: vault.headers,
    };
    this.#client = new VaultClient({ ...connection, checksCachedGrants: true });
    // The `default` policy allows wrapping only in the token's own namespace.
    const wrappingClient = this.#client.with({ namespace: tokenNamespace(settings) });
    this.#sinks = new TokenSinks(wrappingClient, logger, before === undefined ? undefined : before.#sinks);
    this.#renewer =
      autoAuth &&
      new TokenRenewer({
        client: this.#client,
        ...(autoAuth.method.type === "cert" && {
          openClient: () => clientWithCertificate(connection, autoAuth.method),
        }),
        settings: autoAuth.method,
        logger,
        count: logins,
        onToken: (token) => this.#take(token),
        credentials: options.credentials,
        previousToken: () => this.#start.previousToken ?? this.#sinks.earlier(autoAuth.sinks),
        withholdsPrevious: () => this.#start.withholdsPrevious ?? false,
      });
    const onDenied = (): void => this.#renewer?.recheck();
    this.#watch = new ChangeWatch({
      logger,
      onChanged: (isAffected) => this.responses.refresh(isAffected),
      onDenied,
    });
    this.responses = new VaultResponses({
      client: this.#client,
      rules: templateConfig,
      retries: vault.retries,
      logger,
      onLeased: options.onGranted,
      onDropped: () => this.#closeIfUnused(),
      onDenied,
      onGivenUp: (error) => {
        if (this.#settings.templateConfig.exitsOnRetryFailure && !this.#isRetired) onFatal(error);
      },
    });
  }

  /** A client without a token, for forwarded requests. */
  get client(): VaultClient {
    return this.#client;
  }

  get namespace(): string | undefined {
    const { vault, autoAuth } = this.#settings;
    // The secrets that a token may read are usually in the namespace of its login.
    return vault.namespace ?? autoAuth?.method.namespace;
  }

  get token(): string | undefined {
    return this.#token;
  }

  get certConfig(): OwnToken["certConfig"] {
    const method = this.#settings.autoAuth?.method;
    return method?.type === "cert" ? Object.fromEntries(method.config) : undefined;
  }

  /** Includes the previous token until `onFallbackReplaced` has passed it on. */
  renews(token: string): boolean {
    return token === this.#token || (this.#isFallback && token === this.#readsWith);
  }

  /** False while there is no token, or only the previous one. */
  get hasLoggedIn(): boolean {
    return this.#renewer?.hasLoggedIn ?? false;
  }

  /** For the session that replaces this one, even if this one never logged in. */
  get lastToken(): string | undefined {
    return this.#token ?? this.#start.previousToken;
  }

  /** The saved token that the session began with, until it is in use or has been replaced. */
  get unresumed(): OwnToken | undefined {
    const earlier = this.#earlier;
    const isReplaced = this.#token !== undefined && this.#token !== earlier?.token;
    return isReplaced && !earlier?.isFallback ? undefined : earlier;
  }

  /** For the next agent of the pod. */
  saved(): OwnToken {
    // A fallback token owns the leases until `onFallbackReplaced` has passed them on.
    const token = this.#isFallback ? this.#readsWith : this.#token;
    const secrets = this.#readsWith === token ? this.responses.leases() : [];
    const isFallback = this.#isFallback || !this.hasLoggedIn;
    return this.unresumed ?? { token, secrets, login: this.#login, isFallback, certConfig: this.certConfig };
  }

  begin({ earlier, previousToken, withholdsPrevious = false }: SessionStart): void {
    if (this.#renewer === undefined) return;
    this.#earlier = earlier;
    this.#isFallback = earlier?.isFallback ?? false;
    if (this.#isFallback) this.#readsWith = earlier?.token;
    this.#start = { previousToken: this.#readsWith ?? previousToken, withholdsPrevious };
    this.#renewer
      .run(this.#stop.signal, this.#isFallback ? undefined : earlier?.token)
      .catch((error) => this.#options.onFatal(error as Error));
  }

  /** Called when the server denies a request that a listener or the cache sent with the token. */
  checkRevocation(): void {
    void this.#renewer?.checkRevocation();
  }

  /** Applies settings that need no new login: sinks, retries, and settings for all templates. */
  use(settings: AgentSettings): void {
    const startsWatching = needsEvents(settings) && !needsEvents(this.#settings);
    this.#settings = settings;
    this.responses.useRules(settings.templateConfig, settings.vault.retries);
    if (settings.autoAuth !== undefined) this.#renewer?.use(settings.autoAuth.method);
    if (this.#token === undefined) return;
    void this.#writeSinks(this.#token);
    if (startsWatching) void this.#subscribe(this.#token);
  }

  /** After a reload: only renews the token and its leases, until `keepRetired` has released them all. */
  retire(): void {
    this.#isRetired = true;
    this.#renewer?.stopLogins();
    this.#sinks.stop();
    this.#watch[Symbol.dispose]();
    this.responses.onResponse = () => undefined;
  }

  /** After `retire`, instead of `begin`: renews the token and leases of another session or agent. */
  beginRetired(token: string, leases: readonly LeasedResponse[]): void {
    this.#token = token;
    this.responses.useToken(token, leases);
    this.#renewer?.renewOnly(token, this.#stop.signal).catch((error: Error) => {
      if (!this.isClosed) this.#options.logger.warn(`could not renew the previous token: ${error.message}`);
    });
  }

  /** @param held the secrets in files or the process @param isCached the proxy's cache needs the token */
  keepRetired(held: ReadonlySet<string>, isCached: boolean): void {
    this.#isTokenNeeded = isCached || held.values().some(isTokenLookup);
    this.responses.keepOnly(new Set(), held);
    this.#closeIfUnused();
  }

  get sinksWritten(): Promise<unknown> {
    return this.#sinks.written;
  }

  get isClosed(): boolean {
    return this.#stop.signal.aborted;
  }

  #closeIfUnused(): void {
    if (!this.#isTokenNeeded && !this.isClosed && !this.responses.hasLeases) this[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
    this.#sinks.stop();
    this.responses[Symbol.dispose]();
    this.#watch[Symbol.dispose]();
    this.#client.close();
  }

  #take(token: string): void {
    if (this.isClosed || this.#isRetired) return;
    const isNew = token !== this.#token;
    this.#token = token;
    this.#login = identityOf(this.#settings);
    this.#options.onGranted();
    void this.#writeSinks(token);
    // A token file can contain the same token again, whose leases are still valid.
    if (isNew) void this.#read(token);
    // The subscription may have been denied in the meantime, such as while the token's entity was disabled.
    else if (needsEvents(this.#settings)) void this.#subscribe(token);
  }

  /** Subscribes to events first, so that no change between a read and the first event is missed. */
  async #read(token: string): Promise<void> {
    if (needsEvents(this.#settings)) await this.#subscribe(token);
    if (this.isClosed || this.#isRetired || this.#token !== token) return;
    if (this.#isFallback && this.#readsWith !== undefined && this.#readsWith !== token)
      this.#options.onFallbackReplaced(this.#readsWith, this.#earlier?.secrets ?? this.responses.leases());
    this.#readsWith = token;
    this.#isFallback = !this.hasLoggedIn;
    this.responses.useToken(token, this.#earlier?.token === token ? this.#earlier.secrets : []);
    this.#earlier = undefined;
  }

  async #subscribe(token: string): Promise<void> {
    if (this.isClosed) return;
    await this.#watch.use(this.#client.with({ token: Secret.ofText(token), retries: 0 }));
  }

  async #writeSinks(token: string): Promise<void> {
    const sinks = this.#settings.autoAuth?.sinks ?? [];
    const isWritten = await this.#sinks.write(token, sinks, this.#options.onSinkWritten);
    if (isWritten) this.#options.onTokenWritten();
  }
}

/** The namespace of the login request, plus the one that `mount_path` starts with. */
function tokenNamespace({ vault, autoAuth }: AgentSettings): string | undefined {
  const ofLogin = autoAuth?.method.namespace ?? vault.namespace;
  const [, inPath] = /^(?!auth\/)(.+?)\/auth\//.exec(autoAuth?.method.mountPath ?? "") ?? [];
  return inPath === undefined ? ofLogin : fullPath(withoutSlashes(ofLogin ?? ""), inPath);
}

function needsEvents({ exitAfterAuth, templates, envTemplates }: AgentSettings): boolean {
  return !exitAfterAuth && templates.length + envTemplates.length > 0;
}

/** Presents the auth method's client certificate, if any. @throws Error for an unusable file */
async function clientWithCertificate(
  connection: ClientOptions,
  { config }: LoginSettings,
): Promise<VaultClient> {
  const own = {
    caFile: config.get("ca_cert"),
    certificateFile: config.get("client_cert"),
    keyFile: config.get("client_key"),
  };
  const given = Object.fromEntries(Object.entries(own).filter(([, path]) => path !== undefined));
  // The token can be renewed only with the certificate that it was issued for.
  return new VaultClient({
    ...connection,
    checksCachedGrants: true,
    tls: await withPresentIdentity({ ...connection.tls, ...given }),
  });
}
