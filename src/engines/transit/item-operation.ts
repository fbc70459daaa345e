// Runs an operation on a request's parameters or on each batch item, and builds the response.
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Fields, FieldValues } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type BatchItem, BatchReader } from "./batch.ts";

/** `Shared` is what all items have in common, such as the key. */
export interface ItemWork<F extends Fields, Shared, Result> {
  /** @throws VaultError when the values are invalid */
  run(shared: Shared, values: FieldValues<F>): MaybePromise<Result>;
  /** The response to a request without a batch. */
  show(result: Result): JsonObject;
  /** Writes the members of an item's result. */
  write(out: JsonBytes, result: Result): void;
  /** JSON members to add to an item's error, with a trailing comma. */
  besideError?: string;
  /** Whether the response status reports failed items. */
  hasFailureStatus?: true;
}

export const partialFailureField = withDefault(
  400,
  integer("HTTP status if some items failed, but not all."),
);

interface Call<F extends Fields> {
  readonly fields: FieldValues<F> & { readonly partial_failure_response_code?: number };
  readonly request: Request;
  warn(warning: string): void;
}

const BYTES_AN_ITEM = 160;

export class ItemOperation<F extends Fields, Shared, Result> {
  readonly #reader: BatchReader<F>;
  readonly #work: ItemWork<F, Shared, Result>;

  constructor(fields: F, work: ItemWork<F, Shared, Result>) {
    this.#reader = new BatchReader(fields);
    this.#work = work;
  }

  /** @param use gets at least one item; `undefined`: the request has no batch */
  withItems(
    batch: RawJson | undefined,
    use: (items: BatchItem<F>[] | undefined) => MaybePromise<Response>,
  ): MaybePromise<Response> {
    return andThen(batch && !batch.isNull ? this.#reader.read(batch) : undefined, use);
  }

  /** @param items `undefined`: the request's own parameters are the only item */
  respond(call: Call<F>, items: readonly BatchItem<F>[] | undefined, shared: Shared): MaybePromise<Response> {
    if (items) return this.#respondToBatch(call, items, shared);
    return andThen(this.#work.run(shared, call.fields), (result) => ({ data: this.#work.show(result) }));
  }

  async #respondToBatch(call: Call<F>, items: readonly BatchItem<F>[], shared: Shared): Promise<Response> {
    const out = new JsonBytes(items.length * BYTES_AN_ITEM);
    const pause = timeSlices(() => requireAwaited(call.request));
    let failed = 0;
    for (const [at, item] of items.entries()) {
      // An `await` for every item would slow down batches of small items.
      const paused = pause();
      if (paused) await paused;
      out.literal(at === 0 ? "[{" : "},{");
      try {
        if (item.problem !== undefined) throwInvalid(item.problem);
        const result = this.#work.run(shared, item.values);
        this.#work.write(out, result instanceof Promise ? await result : result);
      } catch (error) {
        failed++;
        out
          .literal(this.#work.besideError ?? "")
          .literal('"error":')
          .text(messageOf(error));
      }
      out.literal(',"reference":');
      if (item.reference) out.raw(item.reference);
      else out.literal('""');
    }
    const data = { batch_results: out.literal("}]").finish() };
    if (failed === 0 || !this.#work.hasFailureStatus) return { data };
    return { status: failed === items.length ? BAD_REQUEST : partialStatus(call), data };
  }
}

/** An internal error fails the whole request, not the item. */
function messageOf(error: unknown): string {
  if (error instanceof VaultError && error.code === "invalid_request") return error.message;
  throw error;
}

const BAD_REQUEST = 400;
/** Statuses that allow a response body. */
const MIN_STATUS = 200;
const MAX_STATUS = 599;
const BODILESS = [204, 205, 304];

function partialStatus({ fields, warn }: Call<Fields>): number {
  const asked = fields.partial_failure_response_code ?? 0;
  if (asked === 0) return BAD_REQUEST;
  if (asked >= MIN_STATUS && asked <= MAX_STATUS && !BODILESS.includes(asked)) return asked;
  warn(`invalid HTTP response code override from partial_failure_response_code, reverting to ${BAD_REQUEST}`);
  return BAD_REQUEST;
}
