// Control groups: a request that needs approval is stored instead of run, and the client gets a wrapping
// token. Unwrapping runs it through the pipeline as the requester. Until then, policies deny it at every
// entrance.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { saysNotExecuted, throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { hasQueryBesideBody, type Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { MAX_ORIGIN, type TokenCreator } from "#sdk/logical/token-origin.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { type AccessCheck, authorize, requiredFactors } from "../model/authorize.ts";
import type { CoreResponse, WrapInfo } from "../model/core-response.ts";
import type { Requester } from "../model/dispatcher.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS } from "../model/read-fields.ts";
import type { Route } from "../model/route.ts";
import type { ControlGroupService, Hold, Presented } from "../model/services.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import {
  type HeldRequest,
  heldRequestKey,
  heldRequestRecord,
  heldRequestsPrefix,
} from "../state/held-request.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { Approvers, type FindUser } from "./approvers.ts";
import { readParameters, writeParameters } from "./stored-parameters.ts";

export const settingsRecord = jsonRecord<{ readonly maxTtlSeconds: number }>("control-group-settings", 1);
export const SETTINGS_KEY = clusterKey("core", "control-groups");

/** For each requester and namespace. */
const MAX_PENDING = 100;
const NO_REQUEST = "no request awaits approval under this token";
const NO_HEADERS = { get: () => undefined, names: () => [] };

interface NewToken extends Pick<Request, "namespace" | "namespacePath"> {
  readonly creationPath: string;
  readonly ttlSeconds: number;
  readonly wrappedBy: string;
  readonly requester: string;
}

export interface ControlGroupsOptions {
  readonly tokens: {
    issue(transaction: Transaction, token: NewToken): { id: string; entry: TokenEntry };
    byAccessor(transaction: Transaction, namespace: string, accessor: string): TokenEntry | undefined;
    remove(transaction: Transaction, entry: TokenEntry): Promise<void>;
    cubbyholeOf(entry: TokenEntry): string;
  };
  readonly findUser: FindUser;
  originOf(principal: Principal): readonly TokenCreator[];
  /** The requester as they are now. @throws VaultError permission_denied */
  identifyRequester(token: TokenEntry, at: Omit<Presented, "token">): Principal;
  findRoute(namespace: string, path: string): Route | undefined;
  dispatch(request: Request, requester: Requester): Promise<CoreResponse>;
  /** The response as the client would have received it. */
  asResponse(result: CoreResponse): Response | undefined;
}

/** A held request under the current policies and group memberships. */
export interface Review {
  readonly key: string;
  readonly token: TokenEntry;
  readonly held: HeldRequest;
  readonly approvers: Approvers;
  /** `undefined`: the requester's token is no longer valid, or its policies deny the request. */
  readonly factors: readonly Factor[] | undefined;
}

export class ControlGroups implements ControlGroupService {
  readonly #options: ControlGroupsOptions;

  constructor(options: ControlGroupsOptions) {
    this.#options = options;
  }

  async hold(transaction: Transaction, { request, principal, operation, factors }: Hold): Promise<WrapInfo> {
    const { tokens, originOf } = this.#options;
    const { namespace, namespacePath = "", path, wrapTtlSeconds } = request;
    const { entry, caller } = principal;
    const origin = originOf(principal);
    if (entry.isLastUse) throwInvalid("this request needs approval, but it takes the token's last use");
    if (origin.length > MAX_ORIGIN)
      throwInvalid(`this request needs approval, so its token can have at most ${MAX_ORIGIN - 1} ancestors`);
    const requester = caller.entityId || entry.name || "batch-token";
    await this.#requireRoom(transaction, namespace, requester);
    const maxTtlSeconds = transaction.read(settingsRecord, SETTINGS_KEY)?.maxTtlSeconds;
    const ttlSeconds = factors.reduce(
      (least, factor) => Math.min(least, factor.ttlSeconds),
      maxTtlSeconds || Number.POSITIVE_INFINITY,
    );
    const wrapping = {
      namespace,
      namespacePath,
      creationPath: path,
      ttlSeconds,
      wrappedBy: entry.displayName,
    };
    const { id, entry: token } = tokens.issue(transaction, { ...wrapping, requester });
    const { accessor } = token;
    const createdAtMs = transaction.wallOf(token.createdAtMs);
    writeParameters(transaction, tokens.cubbyholeOf(token), request.parameters);
    transaction.write(heldRequestRecord, heldRequestsPrefix(namespace, requester) + token.name, {
      ...{ accessor, operation, path, requester: entry, origin, approvals: [] },
      ...(wrapTtlSeconds !== undefined && { wrapTtlSeconds }),
      ...(hasQueryBesideBody(request) && { target: request.target }),
      remoteAddress: request.connection.remoteAddress,
    });
    return { token: id, accessor, ttlSeconds, createdAtMs, creationPath: path, wrappedAccessor: undefined };
  }

