// auth/token/revoke, revoke-self, revoke-orphan and revoke-accessor. Once committed, the token is unusable.
// The response waits up to a minute for its descendants; after that, revocation continues in the background.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { revocationWait } from "../model/lease.ts";
import { requireInNoNamespace, requireNotDeniedIn, requireNotElsewhere } from "../model/other-namespaces.ts";
import type { JobService } from "../model/services.ts";
import { type SystemAccess, type SystemWriteCall, systemPath, systemWrites } from "../model/system-path.ts";
import type { RevocationMode, TokenEntry } from "../state/token-entry.ts";
import { badAccessor } from "./bad-accessor.ts";
import { isBatchId } from "./batch-token.ts";
import type { TokenFinder } from "./token-finder.ts";
import type { TokenRevocation } from "./token-revocation.ts";

const BY_ID = { token: secretText("Token to revoke.") };
const BY_ACCESSOR = { accessor: text("Accessor of the token to revoke.") };
type RevokeById = SystemWriteCall<typeof BY_ID>;
type RevokeByAccessor = SystemWriteCall<typeof BY_ACCESSOR>;

const FREES_SPACE = { freesSpace: true } as const;

export interface RevokePathOptions {
  finder: TokenFinder;
  revocation: TokenRevocation;
  jobs: JobService;
}

export function revokePaths(options: RevokePathOptions): AnyPath<unknown>[] {
  const handlers = new RevokeHandlers(options);
  return [
    systemPath(BY_ID, {
      pattern: "revoke",
      writeEffect: "destroys",
      summary: "Revoke a token and all its children.",
      operations: { update: systemWrites((call) => handlers.byId(call), FREES_SPACE) },
    }),
    systemPath({
      pattern: "revoke-self",
      usesOwnToken: true,
      writeEffect: "destroys",
      summary: "Revoke the caller's own token and all its children.",
      operations: { update: systemWrites((call) => handlers.self(call), FREES_SPACE) },
    }),
    systemPath(BY_ID, {
      pattern: "revoke-orphan",
      access: "sudo",
      writeEffect: "destroys",
      summary: "Revoke a token and leave its children as orphans.",
      operations: { update: systemWrites((call) => handlers.orphaning(call), FREES_SPACE) },
    }),
    systemPath(BY_ACCESSOR, {
      pattern: "revoke-accessor",
      writeEffect: "destroys",
      summary: "Revoke the token with this accessor, and all its children.",
      operations: {
        update: systemWrites((call) => handlers.byAccessor(call), FREES_SPACE),
      },
    }),
  ];
}

class RevokeHandlers {
  readonly #options: RevokePathOptions;

  constructor(options: RevokePathOptions) {
    this.#options = options;
  }

  /** A token that does not exist counts as revoked. */
  async byId(call: RevokeById): Promise<undefined> {
    const entry = this.#find(call, call.fields.token);
    if (entry) await this.#revoke(call, entry, "tree");
    else
      requireNotElsewhere(
        call,
        "token",
        this.#options.finder.storedById(call.transaction, call.fields.token ?? ""),
      );
  }

  async self(call: SystemWriteCall): Promise<undefined> {
    if (!call.request.token) throw permissionDenied("no token");
    const entry = this.#find(call, new TextDecoder().decode(call.request.token.reveal()));
    if (entry) await this.#revoke(call, entry, "tree");
  }

  async orphaning(call: RevokeById): Promise<undefined> {
    const entry = this.#find(call, call.fields.token);
    // Orphaning the children of an invalid token would make them valid again. Its last use may be this one.
    if (!entry || !this.#options.finder.isValid({ ...entry, isLastUse: false }, call.nowMs))
      throwInvalid("token to revoke not found");
    await this.#revoke(call, entry, "orphans");
  }

  async byAccessor(call: RevokeByAccessor): Promise<Response | undefined> {
    const { accessor } = call.fields;
    if (!accessor) throw badAccessor("missing accessor");
    const { transaction, request } = call;
    const findIn = (namespace: string) =>
      this.#options.finder.storedByAccessor(transaction, namespace, accessor);
    const entry = findIn(request.namespace);
    if (!entry) {
      await requireInNoNamespace(call, "token", (namespace) => findIn(namespace) !== undefined);
      return { warnings: ["No token found with this accessor"] };
    }
    await this.#revoke(call, entry, "tree");
    return undefined;
  }

  #find(call: SystemAccess & { request: Request }, id: string | undefined): TokenEntry | undefined {
    if (!id) throwInvalid("missing token ID");
    if (isBatchId(id)) throwInvalid("batch tokens cannot be revoked");
    const entry = this.#options.finder.storedById(call.transaction, id, call.request);
    // The lock does not apply, so that a leaked token can be revoked without unlocking its namespace.
    if (entry) requireNotDeniedIn(call, entry);
    return entry;
  }

  async #revoke(call: SystemAccess, entry: TokenEntry, mode: RevocationMode): Promise<void> {
    const job = await this.#options.revocation.begin(call.transaction, entry, { mode });
    if (job !== undefined) call.afterCommit(() => revocationWait(this.#options.jobs, [job]));
  }
}
