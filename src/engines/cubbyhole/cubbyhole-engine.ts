// cubbyhole: secrets that only one token can access; even root cannot read those of another. When a token is
// revoked, the token service deletes everything below `<cubbyhole id>/`.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { cubbyholeRecord } from "#sdk/framework/cubbyhole-record.ts";
import { objectOf } from "#sdk/framework/json/body-object.ts";
import { requestedPage, scanNames } from "#sdk/framework/list-names.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";

const pathFields = { path: text("Path of the secret.") };
type Call = ReadCall<typeof pathFields>;

const NOTHING = objectOf(new Map());

const ownPath = definePath<null>()(pathFields, {
  pattern: ":path*",
  takesAnyParameter: true,
  storesBody: true,
  summary: "Secrets that only this token can read.",
  exists: (_engine, call) => call.storage.has(storagePathOf(call)),
  operations: {
    read: reads(readOwn, { summary: "Read a secret." }),
    update: writes(writeOwn, { summary: "Write a secret." }),
    delete: writes(deleteOwn, { summary: "Delete a secret." }),
    list: reads(listOwn, { summary: "List keys under a path." }),
    scan: reads(scanOwn, { summary: "List all keys under a path, recursively." }),
  },
});

export const cubbyholeEngine = defineEngine<null>({
  type: "cubbyhole",
  kind: "secret",
  isTransactional: true,
  isBuiltIn: true,
  paths: [ownPath],
  open: () => null,
});

/** @throws VaultError invalid_request for a token that has no cubbyhole */
function storagePathOf({ caller, fields }: Call): string {
  if (caller?.cubbyholeId !== undefined) return `${caller.cubbyholeId}/${fields.path ?? ""}`;
  const reason = "cubbyhole operations are only supported by 'service' type tokens";
  throwInvalid(reason);
}

function readOwn(_engine: null, call: Call): Response | undefined {
  const rawData = call.storage.read(cubbyholeRecord, storagePathOf(call));
  return rawData && { rawData };
}

function writeOwn(_engine: null, call: WriteCall<typeof pathFields>): undefined {
  const path = storagePathOf(call);
  if (call.fields.path === "") throwInvalid("missing path");
  const { parameters } = call.request;
  if (parameters.size === 0) throwInvalid("missing data fields");
  call.storage.write(cubbyholeRecord, path, objectOf(parameters));
  // A revocation depends on the generation key, so it cannot miss this write.
  call.storage.write(cubbyholeRecord, generationKey(path), NOTHING);
}

function generationKey(path: string): string {
  return path.slice(0, path.indexOf("/"));
}

function deleteOwn(_engine: null, call: WriteCall<typeof pathFields>): undefined {
  const path = storagePathOf(call);
  if (call.fields.path !== "") call.storage.delete(path);
}

async function listOwn(_engine: null, call: Call): Promise<Response> {
  return { data: { keys: await call.storage.list(storagePathOf(call), requestedPage(call.request)) } };
}

async function scanOwn(_engine: null, call: Call): Promise<Response> {
  return { data: { keys: await scanNames(call.storage, storagePathOf(call), requestedPage(call.request)) } };
}
