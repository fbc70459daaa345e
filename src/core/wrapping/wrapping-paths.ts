// sys/wrapping: wraps data of the caller, and unwraps, rewraps and looks up wrapping tokens.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { objectOf } from "#sdk/framework/json/body-object.ts";
import { secretText } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { heldRequestKey } from "../state/held-request.ts";
import { requireNamespaceUnlocked } from "../state/namespace-record.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { ResponseWrapping } from "./response-wrapping.ts";
import type { WrappingJwt } from "./wrapping-jwt.ts";
import type { WrappingTokens } from "./wrapping-tokens.ts";

const TOKEN_FIELD = { token: secretText("The wrapping token. Default: the token of the request.") };
type TokenCall = SystemReadCall<typeof TOKEN_FIELD>;
type TokenWriteCall = SystemWriteCall<typeof TOKEN_FIELD>;

export interface WrappingPathOptions {
  wrapping: ResponseWrapping;
  tokens: WrappingTokens;
  jwt: WrappingJwt;
  /** Runs the request that a control group holds under this token. @throws VaultError */
  release(call: SystemWriteCall, token: TokenEntry): Promise<undefined>;
}

export function wrappingPaths(options: WrappingPathOptions): AnyPath<unknown>[] {
  const handlers = new WrappingHandlers(options);
  return [
    systemPath({
      pattern: "wrapping/wrap",
      takesAnyParameter: true,
      storesBody: true,
      carriesKeys: true,
      summary: "Wrap data. Returns a single-use token that unwraps it.",
      operations: { update: systemWrites(wrapOwn) },
    }),
    systemPath(TOKEN_FIELD, {
      pattern: "wrapping/unwrap",
      tokenParameter: "token",
      carriesKeys: true,
      summary: "Unwrap a response. This works once.",
      operations: {
        update: systemWrites((call) => handlers.unwrap(call), { freesSpace: true }),
      },
    }),
    systemPath(TOKEN_FIELD, {
      pattern: "wrapping/rewrap",
      tokenParameter: "token",
      carriesKeys: true,
      summary: "Wrap a wrapped response again, with a new token and the same TTL.",
      operations: { update: systemWrites((call) => handlers.rewrap(call)) },
    }),
    systemPath(TOKEN_FIELD, {
      pattern: "wrapping/lookup",
      access: "none",
      summary: "Read who wrapped a response, when and on which path, without unwrapping it.",
      operations: {
        read: systemReads((call) => handlers.lookup(call)),
        update: systemReads((call) => handlers.lookup(call)),
      },
    }),
    systemPath({
      pattern: "wrapping/pubkey",
      access: "none",
      summary: "The public key that verifies wrapping tokens in JWT format.",
      operations: {
        read: systemWrites(async ({ transaction }) => ({
          data: { public_key: await options.jwt.publicKey(transaction) },
        })),
      },
    }),
  ];
}

function wrapOwn({ request }: SystemWriteCall): Response {
  if (request.wrapTtlSeconds === undefined) throwInvalid("endpoint requires response wrapping to be used");
  return { rawData: objectOf(request.parameters) };
}

class WrappingHandlers {
  readonly #options: WrappingPathOptions;

  constructor(options: WrappingPathOptions) {
    this.#options = options;
  }

  async unwrap(call: TokenWriteCall): Promise<Response | undefined> {
    const entry = await this.#find(call);
    if (heldRequestKey(entry) !== undefined) return await this.#options.release(call, entry);
    const { response } = await this.#options.wrapping.unwrap(call.transaction, entry);
    return response;
  }

  async rewrap(call: TokenWriteCall): Promise<Response> {
    const entry = await this.#find(call);
    if (heldRequestKey(entry) !== undefined)
      throwInvalid("the token of a request that awaits approval cannot be rewrapped");
    const { response, wrappedAccessor } = await this.#options.wrapping.unwrap(call.transaction, entry);
    const { creationTtlSeconds: ttlSeconds, path: creationPath, wrappedBy = "" } = entry;
    const accessor = wrappedAccessor === undefined ? {} : { credentialAccessor: wrappedAccessor };
    return { ...response, ...accessor, wrap: { ttlSeconds, creationPath, wrappedBy } };
  }

  async lookup(call: TokenCall): Promise<Response> {
    const { creationTtlSeconds, createdAtMs, path, wrappedBy } = await this.#find(call);
    return {
      data: {
        creation_path: path,
        creation_time: formatRfc3339(call.transaction.wallOf(createdAtMs)),
        creation_ttl: creationTtlSeconds,
        ...(wrappedBy && { wrapped_by: wrappedBy }),
      },
    };
  }

  async #find(call: TokenCall): Promise<TokenEntry> {
    const { fields, request, transaction } = call;
    const given = fields.token || textOf(request.token?.reveal());
    if (!given) throw missing(call);
    const { jwt, tokens } = this.#options;
    // A token that was imported from an OpenBao namespace also has three segments.
    const id = (given.split(".").length === 3 && (await jwt.idOf(transaction, given))) || given;
    const entry = tokens.find(transaction, { id, caller: call.token });
    if (!entry) throwInvalid("wrapping token is not valid or does not exist");
    requireNamespaceUnlocked(transaction, entry.namespacePath);
    return entry;
  }
}

/** Only a lookup needs no token of its own, so its error names the missing field. */
function missing({ request }: TokenCall): VaultError {
  return request.path === "sys/wrapping/lookup"
    ? new VaultError("invalid_request", 'missing "token" value in input')
    : permissionDenied("no token");
}

/** Invalid UTF-8 is replaced, so that no token matches. */
function textOf(token: Uint8Array | undefined): string {
  return new TextDecoder().decode(token);
}
