// auth/token/renew, renew-self and renew-accessor.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { requireReachable } from "../model/other-namespaces.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../model/system-path.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import { badAccessor } from "./bad-accessor.ts";
import type { TokenFinder } from "./token-finder.ts";
import type { TokenRenewal } from "./token-renewal.ts";

const increment = seconds("Requested TTL. Default: that of the mount or role.");
const BY_ID = { token: secretText("Token to renew."), increment };
const BY_ACCESSOR = { accessor: text("Accessor of the token to renew."), increment };
type RenewById = SystemWriteCall<typeof BY_ID>;
type RenewByAccessor = SystemWriteCall<typeof BY_ACCESSOR>;

export interface RenewPathOptions {
  finder: TokenFinder;
  renewal: TokenRenewal;
}

export function renewPaths(options: RenewPathOptions): AnyPath<unknown>[] {
  return [
    systemPath(BY_ID, {
      pattern: "renew",
      summary: "Renew a token.",
      operations: { update: systemWrites((call) => renewById(options, call)) },
    }),
    systemPath(BY_ID, {
      pattern: "renew-self",
      usesOwnToken: true,
      summary: "Renew the caller's own token.",
      operations: { update: systemWrites((call) => renewSelf(options, call)) },
    }),
    systemPath(BY_ACCESSOR, {
      pattern: "renew-accessor",
      summary: "Renew the token with this accessor.",
      operations: { update: systemWrites((call) => renewByAccessor(options, call)) },
    }),
  ];
}

function renewById(options: RenewPathOptions, call: RenewById): Promise<undefined> {
  const id = call.fields.token;
  if (!id) throwInvalid("missing token ID");
  const entry = options.finder.byId(call.transaction, id, call.request);
  if (entry) requireReachable(call, entry);
  return renew(options, call, id, entry);
}

/** A token whose last use is this request is not found, and cannot be renewed. */
function renewSelf(options: RenewPathOptions, call: RenewById): Promise<undefined> {
  if (!call.request.token) throw permissionDenied("no token");
  const id = new TextDecoder().decode(call.request.token.reveal());
  return renew(options, call, id, options.finder.byId(call.transaction, id));
}

function renewByAccessor(options: RenewPathOptions, call: RenewByAccessor): Promise<undefined> {
  const { accessor } = call.fields;
  if (!accessor) throw badAccessor("missing accessor");
  const entry = options.finder.byAccessor(call.transaction, call.request.namespace, accessor);
  if (!entry) throw badAccessor("invalid accessor");
  return renew(options, call, "", entry);
}

async function renew(
  { renewal }: RenewPathOptions,
  call: RenewById | RenewByAccessor,
  id: string,
  entry: TokenEntry | undefined,
): Promise<undefined> {
  if (!entry) throwInvalid("token not found");
  const incrementSeconds = call.fields.increment ?? 0;
  const renewed = await renewal.renew(call as SystemWriteCall, { entry, id, incrementSeconds });
  if (renewed) call.mint(renewed);
}
