// The engine of all mounts that external plugins serve. It forwards requests, leases and logins. The plugin
// defines the paths.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineDelegatedSecret, delegates, NOT_SENT } from "#sdk/logical/effects/delegated.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { ExtendedSecret, Extension } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine, type Engine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SpecialPaths } from "#sdk/logical/special-paths.ts";
import { toExternalCallError } from "./external-call-error.ts";
import { pluginImport } from "./plugin-import.ts";
import {
  isLeased,
  type MountId,
  nanoseconds,
  PLUGIN_DATA,
  type PluginPort,
  type PluginRequest,
  type PluginResult,
  timestampOf,
} from "./plugin-port.ts";
import { asVaultError, rejectionOf } from "./plugin-rejection.ts";
import { mountOf, pluginRequest } from "./plugin-request.ts";
import { authGrant, PLUGIN_SECRET, responseOf, type StoredSecret, storedSecret } from "./plugin-response.ts";

/** Default timeout of calls. */
const TIMEOUT_MS = 30_000;

/** A successful response and its parsed data. */
interface Received {
  /** Relative to the mount. */
  readonly path: string;
  readonly result: PluginResult;
  readonly data: unknown;
}

class PluginMount {
  readonly #context: MountContext;
  readonly #port: PluginPort;
  readonly #id: MountId;

  constructor(context: MountContext, port: PluginPort) {
    this.#context = context;
    this.#port = port;
    this.#id = { namespace: context.namespace, accessor: context.accessor };
  }

