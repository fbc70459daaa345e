// <mount>/message/:serial/:operations: listeners submit each KMIP message here, so it is forwarded, audited,
// counted and committed like any request.
import { type Result, readRequest, writeResponse } from "#integrations/kmip/message/messages.ts";
import { KmipRejection, REASON } from "#integrations/kmip/message/rejection.ts";
import { onlyReads } from "#integrations/kmip/message/vocabulary.ts";
import { decodeBase64, EMPTY_BYTES, encodeBase64 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import { clientOf } from "./clients.ts";
import type { KmipMount } from "./kmip-mount.ts";
import { ObjectStore } from "./objects/object-store.ts";
import { allRejected, runBatch } from "./operations/run-batch.ts";
import { readRole } from "./scopes/role.ts";
import { dataOfScope, protectObjects } from "./scopes/scope-paths.ts";

const fields = {
  serial: text("Serial number of the client's certificate, for the audit log."),
  operations: text("Names of the operations, for the audit log."),
  message: secretText("The message, in base64."),
};
type MessageCall = ReadCall<typeof fields>;

export const messagePath = definePath<KmipMount>()(fields, {
  pattern: "message/:serial/:operations",
  summary: "A KMIP message. Only a node's own listener can call this path.",
  access: "node",
  runsOn: "any",
  carriesKeys: true,
  operations: {
    read: reads(async (mount, call) => (await serve(mount, call)).response, {
      summary: "Process a read-only message.",
    }),
    update: writes(
      async (mount, call) => {
        const { response, save } = await serve(mount, call);
        await save?.(call);
        return response;
      },
      {
        summary: "Process a message and commit its changes in one transaction.",
        freesSpace: ({ operations }) =>
          String(operations)
            .split("-")
            .every((name) => name === "revoke" || name === "destroy"),
      },
    ),
  },
});

interface Served {
  readonly response: Response;
  /** Absent: nothing has changed. */
  readonly save?: (call: MountViews) => Promise<void>;
}

const UNKNOWN_CLIENT = new KmipRejection(
  "authenticationNotSuccessful",
  "the client certificate is unknown or revoked, or its role was deleted",
);
const TOO_LARGE = new KmipRejection(
  "responseTooLarge",
  "the response exceeds the request's Maximum Response Size",
);

async function serve(mount: KmipMount, call: MessageCall): Promise<Served> {
  const { request: asked, cachedStorage, storage, nowMs } = call;
  const wallMs = mount.context.wallMs();
  const seconds = Math.floor(wallMs / 1000);
  const request = readRequest(decodeBase64(call.fields.message ?? "") ?? EMPTY_BYTES);
  const client = await clientOf(cachedStorage, asked.connection, wallMs);
  const role = client && readRole(cachedStorage, client.scope, client.role);
  const folder = client && dataOfScope(cachedStorage, client.scope);
  const respondWith = (results: readonly Result[]): Response =>
    responseOf(writeResponse(request, results, seconds), results);
  if (!role || folder === undefined)
    return { response: respondWith(allRejected(request.operations, UNKNOWN_CLIENT).results) };
  const objects = new ObjectStore(storage.below(folder), { logMs: nowMs, wallMs });
  const batch = { mount, objects, version: request.version, id: undefined };
  const { results, isKept } = await runBatch(request, batch, role);
  const response = writeResponse(request, results, seconds);
  if (response.length > request.maxResponseBytes)
    return { response: respondWith(allRejected(request.operations, TOO_LARGE).results) };
  const changes = isKept && !onlyReads(request.operations);
  const save = async (views: MountViews): Promise<void> => {
    await protectObjects(views, client.scope, folder);
    await objects.save(views.storage.below(folder));
  };
  return { response: responseOf(response, results), ...(changes && { save }) };
}

const DENIALS: readonly number[] = [REASON.authenticationNotSuccessful, REASON.permissionDenied];

/**
 * The audit log must show failures. If some operations succeeded, the others become warnings.
 * @throws VaultError with the KMIP response as its data, if none succeeded
 */
function responseOf(response: Uint8Array, results: readonly Result[]): Response {
  const data = { message: encodeBase64(response) };
  const failures = results.flatMap((result) => ("rejection" in result ? [result.rejection] : []));
  const reasons = [...new Set(failures.map(({ message }) => message))];
  if (failures.length < results.length) return { data, ...(reasons.length > 0 && { warnings: reasons }) };
  const code = failures.some(({ reason }) => DENIALS.includes(reason))
    ? "permission_denied"
    : "invalid_request";
  throw new VaultError(code, reasons.join("; "), { cause: reasons.join("; "), data });
}
