// Builds a large object of a response member by member: encoding it at once would block the thread.
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonValue, MetadataJson, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "./time-slices.ts";

const MAX_MIB = 32;

/** Limits the total size of the members that it encodes. Use one for each response. */
export class MemberEncoder {
  readonly #subject: string;
  readonly #pause = timeSlices();
  #bytes = 0;

  /** @param subject names the members in the error, such as "mounts" */
  constructor(subject: string) {
    this.#subject = subject;
  }

  /** @throws VaultError invalid_request above the limit */
  async encode(value: JsonValue): Promise<RawJson> {
    await this.#pause();
    const json = value instanceof RawJson ? value : new MetadataJson(encodeJson(value));
    this.#bytes += json.bytes.length;
    if (this.#bytes > MAX_MIB * 2 ** 20)
      throwInvalid(`the ${this.#subject} exceed the limit of ${MAX_MIB} MiB for one response`);
    return json;
  }
}
