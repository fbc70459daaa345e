// Runs a message's operations in order. Each sees the changes of the previous ones.
import type { KmipRequest, Operation, Result } from "#integrations/kmip/message/messages.ts";
import { KmipRejection, rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Content, encodedSize } from "#integrations/kmip/message/ttlv.ts";
import {
  OPERATION,
  type OperationName,
  operationName,
  wordsOf,
} from "#integrations/kmip/message/vocabulary.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { mayUse, type Role } from "../scopes/role.ts";
import {
  addAttribute,
  deleteAttribute,
  getAttributeList,
  getAttributes,
  modifyAttribute,
} from "./attribute-operations.ts";
import type { Batch, OperationHandler } from "./batch.ts";
import { decrypt, encrypt } from "./ciphers.ts";
import { create, createKeyPair, importObject, register, rekey } from "./create-objects.ts";
import { activate, destroy, revoke } from "./lifecycle.ts";
import { discoverVersions, get, locate, query } from "./look-up.ts";
import { requireImplemented } from "./request-fields.ts";

const HANDLERS: Readonly<Record<OperationName, OperationHandler>> = {
  create,
  createKeyPair,
  register,
  rekey,
  locate,
  get,
  getAttributes,
  getAttributeList,
  addAttribute,
  modifyAttribute,
  deleteAttribute,
  activate,
  revoke,
  destroy,
  query: (payload, { version }) => query(payload, operationsIn(version)),
  discoverVersions,
  encrypt,
  decrypt,
  import: importObject,
};

/** The version that introduced each operation. Clients do not know later ones. */
const SINCE: Partial<Record<OperationName, number>> = {
  discoverVersions: 1,
  encrypt: 2,
  decrypt: 2,
  import: 4,
};

function operationsIn(version: number): number[] {
  const names = Object.keys(OPERATION) as OperationName[];
  return names.filter((name) => (SINCE[name] ?? 0) <= version).map((name) => OPERATION[name]);
}

const MAX_RESPONSE_MIB = 4;
/** An RSA key pair takes up to seconds. */
const MAX_KEY_PAIRS = 4;
const TOO_LARGE = new KmipRejection(
  "responseTooLarge",
  `the response exceeds ${MAX_RESPONSE_MIB} MiB: split the batch`,
);
const TOO_MANY_PAIRS = new KmipRejection(
  "invalidMessage",
  `a message can create at most ${MAX_KEY_PAIRS} key pairs`,
);

const CRITICAL_EXTENSION = new KmipRejection(
  "featureNotSupported",
  "a critical Message Extension is not supported",
);

export interface BatchOutcome {
  readonly results: readonly Result[];
  readonly isKept: boolean;
}

export function allRejected(operations: readonly Operation[], rejection: KmipRejection): BatchOutcome {
  return { results: operations.map(() => ({ rejection })), isKept: false };
}

/** @returns the results in order, and whether what the batch has changed is to be kept */
export async function runBatch(
  { operations, afterFailure }: Pick<KmipRequest, "operations" | "afterFailure">,
  batch: Batch,
  role: Role,
): Promise<BatchOutcome> {
  const results: Result[] = [];
  if (operations.filter(({ number }) => number === OPERATION.createKeyPair).length > MAX_KEY_PAIRS)
    return allRejected(operations, TOO_MANY_PAIRS);
  if (operations.some((one) => one.hasCriticalExtension)) return allRejected(operations, CRITICAL_EXTENSION);
  let bytes = 0;
  for (const operation of operations) {
    await batch.objects.yieldIfBusy();
    const result = await resultOf(operation, batch, role);
    if ("content" in result) bytes += encodedSize(result.content);
    if (bytes > MAX_RESPONSE_MIB * 2 ** 20) return allRejected(operations, TOO_LARGE);
    results.push(result);
    if ("rejection" in result && afterFailure === "undo")
      return { results: results.map(undone), isKept: false };
    if ("rejection" in result && afterFailure === "stop") break;
  }
  return { results, isKept: true };
}

/** These never set the ID placeholder. Unsupported operations, such as Derive Key, might. */
const KEEP_ID_PLACEHOLDER: readonly OperationName[] = [
  ...([
    "get",
    "getAttributes",
    "getAttributeList",
    "addAttribute",
    "modifyAttribute",
    "deleteAttribute",
  ] as const),
  ...(["activate", "revoke", "destroy", "encrypt", "decrypt", "query", "discoverVersions"] as const),
];

async function resultOf(operation: Operation, batch: Batch, role: Role): Promise<Result> {
  try {
    return { content: await run(operation, batch, role) };
  } catch (error) {
    if (!(error instanceof KmipRejection)) throw error;
    // If the batch continues, later operations must not use the object of an earlier Locate or Create.
    if (!KEEP_ID_PLACEHOLDER.some((name) => OPERATION[name] === operation.number)) batch.id = undefined;
    return { rejection: error };
  }
}

function run({ number, payload }: Operation, batch: Batch, role: Role): MaybePromise<Content> {
  const name = operationName(number) ?? rejectKmip("operationNotSupported", "the operation is not supported");
  if (!mayUse(role, name))
    rejectKmip("permissionDenied", `the role does not allow the operation ${wordsOf(name)}`);
  requireImplemented(name, payload);
  return HANDLERS[name](payload, batch);
}

const UNDONE = new KmipRejection("generalFailure", "undone, because another operation of the batch failed");

function undone(result: Result): Result {
  return "rejection" in result ? result : { rejection: UNDONE, undone: true };
}
