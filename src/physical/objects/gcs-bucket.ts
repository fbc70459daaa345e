// A bucket of Google Cloud Storage (https://docs.cloud.google.com/storage/docs/json_api/v1/objects). The
// generation of an object is its version.
import { jsonRejection } from "#integrations/clouds/bearer-token.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { CloudAccess, type StoreAccount } from "../cloud-access.ts";
import type { StoreBody, StoreResponse } from "../http-access.ts";
import { ListingProgress } from "./listing.ts";
import type {
  ObjectCalls,
  ObjectFolder,
  ObjectVersion,
  StoredObject,
  WriteCondition,
} from "./object-store.ts";

export interface GcsBucketOptions extends StoreAccount<string> {
  readonly endpoint: string;
  readonly bucket: string;
}

interface ObjectPage {
  readonly items?: readonly { readonly name: string }[];
  readonly nextPageToken?: string;
}

const NAME = "Google Cloud Storage";
const NOT_FOUND = 404;
const PRECONDITION_FAILED = 412;
const MAX_PAGE = 1000;

export class GcsBucket implements ObjectCalls {
  readonly faults = { rejecting: /returned 4\d\d|credentials/ };
  readonly foreignVersion = "1";
  /** An object can be written once a second (https://docs.cloud.google.com/storage/quotas). */
  readonly leaseTimes = { durationMs: 5000, renewalMs: 1100 };
  readonly #access: CloudAccess<string>;
  /** Path of its objects. */
  readonly #objects: string;

  constructor(options: GcsBucketOptions) {
    this.#objects = `/storage/v1/b/${encodeURIComponent(options.bucket)}/o`;
    this.#access = new CloudAccess({
      ...options,
      address: options.endpoint,
      headersOf: async ({ headers = [] }, token) => [...headers, ["Authorization", `Bearer ${token}`]],
      rejectionOf,
    });
  }

  async read(name: string): Promise<StoredObject | undefined> {
    const target = `${this.#at(name)}?alt=media`;
    const { status, headers, body } = await this.#access.send({ method: "GET", target }, [NOT_FOUND]);
    return status === NOT_FOUND ? undefined : { version: String(headers["x-goog-generation"]), value: body };
  }

  open(name: string): Promise<AsyncIterable<Uint8Array>> {
    return this.#access.open({ method: "GET", target: `${this.#at(name)}?alt=media` });
  }

  async write(name: string, value: StoreBody, condition: WriteCondition): Promise<ObjectVersion | undefined> {
    const query = new URLSearchParams({ uploadType: "media", name, fields: "generation" });
    if (condition !== "anything")
      query.set("ifGenerationMatch", condition === "nothing" ? "0" : condition.version);
    const { status, body } = await this.#access.send(
      {
        method: "POST",
        target: `/upload${this.#objects}?${query}`,
        headers: [["Content-Type", "application/octet-stream"]],
        body: value,
      },
      [PRECONDITION_FAILED],
    );
    if (status === PRECONDITION_FAILED) return undefined;
    return String((JSON.parse(utf8Text(body)) as { readonly generation: unknown }).generation);
  }

  async list({ folder, after }: ObjectFolder, limit: number): Promise<readonly string[]> {
    const query = new URLSearchParams({
      prefix: folder,
      // Inclusive, unlike `after`.
      startOffset: folder + after,
      maxResults: String(Math.min(limit + 1, MAX_PAGE)),
      fields: "items/name,nextPageToken",
    });
    const names: string[] = [];
    const progress = new ListingProgress(NAME);
    do {
      const { body } = await this.#access.send({ method: "GET", target: `${this.#objects}?${query}` });
      const { items = [], nextPageToken = "" } = JSON.parse(utf8Text(body)) as ObjectPage;
      names.push(...items.map(({ name }) => name.slice(folder.length)).filter((name) => name > after));
      progress.follow(nextPageToken, items.length);
      query.set("pageToken", nextPageToken);
    } while (names.length < limit && query.get("pageToken") !== "");
    return names.slice(0, limit);
  }

  async delete(name: string): Promise<void> {
    await this.#access.send({ method: "DELETE", target: this.#at(name) }, [NOT_FOUND]);
  }

  close(): void {
    this.#access.close();
  }

  #at(name: string): string {
    return `${this.#objects}/${encodeURIComponent(name)}`;
  }
}

/** Errors of object downloads are plain text. */
function rejectionOf({ status, headers, body }: StoreResponse): ServiceRejection {
  const isText = String(headers["content-type"]).startsWith("text/plain");
  const rejection = isText ? undefined : jsonRejection(NAME, { status, headers, bytes: body });
  return rejection ?? new ServiceRejection(NAME, { status, code: "", said: new TextDecoder().decode(body) });
}
