// Requests and responses (KMIP 1.4 §7): a header with the version, and one or more operations in a batch.
import { KmipRejection, rejectKmip } from "./rejection.ts";
import { type Content, decodeItem, encodeItem, type Item, numberIn } from "./ttlv.ts";
import { find, findAll, item, need, numberOf, STATUS, TAG, textOf } from "./vocabulary.ts";

/** Versions 1.0 to 1.4, by their second number. Version 2 encodes attributes in another way. */
export type Version = 0 | 1 | 2 | 3 | 4;
export const VERSIONS: readonly Version[] = [4, 3, 2, 1, 0];

export interface Operation {
  readonly number: number;
  readonly payload: Item;
  /** Echoed in the response. */
  readonly batchItemId: Item | undefined;
  /** The client forbids running the operation without its Message Extension (KMIP 1.4 §6.16). */
  readonly hasCriticalExtension?: boolean;
}

export interface KmipRequest {
  readonly version: Version;
  /** What becomes of a batch when one operation fails. */
  readonly afterFailure: "continue" | "stop" | "undo";
  /** The largest response that the client accepts. */
  readonly maxResponseBytes: number;
  readonly operations: readonly Operation[];
}

export type Result =
  | { readonly content: Content }
  | {
      readonly rejection: KmipRejection /** It had succeeded, and was undone with the batch. */;
      undone?: true;
    };

const CONTINUATIONS = { 1: "continue", 2: "stop", 3: "undo" } as const;
const MAX_OPERATIONS = 1000;
const EMPTY_PAYLOAD = item.structure("requestPayload");

/** @throws KmipRejection. Header fields that are not known here are no error. */
export function readRequest(bytes: Uint8Array): KmipRequest {
  const message = decodeItem(bytes);
  if (message.tag !== TAG.requestMessage) rejectKmip("invalidMessage", "the message is not a request");
  const header = need(message, "requestHeader");
  const option = numberOf(header, "batchErrorContinuationOption") ?? 2;
  const entries = findAll(message, "batchItem");
  if (entries.length === 0 || entries.length > MAX_OPERATIONS)
    rejectKmip("invalidMessage", `a request must have 1 to ${MAX_OPERATIONS} operations`);
  return {
    version: versionOf(header),
    afterFailure:
      CONTINUATIONS[option as 1] ?? rejectKmip("invalidField", "unknown Batch Error Continuation Option"),
    maxResponseBytes: numberOf(header, "maximumResponseSize") ?? Number.POSITIVE_INFINITY,
    operations: entries.map((entry) => ({
      number: numberIn(need(entry, "operation")),
      payload: find(entry, "requestPayload") ?? EMPTY_PAYLOAD,
      batchItemId: find(entry, "uniqueBatchItemId"),
      ...(findAll(entry, "messageExtension").some(isCritical) && { hasCriticalExtension: true }),
    })),
  };
}

function isCritical(extension: Item): boolean {
  return find(extension, "criticalityIndicator")?.value.some((byte) => byte !== 0) ?? false;
}

function versionOf(header: Item): Version {
  const version = need(header, "protocolVersion");
  const [major, minor] = [
    numberOf(version, "protocolVersionMajor"),
    numberOf(version, "protocolVersionMinor"),
  ];
  const known = VERSIONS.find((one) => major === 1 && minor === one);
  return known ?? rejectKmip("invalidMessage", "this server supports KMIP 1.0 to 1.4");
}

export function versionItem(version: Version): Item {
  return item.structure(
    "protocolVersion",
    item.integer("protocolVersionMajor", 1),
    item.integer("protocolVersionMinor", version),
  );
}

/** @param results of the first operations; a batch that stops has fewer than it was asked for */
export function writeResponse(
  { version, operations }: Pick<KmipRequest, "version" | "operations">,
  results: readonly Result[],
  nowSeconds: number,
): Uint8Array {
  const entries = results.map((result, at) => {
    const operation = operations[at];
    return item.structure(
      "batchItem",
      operation && item.enumeration("operation", operation.number),
      operation?.batchItemId,
      ...outcomeOf(result),
    );
  });
  const header = item.structure(
    "responseHeader",
    versionItem(version),
    item.dateTime("timeStamp", nowSeconds),
    item.integer("batchCount", entries.length),
  );
  return encodeItem(item.structure("responseMessage", header, ...entries));
}

function outcomeOf(result: Result): Content {
  if ("content" in result)
    return [
      item.enumeration("resultStatus", STATUS.success),
      item.structure("responsePayload", ...result.content),
    ];
  const { rejection, undone } = result;
  return [
    item.enumeration("resultStatus", undone ? STATUS.undone : STATUS.failed),
    item.enumeration("resultReason", rejection.reason),
    item.text("resultMessage", rejection.message),
  ];
}

/** The response to a request that cannot be read, or is not served at all. */
export function writeRejection(
  rejection: KmipRejection,
  nowSeconds: number,
  request?: KmipRequest,
): Uint8Array {
  const { version = 4, operations = [] } = request ?? {};
  const results = operations.length > 0 ? operations.map(() => ({ rejection })) : [{ rejection }];
  return writeResponse({ version, operations }, results, nowSeconds);
}

/** A request with one operation. */
export function writeRequest(version: Version, operation: number, content: Content): Uint8Array {
  const header = item.structure("requestHeader", versionItem(version), item.integer("batchCount", 1));
  const entry = item.structure(
    "batchItem",
    item.enumeration("operation", operation),
    item.structure("requestPayload", ...content),
  );
  return encodeItem(item.structure("requestMessage", header, entry));
}

/** @returns the payload of the only operation. @throws KmipRejection with the server's error */
export function readResponse(bytes: Uint8Array): Item {
  const message = decodeItem(bytes);
  if (message.tag !== TAG.responseMessage) rejectKmip("invalidMessage", "the message is not a response");
  const entry = need(message, "batchItem");
  if (numberOf(entry, "resultStatus") !== STATUS.success)
    throw new KmipRejection(numberOf(entry, "resultReason") ?? 0x100, textOf(entry, "resultMessage") ?? "");
  return find(entry, "responsePayload") ?? item.structure("responsePayload");
}
