// nomad/config/access, and the API client (https://developer.hashicorp.com/nomad/api-docs/acl/tokens).
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  ACCESS_FIELDS,
  accessSecretsSet,
  describeAccess,
  type ServerAccess,
  serverOf,
  withAccessFields,
} from "#sdk/framework/server-access.ts";
import { type ApiCall, callApi } from "#sdk/framework/server-api.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface NomadMount {
  readonly context: MountContext;
}

/** Egress queue name. */
export const NOMAD = "nomad";

interface AccessRecord extends ServerAccess {
  /** 0: Nomad's own limit. */
  readonly maxNameLength: number;
}

const accessRecord = jsonRecord<AccessRecord>("nomad-access", 1);
const KEY = "config/access";
const MAX_NAME_LENGTH = 256;
/** Names need room for their random part. */
const MIN_NAME_LENGTH = 32;

const fields = {
  ...ACCESS_FIELDS,
  max_token_name_length: withDefault(256, integer("Maximum length of token names, for old Nomad versions.")),
};
type AccessFields = typeof fields;

export const accessPath = definePath<NomadMount>()(fields, {
  pattern: "config/access",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Access to Nomad.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(KEY),
  operations: {
    read: reads(showAccess, { summary: "Read the address." }),
    update: writes(saveAccess, { summary: "Set the address and the token for Coffer." }),
    delete: writes((_mount, { cachedStorage }) => void cachedStorage.delete(KEY)),
  },
});

function showAccess(_mount: NomadMount, { cachedStorage }: ReadCall<AccessFields>): Response | undefined {
  const access = cachedStorage.read(accessRecord, KEY);
  return (
    access && {
      data: { ...describeAccess(access), max_token_name_length: access.maxNameLength },
      secretsSet: accessSecretsSet(access),
    }
  );
}

function saveAccess(
  _mount: NomadMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<AccessFields>,
): undefined {
  const before = cachedStorage.read(accessRecord, KEY);
  const maxNameLength = sent.max_token_name_length ?? before?.maxNameLength ?? 0;
  if (maxNameLength !== 0 && (maxNameLength < MIN_NAME_LENGTH || maxNameLength > MAX_NAME_LENGTH))
    throwInvalid(`max_token_name_length must be from ${MIN_NAME_LENGTH} to ${MAX_NAME_LENGTH}`);
  cachedStorage.write(accessRecord, KEY, { ...withAccessFields(before, sent, warn), maxNameLength });
  credentials.retryRejected(NOMAD);
}

function requireAccess(cachedStorage: ReadStorageView): AccessRecord {
  return cachedStorage.read(accessRecord, KEY) ?? throwInvalid("config/access is missing: write it first");
}

export function maxNameLength(cachedStorage: ReadStorageView): number {
  return requireAccess(cachedStorage).maxNameLength || MAX_NAME_LENGTH;
}

/** @returns the response's JSON. @throws VaultError invalid_request, RejectedCallError, EgressError */
export function callNomad(
  { context }: NomadMount,
  call: ApiCall,
  externalCall: Pick<ExternalCall, "cachedStorage" | "signal">,
): Promise<unknown> {
  const server = serverOf(requireAccess(externalCall.cachedStorage), "Nomad", "X-Nomad-Token");
  return callApi(context.egress, server, call, externalCall);
}