  async exists(call: ReadCall): Promise<boolean> {
    const timeoutMs = Math.min(TIMEOUT_MS, call.request.remainingMs?.() ?? TIMEOUT_MS);
    const request = pluginRequest(call, this.#context);
    try {
      return await this.#port.exists({ mount: this.#id, request, timeoutMs });
    } catch (error) {
      throw asVaultError(error);
    }
  }

  async ask(call: ReadCall, externalCall: ExternalCall): Promise<Received | typeof NOT_SENT> {
    const received = await this.#send(
      { ...pluginRequest(call, this.#context), operation: call.operation },
      externalCall.remainingMs(),
      this.#context.specialPaths,
    );
    return received.result.isUnsent ? NOT_SENT : received;
  }

  /** @throws VaultError for a response that this path or mount may not give */
  commitOutcome(call: WriteCall, { result, data, path }: Received): Response | undefined {
    if (result.response?.auth && call.caller)
      throw new VaultError("upstream_failed", "the plugin returned a login on a path that requires a token");
    if (isLeased(result.response) && this.#context.path.startsWith("auth/"))
      throw new VaultError("upstream_failed", "the plugin returned a lease, which auth methods cannot issue");
    for (const key of result.walKeys) call.storage.delete(PLUGIN_DATA + key);
    return responseOf({
      operation: call.operation,
      path,
      response: result.response,
      data,
      respondedAtMs: this.#context.wallMs(),
    });
  }

  async withdraw({ path, result: { response } }: Received, externalCall: ExternalCall): Promise<void> {
    if (!response || !isLeased(response)) return;
    await this.revoke(storedSecret(path, response, this.#context.wallMs()), externalCall);
  }

  async revoke(secret: StoredSecret, externalCall: ExternalCall): Promise<void> {
    await this.#ofLease("revoke", secret, externalCall, {});
  }

  async extend(
    secret: StoredSecret,
    { incrementSeconds, issuedAtWallMs }: Extension,
    externalCall: ExternalCall,
  ): Promise<ExtendedSecret> {
    const more = { increment: nanoseconds(incrementSeconds), issueTime: timestampOf(issuedAtWallMs) };
    const { response } = (await this.#ofLease("renew", secret, externalCall, more)).result;
    const renewed = response?.secret ? storedSecret(secret.path, response, issuedAtWallMs) : secret;
    // Plugins need the original data to revoke the secret.
    const internal = { ...renewed, data: secret.data };
    const { ttlSeconds, maxTtlSeconds, renewable } = internal;
    return { ttlSeconds, maxTtlSeconds, renewable, internal };
  }

  /** `undefined`: the login would no longer succeed. */
  async renewLogin({ path, auth, issuedAtWallMs }: JsonObject): Promise<AuthGrant | undefined> {
    const { leaseOptions, ...login } = auth as JsonObject & { leaseOptions?: JsonObject };
    const issuedAtMs = Number(issuedAtWallMs);
    const terms = { ...leaseOptions, increment: 0n, issueTime: timestampOf(issuedAtMs) };
    const request = { operation: "renew", path: String(path), auth: { ...login, leaseOptions: terms } };
    try {
      const { result } = await this.#send(this.#internal(request as PluginRequest), TIMEOUT_MS);
      const renewed = result.response?.auth;
      if (!renewed) return undefined;
      const grant = authGrant(String(path), renewed, issuedAtMs);
      // Many plugins return the login that they were sent, so only a change proves that they asked again.
      const sent = ((login.groupAliases ?? []) as { name: string }[]).map(({ name }) => name);
      const isRepeated = new Set(sent).symmetricDifference(new Set(grant.groupAliases)).size === 0;
      return { ...grant, replacesInternal: true, ...(isRepeated && { repeatsGroups: "possibly" }) };
    } catch (error) {
      throw asVaultError(error);
    }
  }

  async help(path: string): Promise<JsonObject> {
    try {
      const { data } = await this.#send(this.#internal({ operation: "help", path }), TIMEOUT_MS);
      return (data ?? {}) as JsonObject;
    } catch (error) {
      throw asVaultError(error);
    }
  }

  /** @throws RejectedCallError with the plugin's message */
  async #ofLease(
    operation: string,
    secret: StoredSecret,
    externalCall: ExternalCall,
    more: object,
  ): Promise<Received> {
    const { path, data, internalData, ttlSeconds, maxTtlSeconds, renewable, issuedAtWallMs } = secret;
    const leaseOptions = {
      TTL: nanoseconds(ttlSeconds),
      MaxTTL: nanoseconds(maxTtlSeconds),
      renewable,
      issueTime: timestampOf(issuedAtWallMs),
      ...more,
    };
    const request = { operation, path, data: utf8(data), secret: { internalData, leaseOptions } };
    try {
      return await this.#send(this.#internal(request), externalCall.remainingMs());
    } catch (error) {
      throw error instanceof VaultError ? toExternalCallError(error.message, error) : error;
    }
  }

  #internal(request: PluginRequest): PluginRequest {
    return { id: randomUuid(), data: utf8("{}"), ...mountOf(this.#context), ...request };
  }

  /** @throws VaultError if the plugin rejects the request */
  async #send(request: PluginRequest, timeoutMs: number, authorizedBy?: SpecialPaths): Promise<Received> {
    const result = await this.#port.handle({ mount: this.#id, request, timeoutMs, authorizedBy });
    const bytes = result.response?.data;
    const data = bytes && bytes.length > 0 ? JSON.parse(utf8Text(bytes)) : undefined;
    const rejection = rejectionOf(result, data);
    if (rejection) throw rejection;
    return { path: request.path ?? "", result, data };
  }
}

const secret = defineDelegatedSecret<PluginMount>({
  name: PLUGIN_SECRET,
  revoke: (mount, internal, externalCall) => mount.revoke(internal as StoredSecret, externalCall),
  extend: (mount, internal, wanted, externalCall) =>
    mount.extend(internal as StoredSecret, wanted, externalCall),
});

const fields = { path: text("Path within the mount.") };

const handled = delegates<PluginMount, typeof fields, Received>({
  ask: (mount, call, externalCall) => mount.ask(call, externalCall),
  commitOutcome: (mount, received, call) => mount.commitOutcome(call, received),
  withdraw: (mount, received, externalCall) => mount.withdraw(received, externalCall),
});

export function pluginEngine(kind: "secret" | "auth", port: PluginPort): Engine<PluginMount> {
  return defineEngine<PluginMount>({
    type: "plugin",
    kind,
    isBuiltIn: true,
    secrets: kind === "secret" ? [secret] : [],
    paths: [
      definePath<PluginMount>()(fields, {
        pattern: ":path*",
        takesAnyParameter: true,
        summary: "Path of an external plugin.",
        exists: (mount, call) => mount.exists(call),
        operations: { read: handled, list: handled, update: handled, patch: handled, delete: handled },
      }),
    ],
    open: (context) => new PluginMount(context, port),
    renew: (mount, internal) => mount.renewLogin(internal),
    help: (mount, path) => mount.help(path),
    vaultImport: pluginImport,
  });
}
