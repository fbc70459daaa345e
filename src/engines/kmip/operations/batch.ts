// What the operations of one message share.
import type { Version } from "#integrations/kmip/message/messages.ts";
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import { textOf } from "#integrations/kmip/message/vocabulary.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { KmipMount } from "../kmip-mount.ts";
import type { ManagedObject } from "../objects/managed-object.ts";
import type { ObjectStore } from "../objects/object-store.ts";

export interface Batch {
  readonly mount: KmipMount;
  readonly objects: ObjectStore;
  readonly version: Version;
  /** The ID placeholder: the default object, set by operations that create or locate one. */
  id: string | undefined;
}

/** @returns the content of the response's payload. @throws KmipRejection */
export type OperationHandler = (payload: Item, batch: Batch) => MaybePromise<Content>;

/** The object that an operation is about. @throws KmipRejection when there is none */
export function target(payload: Item, batch: Batch): ManagedObject {
  const id = textOf(payload, "uniqueIdentifier") ?? batch.id ?? "";
  return batch.objects.findTarget(id) ?? rejectKmip("itemNotFound", "there is no such object");
}
