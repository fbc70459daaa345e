// The engine of all mounts that external plugins serve. It forwards requests, leases and logins. The plugin
// defines the paths.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Act } from "#sdk/logical/effects/act.ts";
import { defineDelegatedSecret, delegates } from "#sdk/logical/effects/delegated.ts";
import type { ExtendedSecret, Extension } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine, type Engine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import { toActError } from "./act-error.ts";
import { isLeased } from "./leased.ts";
import { pluginImport } from "./plugin-import.ts";
import {
  type MountId,
  nanoseconds,
  PLUGIN_DATA,
  type PluginAnswer,
  type PluginPort,
  type PluginRequest,
  timestampOf,
} from "./plugin-port.ts";
import { asVaultError, refusalOf } from "./plugin-refusal.ts";
import { authGrant, PLUGIN_SECRET, replyOf, type StoredSecret, storedSecret } from "./plugin-reply.ts";
import { mountOf, pluginRequest } from "./plugin-request.ts";

/** Timeout of calls without a time limit of their own. */
const TIMEOUT_MS = 30_000;

/** A successful response and its parsed data. */
interface Answered {
  /** Relative to the mount. */
  readonly path: string;
  readonly answer: PluginAnswer;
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

  ask(call: ReadCall, act: Act): Promise<Answered> {
    return this.#send(
      { ...pluginRequest(call, this.#context), operation: call.operation },
      act.remainingMs(),
    );
  }

  settle(call: WriteCall, { answer, data, path }: Answered): Reply | undefined {
    for (const key of answer.walKeys) call.storage.delete(PLUGIN_DATA + key);
    return replyOf({
      operation: call.operation,
      path,
      response: answer.response,
      data,
      answeredAtMs: this.#context.wallMs(),
    });
  }

  async withdraw({ path, answer: { response } }: Answered, act: Act): Promise<void> {
    if (!response || !isLeased(response)) return;
    await this.revoke(storedSecret(path, response, this.#context.wallMs()), act);
  }

  async revoke(secret: StoredSecret, act: Act): Promise<void> {
    await this.#ofLease("revoke", secret, act, {});
  }

  async extend(
    secret: StoredSecret,
    { incrementSeconds, issuedAtWallMs }: Extension,
    act: Act,
  ): Promise<ExtendedSecret> {
    const more = { increment: nanoseconds(incrementSeconds), issueTime: timestampOf(issuedAtWallMs) };
    const { response } = (await this.#ofLease("renew", secret, act, more)).answer;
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
      const { answer } = await this.#send(this.#internal(request as PluginRequest), TIMEOUT_MS);
      const renewed = answer.response?.auth;
      return renewed && { ...authGrant(String(path), renewed, issuedAtMs), replacesInternal: true };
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

  /** @throws RefusedAct with the plugin's message */
  async #ofLease(operation: string, secret: StoredSecret, act: Act, more: object): Promise<Answered> {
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
      return await this.#send(this.#internal(request), act.remainingMs());
    } catch (error) {
      throw error instanceof VaultError ? toActError(error.message, error) : error;
    }
  }

  #internal(request: PluginRequest): PluginRequest {
    return { id: randomUuid(), data: utf8("{}"), ...mountOf(this.#context), ...request };
  }

  /** @throws VaultError if the plugin refuses the request */
  async #send(request: PluginRequest, timeoutMs: number): Promise<Answered> {
    const answer = await this.#port.handle({ mount: this.#id, request, timeoutMs });
    const bytes = answer.response?.data;
    const data = bytes && bytes.length > 0 ? JSON.parse(utf8Text(bytes)) : undefined;
    const refusal = refusalOf(answer, data);
    if (refusal) throw refusal;
    return { path: request.path ?? "", answer, data };
  }
}

const secret = defineDelegatedSecret<PluginMount>({
  name: PLUGIN_SECRET,
  revoke: (mount, internal, act) => mount.revoke(internal as StoredSecret, act),
  extend: (mount, internal, wanted, act) => mount.extend(internal as StoredSecret, wanted, act),
});

const fields = { path: text("Path within the mount.") };

const handled = delegates<PluginMount, typeof fields, Answered>({
  ask: (mount, call, act) => mount.ask(call, act),
  settle: (mount, answered, call) => mount.settle(call, answered),
  withdraw: (mount, answered, act) => mount.withdraw(answered, act),
});

/** One for secrets engines, one for auth methods. */
export function pluginEngines(port: PluginPort): readonly Engine<PluginMount>[] {
  return [pluginEngine("secret", port), pluginEngine("auth", port)];
}

function pluginEngine(kind: "secret" | "auth", port: PluginPort): Engine<PluginMount> {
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
