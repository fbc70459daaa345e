// sys/rekey…, sys/rekey-recovery-key… and their enveloped forms under sys/rotate/.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { deniedByPolicy } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { pemList } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { hasSudo } from "../../model/given-policies.ts";
import { type SystemReadCall, systemPath, systemReads, systemWrites } from "../../model/system-path.ts";
import { keyBackupKey, keyBackupRecord } from "./new-keys.ts";
import { GIVEN_KEY, givenKey, type QuorumForm, responseIn } from "./quorum-form.ts";
import type { QuorumPort } from "./quorum-methods.ts";
import type {
  RekeyRequest,
  RekeyResult,
  RekeyStatus,
  RekeyTarget,
  VerificationStatus,
} from "./rekey-request.ts";

// The rekey status. The classic form always has all members, the enveloped form only those that apply.
function statusBody(status: RekeyStatus, form: QuorumForm): JsonObject {
  const { started, shares: n, threshold: t, required } = status;
  const always = { started, n, t, required };
  const progress = { nonce: status.nonce, progress: status.progress };
  const pgp = { pgp_fingerprints: status.pgpFingerprints ?? null, backup: status.backup };
  const verification = { verification_required: status.requiresVerification };
  const nonce = { verification_nonce: status.verificationNonce };
  if (form === "bare") {
    return { ...always, ...progress, ...pgp, ...verification, ...(status.verificationNonce && nonce) };
  }
  if (!started) return always;
  return { ...always, ...progress, ...verification, ...nonce, ...(status.pgpFingerprints && pgp) };
}

function resultBody(result: RekeyResult, form: QuorumForm): JsonObject {
  return {
    nonce: result.nonce,
    complete: true,
    keys: result.keys.hex,
    keys_base64: result.keys.base64,
    pgp_fingerprints: result.pgpFingerprints ?? null,
    backup: result.backup,
    verification_required: result.requiresVerification,
    ...((form === "enveloped" || result.verificationNonce) && {
      verification_nonce: result.verificationNonce,
    }),
  };
}

function verificationBody({ nonce, started, shares, threshold, progress }: VerificationStatus): JsonObject {
  return { nonce, started, t: threshold, n: shares, progress };
}

const START = {
  secret_shares: integer("Number of keys to create."),
  secret_threshold: integer("Number of keys required to unseal."),
  stored_shares: apiOnly(integer("Accepted and ignored.")),
  pgp_keys: pemList("PGP keys to encrypt the new keys with, one per key."),
  backup: boolean("Also store the encrypted new keys on the server."),
  require_verification: boolean("Require verification before the new keys become valid."),
  nonce: text("Nonce of the operation to cancel."),
};

/** One operation in one of its forms. */
interface Route {
  quorum: QuorumPort;
  target: RekeyTarget;
  form: QuorumForm;
  prefix: string;
}

export function rekeyPaths(quorum: QuorumPort): AnyPath<unknown>[] {
  const routes: Route[] = [
    { quorum, target: "barrier", form: "bare", prefix: "rekey" },
    { quorum, target: "recovery", form: "bare", prefix: "rekey-recovery-key" },
    { quorum, target: "barrier", form: "enveloped", prefix: "rotate/root" },
    { quorum, target: "recovery", form: "enveloped", prefix: "rotate/recovery" },
  ];
  return [
    ...routes.flatMap((route) => [initPath(route), updatePath(route), verifyPath(route)]),
    backupPath("rekey/backup", "barrier", { dataAtTop: true }),
    backupPath("rekey/recovery-key-backup", "recovery", { dataAtTop: true }),
    backupPath("rotate/root/backup", "barrier"),
    backupPath("rotate/recovery/backup", "recovery"),
    systemPath({
      pattern: "rotate/root",
      access: "sudo",
      writeEffect: "destroys",
      summary: "Rotate the root key with auto-unseal.",
      operations: { update: systemReads(() => quorum.rotateRootKey().then(() => undefined)) },
    }),
  ];
}

/** Only the old forms, under `sys/rekey`, can be opened to callers without a token. */
function openingOf(form: QuorumForm): { opening?: "rekey" } {
  return form === "bare" ? { opening: "rekey" } : {};
}

