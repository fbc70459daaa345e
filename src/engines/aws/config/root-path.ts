import { ROOT } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { describeRole, withRoleFields } from "#integrations/clouds/aws/role-identity.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { describeWholeRotation, withRotationFields } from "#sdk/framework/rotation-schedule.ts";
import { addressOf, isWebAddress } from "#sdk/framework/web-address.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { AwsMount } from "../aws-mount.ts";
import {
  AWS,
  fields,
  NEW_ROOT,
  ROOT_KEY,
  type RootRecord,
  readRoot,
  rootRecord,
  rootSettings,
} from "./root-record.ts";

type RootFields = typeof fields;

export const rootPath = definePath<AwsMount>()(fields, {
  pattern: "config/root",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Connection to AWS.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(ROOT_KEY),
  operations: {
    read: reads(showRoot, { summary: "Read the configuration, without the secret." }),
    update: writes(saveRoot, {
      summary: "Set the endpoints and the access key. Omitted settings are kept.",
    }),
  },
});

function showRoot(
  _mount: AwsMount,
  { cachedStorage, credentials }: ReadCall<RootFields>,
): Response | undefined {
  const root = readRoot(cachedStorage);
  if (!root) return undefined;
  const { username_template, disable_automated_rotation, max_retries, ...own } = rootSettings.describe(root);
  return {
    secretsSet: namesSet({ secret_key: ringOf(credentials.find(ROOT, ROOT)?.current).current?.secret }),
    data: {
      access_key: ringOf(credentials.find(ROOT, ROOT)?.current).current?.id ?? "",
      ...own,
      sts_fallback_endpoints: root.stsFallbacks.map(({ endpoint }) => endpoint),
      sts_fallback_regions: root.stsFallbacks.map(({ region }) => region),
      username_template,
      disable_automated_rotation,
      ...describeWholeRotation(root.rotation),
      ...describeRole(root.identity),
      max_retries,
    },
  };
}

function saveRoot(
  mount: AwsMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<RootFields>,
): undefined {
  const before = readRoot(cachedStorage) ?? NEW_ROOT;
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  const root = changed(before, sent);
  // Only a mount that already uses the server's credentials has an endpoint to keep.
  if (current || before.identity) root.usesServerRegion = true;
  cachedStorage.write(rootRecord, ROOT_KEY, root);
  if (root.identity) return useIdentity({ credentials }, sent);
  const { access_key: id = current?.id ?? "" } = sent;
  // The key ID and the secret may arrive in separate requests.
  const isFirst = id !== "" && !current?.id;
  const secret = sent.secret_key || (isFirst ? (current?.secret ?? "") : undefined);
  if (secret !== undefined) {
    if (!id || !secret) warn("cannot call AWS yet: access_key and secret_key must be set together");
    const value = secretOf({ current: { id, secret, madeAtMs: mount.context.wallMs() } });
    credentials.put(ROOT, ROOT, { connection: AWS, value });
  } else if (id === "") credentials.delete(ROOT, ROOT);
  else if (id !== current?.id) throwInvalid("secret_key is required with access_key");
  if (id) credentials.reschedule(ROOT, ROOT);
  credentials.retryRejected(AWS);
}

/** Discards the stored key. @throws VaultError invalid_request if the request has a key */
function useIdentity(
  { credentials }: Pick<WriteCall<RootFields>, "credentials">,
  { access_key: id, secret_key: secret }: FieldValues<RootFields>,
): undefined {
  if (id || secret) throwInvalid("only one of 'access_key' or 'identity_token_audience' can be set");
  credentials.delete(ROOT, ROOT);
  credentials.retryRejected(AWS);
}

function changed(before: RootRecord, sent: FieldValues<RootFields>): RootRecord {
  if (sent.rotation_policy) throwInvalid("rotation_policy: use rotation_period or rotation_schedule");
  requireAddresses(sent);
  return {
    ...rootSettings.after(before, sent),
    stsFallbacks: fallbacks(before, sent),
    rotation: withRotationFields(before.rotation, sent),
    identity: withRoleFields(before.identity, sent),
  };
}

function fallbacks(before: RootRecord, sent: FieldValues<RootFields>): RootRecord["stsFallbacks"] {
  const endpoints = sent.sts_fallback_endpoints ?? before.stsFallbacks.map(({ endpoint }) => endpoint);
  const regions = sent.sts_fallback_regions ?? before.stsFallbacks.map(({ region }) => region);
  if (endpoints.length !== regions.length)
    throwInvalid("fallback endpoints and fallback regions must be the same length");
  return endpoints.map((endpoint, at) => ({ endpoint, region: regions[at] ?? "" }));
}

function requireAddresses({
  iam_endpoint,
  sts_endpoint,
  sts_fallback_endpoints,
}: FieldValues<RootFields>): void {
  const sent = { iam_endpoint, sts_endpoint, sts_fallback_endpoints };
  for (const [name, addresses] of Object.entries(sent)) {
    const given = [addresses ?? []].flat().filter((address) => address !== "");
    if (!given.every((address) => isWebAddress(addressOf(address))))
      throwInvalid(`${name}: expected an http or https URL`);
  }
}
