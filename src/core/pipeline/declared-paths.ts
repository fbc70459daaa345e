// The declarations of paths, for the steps before routing: parsing the body, HEAD requests, and the
// listener's rules. The paths of `sys/` are known without the mount table, which a sealed node cannot read.
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { AnyPath, RawBody } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import type { Route } from "../model/route.ts";
import { accessOf } from "../model/tokenless-access.ts";
import { PathMatcher } from "../router/match-path.ts";
import { SYSTEM_MOUNT } from "../state/mount-entry.ts";
import { isTransactional, readsDespiteMethod } from "./transactional-routes.ts";

export interface DeclaredPathsOptions {
  readonly system: readonly AnyPath<unknown>[];
  /** Content types of the engines' raw bodies: bodies of other types need no mount lookup. */
  readonly rawBodies: Iterable<string>;
  /** Undefined also while sealed. */
  readonly findRoute: (requested: RequestedPath) => Route | undefined;
}

type RequestedPath = Pick<Request, "path"> & { readonly givenNamespace?: string | undefined };

export class DeclaredPaths {
  readonly system: readonly AnyPath<unknown>[];
  readonly #system: PathMatcher<unknown>;
  readonly #findRoute: DeclaredPathsOptions["findRoute"];
  readonly #contentTypes: ReadonlySet<string>;

  constructor({ system, rawBodies, findRoute }: DeclaredPathsOptions) {
    this.system = system;
    this.#system = new PathMatcher(system);
    this.#findRoute = findRoute;
    this.#contentTypes = new Set(rawBodies);
  }

  ofSystem(path: string): AnyPath<unknown> | undefined {
    if (!path.startsWith(SYSTEM_MOUNT)) return undefined;
    return this.#system.match(path.slice(SYSTEM_MOUNT.length))?.path;
  }

  /** Whether a standby may serve the request. */
  isReadOfAnyNode(request: RequestedPath & Pick<Request, "operation" | "parameters">): boolean {
    const { operation } = request;
    if (operation === "help" || operation === "recover" || concernsSnapshot(request)) return false;
    const declared = this.of(request);
    if (declared?.runsOn !== "any") return false;
    const found = declared.operations[operation === "create" ? "update" : operation];
    return found !== undefined && (!found.writes || found.writesOnlyNew === true);
  }

  /** Whether a read has effects, such as a new account, so that it must not be repeated automatically. */
  readHasEffects(request: RequestedPath & Pick<Request, "operation">): boolean {
    if (request.operation !== "read") return false;
    return this.of(request)?.operations.read?.writes === true;
  }

  /** Whether the handler changes nothing, whatever the request's method. */
  onlyReads(request: Request): boolean {
    if (isReadOperation(request.operation)) return !this.readHasEffects(request);
    return readsDespiteMethod(this.#findRoute(request), request);
  }

  /** The accessor of the auth mount, if it accepts the request without a token. */
  loginMountOf(request: Request): string | undefined {
    // Spares most requests the routing.
    if (!request.path.includes("auth/")) return undefined;
    const route = this.#findRoute(request);
    const isLogin = route?.mount.entry.kind === "auth" && accessOf(route, request) === "none";
    return isLogin ? route.mount.entry.accessor : undefined;
  }

  /** The accessor of the mount, or "" if there is none. */
  mountOf(request: RequestedPath): string {
    return this.#findRoute(request)?.mount.entry.accessor ?? "";
  }

  isTransactional(request: Request): boolean {
    return isTransactional(this.#findRoute(request), request);
  }

  isRepeatable(request: RequestedPath): boolean {
    return this.of(request)?.isRepeatable === true;
  }

  supportsHead(requested: RequestedPath): boolean {
    return this.of(requested)?.supportsHead === true;
  }

  endsWithBase64(requested: RequestedPath): boolean {
    return this.of(requested)?.restIsBase64 === true;
  }

  /** Undefined: the body is JSON or a form, like almost all. */
  rawBodyOf(requested: RequestedPath, contentType: string | undefined): RawBody | undefined {
    const own = this.ofSystem(requested.path);
    if (own) return own.rawBody;
    if (this.#contentTypes.size === 0 || contentType === undefined) return undefined;
    const type = contentType.split(";", 1)[0]?.trim().toLowerCase() ?? "";
    if (!this.#contentTypes.has(type)) return undefined;
    const rawBody = this.#findRoute(requested)?.match?.path.rawBody;
    return rawBody?.contentType === type ? rawBody : undefined;
  }

  of(requested: RequestedPath): AnyPath<unknown> | undefined {
    return this.ofSystem(requested.path) ?? this.#findRoute(requested)?.match?.path;
  }
}