function initPath({ quorum, target, form, prefix }: Route): AnyPath<unknown> {
  // Clients of the bare form expect a status, and would discard the keys.
  const createsFirstKeys = target === "recovery" && form === "enveloped";
  return systemPath(START, {
    ...openingOf(form),
    ...(createsFirstKeys && { carriesKeys: true }),
    pattern: `${prefix}/init`,
    writeEffect: "runs",
    summary: "Create new keys with a quorum of the old ones.",
    operations: {
      read: systemReads(async () => responseIn(form, statusBody(await quorum.rekeyStatus({ target }), form))),
      update: systemReads(async (call) => {
        const { fields } = call;
        const request = {
          shares: fields.secret_shares ?? 0,
          threshold: fields.secret_threshold ?? 0,
          pgpKeys: fields.pgp_keys ?? [],
          backup: fields.backup ?? false,
          requiresVerification: fields.require_verification ?? false,
        };
        if (createsFirstKeys && (await quorum.rekeyStatus({ target })).required === 0)
          return createRecoveryKeys(quorum, call, request);
        return responseIn(form, statusBody(await quorum.startRekey({ target, request }), form));
      }),
      delete: systemReads(async ({ fields }) => {
        await requireNonce(quorum, target, fields.nonce);
        await quorum.cancelRekey({ target });
      }),
    },
  });
}

/** Requires sudo, because the caller receives a quorum, which can generate a root token. */
async function createRecoveryKeys(
  quorum: QuorumPort,
  call: SystemReadCall<typeof START>,
  request: RekeyRequest,
): Promise<Response> {
  if (!hasSudo(call.ownAcl, call, START)) throw deniedByPolicy(`no sudo on ${call.request.path}`);
  const result = await quorum.createRecoveryKeys(request);
  const body = { ...resultBody(result, "enveloped"), n: request.shares, t: request.threshold };
  return responseIn("enveloped", body, result.warning);
}

/** A nonce ensures that the request cancels only its own operation. Older clients do not send one. */
async function requireNonce(
  quorum: QuorumPort,
  target: RekeyTarget,
  nonce: string | undefined,
): Promise<void> {
  if (nonce === undefined || nonce === "") return;
  const status = await quorum.rekeyStatus({ target });
  if (status.started && status.nonce !== nonce) {
    throwInvalid("incorrect nonce supplied; another rekey is in progress");
  }
}

function updatePath({ quorum, target, form, prefix }: Route): AnyPath<unknown> {
  return systemPath(GIVEN_KEY, {
    ...openingOf(form),
    pattern: `${prefix}/update`,
    carriesKeys: true,
    writeEffect: "destroys",
    summary: "Enter one of the old keys.",
    operations: {
      update: systemReads(async ({ fields }): Promise<Response> => {
        const step = await quorum.updateRekey({ target, ...givenKey(fields) });
        if (step.kind === "progress") return responseIn(form, statusBody(step.status, form));
        return responseIn(form, resultBody(step.result, form), step.result.warning);
      }),
    },
  });
}

function verifyPath({ quorum, target, form, prefix }: Route): AnyPath<unknown> {
  return systemPath(GIVEN_KEY, {
    ...openingOf(form),
    pattern: `${prefix}/verify`,
    carriesKeys: true,
    writeEffect: "destroys",
    summary: "Enter one of the new keys to verify them.",
    operations: {
      read: systemReads(async () =>
        responseIn(form, verificationBody(await quorum.verificationStatus({ target }))),
      ),
      update: systemReads(async ({ fields }): Promise<Response> => {
        const step = await quorum.verifyRekey({ target, ...givenKey(fields) });
        if (step.isComplete) return responseIn(form, { nonce: step.nonce, complete: true });
        return responseIn(form, verificationBody(await quorum.verificationStatus({ target })));
      }),
      delete: systemReads(async () =>
        responseIn(form, verificationBody(await quorum.cancelVerification({ target }))),
      ),
    },
  });
}

function backupPath(
  pattern: string,
  target: RekeyTarget,
  traits: { dataAtTop?: true } = {},
): AnyPath<unknown> {
  const key = keyBackupKey(target);
  return systemPath({
    ...traits,
    pattern,
    summary: "The encrypted keys that are stored on the server.",
    operations: {
      read: systemReads((call): Response => {
        const backup = call.transaction.read(keyBackupRecord, key);
        if (!backup) throwInvalid("no backed-up keys found");
        return { data: { nonce: backup.nonce, keys: backup.keys, keys_base64: inBase64(backup.keys) } };
      }),
      delete: systemWrites((call) => {
        if (call.transaction.has(key)) call.transaction.delete(key);
      }),
    },
  });
}

function inBase64(keys: Readonly<Record<string, readonly string[]>>): Record<string, string[]> {
  const entries = Object.entries(keys).map(([fingerprint, messages]): [string, string[]] => [
    fingerprint,
    messages.map((message) => Uint8Array.fromHex(message).toBase64()),
  ]);
  return Object.fromEntries(entries);
}