  /** Requests that can no longer run are not listed, so nobody could revoke them: one of them gives way. */
  async #requireRoom(transaction: Transaction, namespace: string, requester: string): Promise<void> {
    const keys = await transaction.keys(heldRequestsPrefix(namespace, requester), MAX_PENDING);
    if (keys.length < MAX_PENDING) return;
    for await (const { token, factors } of this.all(transaction, namespace, requester))
      if (!factors) return await this.#options.tokens.remove(transaction, token);
    throw new VaultError("too_many_requests", `${MAX_PENDING} of your requests already await approval`);
  }

  /** `undefined`: no valid token of this namespace with that accessor holds a request. */
  async find(transaction: Transaction, namespace: string, accessor: string): Promise<Review | undefined> {
    const token = this.#options.tokens.byAccessor(transaction, namespace, accessor);
    return token && (await this.#review(transaction, token));
  }

  async *all(transaction: Transaction, namespace: string, requester?: string): AsyncGenerator<Review> {
    const prefix = heldRequestsPrefix(namespace, requester);
    for await (const page of transaction.allRecords(heldRequestRecord, prefix)) {
      for (const [, { accessor }] of page) {
        const review = await this.find(transaction, namespace, accessor);
        if (review) yield review;
      }
    }
  }

  parametersOf(transaction: Transaction, token: TokenEntry): Request["parameters"] {
    return readParameters(transaction, this.#options.tokens.cubbyholeOf(token)) ?? throwInvalid(NO_REQUEST);
  }

  /**
   * Removes the token in the transaction of the unwrap, and runs the request after that commit, so it runs at
   * most once. A request that lacks approval or permission keeps its token. @throws VaultError
   */
  async release(call: SystemWriteCall, token: TokenEntry): Promise<undefined> {
    const { tokens, identifyRequester, findRoute, dispatch, asResponse } = this.#options;
    const { transaction, request: unwrap } = call;
    const { held, approvers, factors } = (await this.#review(transaction, token)) ?? throwInvalid(NO_REQUEST);
    if (!factors) throw requesterDenied();
    if (!approvers.satisfy(factors)) throwInvalid("Request needs further approval");
    const wrapTtlSeconds = unwrap.wrapTtlSeconds ?? held.wrapTtlSeconds;
    const request: Request = {
      ...requestOf(held, token),
      parentId: unwrap.id,
      connection: unwrap.connection,
      parameters: this.parametersOf(transaction, token),
      isApproved: (required) => approvers.satisfy(required),
      approvedOperation: held.operation,
      ...(wrapTtlSeconds !== undefined && { wrapTtlSeconds }),
      ...(unwrap.remainingMs && { remainingMs: unwrap.remainingMs }),
    };
    const identifyAgain = (): Principal => identifyRequester(held.requester, request);
    const route = findRoute(request.namespace, request.path);
    authorize({ request, route, principal: identifyAgain(), operation: held.operation });
    await tokens.remove(transaction, token);
    call.afterCommit(async () => {
      try {
        return asResponse(await dispatch(request, { principal: identifyAgain(), identifyAgain }));
      } catch (error) {
        throw afterRelease(error);
      }
    });
    return undefined;
  }

  async #review(transaction: Transaction, token: TokenEntry): Promise<Review | undefined> {
    const key = heldRequestKey(token);
    const held = key === undefined ? undefined : transaction.read(heldRequestRecord, key);
    if (key === undefined || !held) return undefined;
    const approvers = new Approvers(transaction, held, this.#options.findUser);
    const check = await this.#checkOf(held, token);
    return { key, token, held, approvers, factors: check && requiredFactors(check) };
  }

  /** `undefined`: the requester's token is no longer valid. */
  async #checkOf(held: HeldRequest, token: TokenEntry): Promise<AccessCheck | undefined> {
    const { identifyRequester, findRoute } = this.#options;
    const request: Request = { ...requestOf(held, token), isWithoutBody: true };
    try {
      const principal = await withPoliciesLoaded(() => identifyRequester(held.requester, request));
      return {
        request,
        principal,
        route: findRoute(request.namespace, held.path),
        operation: held.operation,
      };
    } catch (error) {
      if (error instanceof VaultError && error.code === "permission_denied") return undefined;
      throw error;
    }
  }
}

export function requesterDenied(): VaultError {
  const { code, message } = permissionDenied("");
  return new VaultError(
    code,
    `${message}: the requester's token has expired, was revoked or has lost access`,
  );
}

function requestOf(held: HeldRequest, { namespace, namespacePath = "" }: TokenEntry): Request {
  return {
    id: randomUuid(),
    operation: held.operation === "create" ? "update" : held.operation,
    path: held.path,
    ...(held.target !== undefined && { target: held.target }),
    namespace,
    namespacePath,
    parameters: NO_PARAMETERS,
    token: undefined,
    connection: { remoteAddress: held.remoteAddress, remotePort: 0 },
    headers: NO_HEADERS,
  };
}

/** A client would repeat the unwrap after these errors, but its token is gone. */
function afterRelease(error: unknown): unknown {
  if (!saysNotExecuted(error)) return error;
  const reason = `the approved request was not completed, and needs a new approval: ${error.message}`;
  return new VaultError("outcome_unknown", reason);
}
