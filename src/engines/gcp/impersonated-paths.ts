// gcp/impersonated-account/:name creates tokens of a service account by impersonation, without a key.

import { findAccount } from "#integrations/clouds/gcp/service-accounts.ts";
import { explainedToSender } from "#integrations/clouds/refused-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { refuse } from "#lib/base/vault-error.ts";
import { queriesOutside } from "#sdk/logical/effects/query.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadView } from "#sdk/logical/view.ts";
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
    takesBounds: true,
    summary: "An impersonated account: a service account whose tokens are created without a key.",
    exists: (_mount, { settings, fields: { name = "" } }) => settings.has(IMPERSONATED + name),
    operations: {
      read: reads(
        (_mount, { settings, fields: { name = "" } }) => {
          const record = readRecord(settings, name);
          if (!record) return undefined;
          const { email, project, scopes, ttlSeconds } = record;
          const place = { service_account_email: email, service_account_project: project };
          return { data: { ...place, token_scopes: scopes, ttl: ttlSeconds } };
        },
        { summary: "Read an impersonated account." },
      ),
      update: queriesOutside<GcpMount, ImpersonatedFields, ImpersonatedRecord>(
        {
          async ask(mount, call, act) {
            const wanted = changed(call);
            const finding = findAccount(mount.google(act), wanted.email, act.signal);
            const found = await explainedToSender("finding the service account", finding);
            return { ...wanted, ...found };
          },
          settle: (_mount, record, { settings, fields: { name = "" } }) =>
            void settings.write(impersonatedRecord, IMPERSONATED + name, record),
        },
        { summary: "Create or change an impersonated account. The service account must exist." },
      ),
      delete: writes(
        (_mount, { settings, fields: { name = "" } }) => void settings.delete(IMPERSONATED + name),
      ),
    },
  }),
  tokenPath(),
];

function readRecord(settings: ReadView, name: string): ImpersonatedRecord | undefined {
  return settings.read(impersonatedRecord, IMPERSONATED + name);
}

function changed({ settings, fields: sent }: ReadCall<ImpersonatedFields>): ImpersonatedRecord {
  const before = readRecord(settings, sent.name ?? "");
  const email = sent.service_account_email ?? before?.email ?? "";
  if (email === "") refuse("email is required");
  if (before && before.email !== email) refuse("cannot update email");
  const scopes = sent.token_scopes ?? before?.scopes ?? [];
  if (scopes.length === 0) refuse("non-empty token_scopes must be provided for generating secrets");
  return { email, project: "", scopes, ttlSeconds: sent.ttl ?? before?.ttlSeconds ?? 0 };
}

const HOUR_SECONDS = 3600;

function tokenPath(): AnyPath<GcpMount> {
  const operation = queriesOutside<GcpMount, NameFields, JsonObject>(
    {
      async ask(mount, { settings, fields: { name = "" } }, act) {
        const { email, scopes, ttlSeconds } =
          readRecord(settings, name) ??
          refuse(`impersonated account ${JSON.stringify(name)} does not exists`);
        const { maxTtlSeconds } = readConfig(settings);
        const lifetime = `${Math.min(ttlSeconds || HOUR_SECONDS, maxTtlSeconds || Infinity)}s`;
        const url = `https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/${encodeURIComponent(email)}:generateAccessToken`;
        const call = {
          method: "POST",
          url,
          body: { scope: scopes, lifetime },
          isRepeatable: true,
          signal: act.signal,
        } as const;
        const answer = await explainedToSender("creating a token", mount.google(act).call(call));
        const { accessToken, expireTime } = answer;
        if (typeof accessToken !== "string")
          throw new TypeError("the Google Cloud response contains no token");
        return describeToken(
          { value: accessToken, endsAtMs: Date.parse(String(expireTime)) },
          mount.context.wallMs(),
        );
      },
      settle: (_mount, data) => ({ data }),
    },
    { summary: "Create an access token." },
  );
  return definePath<GcpMount>()(nameFields, {
    pattern: `${IMPERSONATED}:name/token`,
    summary: "An access token of the account.",
    operations: { read: operation, update: operation },
  });
}
