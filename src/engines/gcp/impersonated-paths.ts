// gcp/impersonated-account/:name creates tokens of a service account by impersonation, without a key.
import { findAccount } from "#integrations/clouds/gcp/service-accounts.ts";
import { explainedToSender } from "#integrations/clouds/rejected-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { accountLists, type NameFields, nameFields } from "./accounts/account-operations.ts";
import { type GcpMount, readConfig } from "./gcp-mount.ts";
import { describeToken } from "./token-paths.ts";

interface ImpersonatedRecord {
  email: string;
  project: string;
  scopes: readonly string[];
  ttlSeconds: number;
}

export const impersonatedRecord = jsonRecord<ImpersonatedRecord>("gcp-impersonated", 1);
export const IMPERSONATED = "impersonated-account/";

const fields = {
  ...nameFields,
  service_account_email: text("Email address of an existing service account."),
  token_scopes: textList("OAuth scopes of the access tokens."),
  ttl: seconds(
    "Lifetime of the tokens. Default: one hour. Longer lifetimes require an organization policy that " +
      "allows them.",
  ),
};
type ImpersonatedFields = typeof fields;

export const impersonatedPaths: AnyPath<GcpMount>[] = [
  ...accountLists(IMPERSONATED, "Names of all impersonated accounts."),
  definePath<GcpMount>()(fields, {
    pattern: "impersonated-account/:name",
    keepsOmitted: true,
    takesBounds: true,
    summary: "An impersonated account: a service account whose tokens are created without a key.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(IMPERSONATED + name),
    operations: {
      read: reads(
        (_mount, { cachedStorage, fields: { name = "" } }) => {
          const record = readRecord(cachedStorage, name);
          if (!record) return undefined;
          const { email, project, scopes, ttlSeconds } = record;
          const place = { service_account_email: email, service_account_project: project };
          return { data: { ...place, token_scopes: scopes, ttl: ttlSeconds } };
        },
        { summary: "Read an impersonated account." },
      ),
      update: queriesExternal<GcpMount, ImpersonatedFields, ImpersonatedRecord>(
        {
          async ask(mount, call, externalCall) {
            const wanted = changed(call);
            const finding = findAccount(mount.google(externalCall), wanted.email, externalCall.signal);
            const found = await explainedToSender("finding the service account", finding);
            return { ...wanted, ...found };
          },
          commitOutcome: (_mount, record, { cachedStorage, fields: { name = "" } }) =>
            void cachedStorage.write(impersonatedRecord, IMPERSONATED + name, record),
        },
        { summary: "Create or change an impersonated account. The service account must exist." },
      ),
      delete: writes(
        (_mount, { cachedStorage, fields: { name = "" } }) => void cachedStorage.delete(IMPERSONATED + name),
      ),
    },
  }),
  tokenPath(),
];

function readRecord(cachedStorage: ReadStorageView, name: string): ImpersonatedRecord | undefined {
  return cachedStorage.read(impersonatedRecord, IMPERSONATED + name);
}

function changed({ cachedStorage, fields: sent }: ReadCall<ImpersonatedFields>): ImpersonatedRecord {
  const before = readRecord(cachedStorage, sent.name ?? "");
  const email = sent.service_account_email ?? before?.email ?? "";
  if (email === "") throwInvalid("email is required");
  if (before && before.email !== email) throwInvalid("cannot update email");
  const scopes = sent.token_scopes ?? before?.scopes ?? [];
  if (scopes.length === 0) throwInvalid("non-empty token_scopes must be provided for generating secrets");
  return { email, project: "", scopes, ttlSeconds: sent.ttl ?? before?.ttlSeconds ?? 0 };
}

const HOUR_SECONDS = 3600;

function tokenPath(): AnyPath<GcpMount> {
  const operation = queriesExternal<GcpMount, NameFields, JsonObject>(
    {
      async ask(mount, { cachedStorage, fields: { name = "" } }, externalCall) {
        const { email, scopes, ttlSeconds } =
          readRecord(cachedStorage, name) ??
          throwInvalid(`impersonated account ${JSON.stringify(name)} does not exists`);
        const { maxTtlSeconds } = readConfig(cachedStorage);
        const lifetime = `${Math.min(ttlSeconds || HOUR_SECONDS, maxTtlSeconds || Infinity)}s`;
        const url = `https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/${encodeURIComponent(email)}:generateAccessToken`;
        const call = {
          method: "POST",
          url,
          body: { scope: scopes, lifetime },
          isRepeatable: true,
          signal: externalCall.signal,
        } as const;
        const response = await explainedToSender("creating a token", mount.google(externalCall).call(call));
        const { accessToken, expireTime } = response;
        if (typeof accessToken !== "string")
          throw new TypeError("the Google Cloud response contains no token");
        return describeToken(
          { value: accessToken, endsAtMs: Date.parse(String(expireTime)) },
          mount.context.wallMs(),
        );
      },
      commitOutcome: (_mount, data) => ({ data }),
    },
    { summary: "Create an access token." },
  );
  return definePath<GcpMount>()(nameFields, {
    pattern: `${IMPERSONATED}:name/token`,
    summary: "An access token of the account.",
    operations: { read: operation, update: operation },
  });
}
