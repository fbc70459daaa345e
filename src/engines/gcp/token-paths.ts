// Access tokens of role sets and static accounts. They expire after an hour and cannot be revoked.
import type { Granted } from "#integrations/clouds/cloud-account.ts";
import { BRIEF_WAIT_MS, eventually } from "#integrations/clouds/eventually.ts";
import { gcpKeySource } from "#integrations/clouds/gcp/gcp-token.ts";
import { explainedToSender } from "#integrations/clouds/rejected-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { type AnyPath, definePath, type ReadCall } from "#sdk/logical/path.ts";
import { type NameFields, nameFields } from "./accounts/account-operations.ts";
import {
  findAccount,
  isReplicating,
  ROLESETS,
  readAccount,
  STATIC_ACCOUNTS,
  TOKEN,
  whyNoAccount,
} from "./accounts/account-state.ts";
import type { GcpMount } from "./gcp-mount.ts";

/** `token/:name` is an old name for `roleset/:name/token`. */
export const tokenPaths: AnyPath<GcpMount>[] = [
  tokenPath(`${ROLESETS}:name/token`, ROLESETS),
  tokenPath("token/:name", ROLESETS),
  tokenPath(`${STATIC_ACCOUNTS}:name/token`, STATIC_ACCOUNTS),
];

function tokenPath(pattern: string, folder: string): AnyPath<GcpMount> {
  const operation = queriesExternal<GcpMount, NameFields, JsonObject>(
    {
      async ask(mount, call, externalCall) {
        const { file, scopes, madeAtMs } = requireKey(call, folder);
        const { context } = mount;
        const source = gcpKeySource(file, scopes.join(" "), context);
        const isNew = isReplicating({ madeAtMs }, context.wallMs());
        const isEarly = ({ code }: { code: string }, waitedMs: number) =>
          code === "invalid_grant" && (isNew || waitedMs < BRIEF_WAIT_MS);
        const granted = explainedToSender(
          "creating a token",
          eventually({ context, externalCall, isEarly }, () => source.obtain()),
        );
        return describeToken(await granted, context.wallMs());
      },
      commitOutcome: (_mount, data) => ({ data }),
    },
    { summary: "Create an access token. It is valid for one hour." },
  );
  return definePath<GcpMount>()(nameFields, {
    pattern,
    summary: "An access token.",
    operations: { read: operation, update: operation },
  });
}

export function describeToken({ value, endsAtMs = 0 }: Granted<string>, nowMs: number): JsonObject {
  return {
    token: value,
    token_ttl: Math.max(0, Math.floor((endsAtMs - nowMs) / 1000)),
    expires_at_seconds: Math.floor(endsAtMs / 1000),
  };
}

function requireKey(
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<NameFields>,
  folder: string,
): { file: string; scopes: readonly string[]; madeAtMs: number | undefined } {
  const kind = folder === ROLESETS ? "role set" : "static account";
  const record = readAccount(cachedStorage, folder + name);
  if (!record) throwInvalid(`${kind} '${name}' does not exists`);
  const { secretType, scopes } = record;
  if (secretType !== TOKEN)
    throwInvalid(`${kind} '${name}' cannot generate access tokens (has secret type ${secretType})`);
  const { key, madeAtMs } = findAccount(credentials, folder + name) ?? {};
  return key
    ? { file: key.file, scopes, madeAtMs }
    : throwInvalid(`${kind} '${name}' has no key: ${whyNoAccount(credentials, folder + name)}`);
}
