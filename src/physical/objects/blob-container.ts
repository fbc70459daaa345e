// Azure Blob Storage (https://learn.microsoft.com/rest/api/storageservices/blob-service-rest-api).
import {
  type AzureProof,
  blobHeaders,
  blobPage,
  blobRejection,
} from "#integrations/clouds/azure/blob-service.ts";
import type { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { encodedPath, withoutLastSlashes } from "#lib/base/slashes.ts";
import { CloudAccess, type StoreAccount, type StoreHeaders } from "../cloud-access.ts";
import type { StoreBody, StoreRequest, StoreResponse } from "../http-access.ts";
import { afterPrefix, ListingProgress } from "./listing.ts";
import type {
  ObjectCalls,
  ObjectFolder,
  ObjectVersion,
  StoredObject,
  WriteCondition,
} from "./object-store.ts";

export interface BlobContainerOptions extends StoreAccount<AzureProof> {
  readonly endpoint: string;
  readonly accountName: string;
  readonly container: string;
}

interface ListPlace {
  readonly folder: string;
  readonly after: string;
  /** The remaining names of that page. */
  readonly names: readonly string[];
  /** The marker of that page. */
  readonly marker: string;
}

const FORBIDDEN = 403;
const NOT_FOUND = 404;
const CONFLICT = 409;
const PRECONDITION_FAILED = 412;
/** Other conflicts are errors, such as a policy that forbids changes. */
const CONDITION_CODES = ["BlobAlreadyExists", "ConditionNotMet"];
const MAX_PAGE = 5000;

export class BlobContainer implements ObjectCalls {
  readonly faults = { rejecting: /returned 4\d\d|credentials/ };
  readonly foreignVersion = '"0x0"';
  readonly #access: CloudAccess<AzureProof>;
  readonly #container: string;
  #place: ListPlace | undefined;

  constructor(options: BlobContainerOptions) {
    const { accountName: name, container } = options;
    const address = withoutLastSlashes(options.endpoint);
    this.#container = `/${encodeURIComponent(container)}`;
    this.#access = new CloudAccess({
      ...options,
      address,
      headersOf: async ({ method, target, headers = [], body }, proof) =>
        blobHeaders(name, proof, { method, url: address + target, headers, bodyBytes: body?.length ?? 0 }),
      rejectionOf,
    });
  }

  /** An account that may only use blobs is denied whether or not the container exists. */
  async prepare(): Promise<void> {
    const request: StoreRequest = { method: "PUT", target: `${this.#container}?restype=container` };
    await this.#access.send(request, [FORBIDDEN, CONFLICT]);
  }

  async read(name: string): Promise<StoredObject | undefined> {
    const response = await this.#access.send({ method: "GET", target: this.#at(name) }, [NOT_FOUND]);
    return response.status === NOT_FOUND ? undefined : { version: versionIn(response), value: response.body };
  }

  open(name: string): Promise<AsyncIterable<Uint8Array>> {
    return this.#access.open({ method: "GET", target: this.#at(name) });
  }

  async write(name: string, value: StoreBody, condition: WriteCondition): Promise<ObjectVersion | undefined> {
    const headers: StoreHeaders = [["x-ms-blob-type", "BlockBlob"], ...headersOf(condition)];
    const request: StoreRequest = { method: "PUT", target: this.#at(name), headers, body: value };
    const response = await this.#access.send(request, [CONFLICT, PRECONDITION_FAILED]);
    if (response.status !== CONFLICT && response.status !== PRECONDITION_FAILED) return versionIn(response);
    const rejection = rejectionOf(response);
    if (CONDITION_CODES.includes(rejection.code)) return undefined;
    throw rejection;
  }

  /** Azure lists only from the start or from a page marker, so the last listing's position is cached. */
  async list({ folder, after }: ObjectFolder, limit: number): Promise<readonly string[]> {
    const place = this.#place?.folder === folder && this.#place.after === after ? this.#place : undefined;
    this.#place = undefined;
    if (place && place.names.length >= limit) return this.#listed(place, limit);
    const names: string[] = [];
    const progress = new ListingProgress("Azure Blob Storage");
    for (let marker = place?.marker ?? ""; ;) {
      const page = await this.#page(folder, marker, after === "" ? Math.min(limit, MAX_PAGE) : MAX_PAGE);
      names.push(...page.names.filter((name) => name > after));
      if (names.length >= limit || page.next === "") return this.#listed({ folder, names, marker }, limit);
      progress.follow(page.next, page.names.length);
      marker = page.next;
    }
  }

  #listed({ folder, names, marker }: Omit<ListPlace, "after">, limit: number): readonly string[] {
    const listed = names.slice(0, limit);
    const after = listed.at(-1);
    if (after !== undefined) this.#place = { folder, after, names: names.slice(limit), marker };
    return listed;
  }

  async #page(folder: string, marker: string, size: number): Promise<{ names: string[]; next: string }> {
    const query = new URLSearchParams({
      restype: "container",
      comp: "list",
      prefix: folder,
      maxresults: String(size),
      ...(marker && { marker }),
    });
    const { body } = await this.#access.send({ method: "GET", target: `${this.#container}?${query}` });
    const { names, next } = blobPage(utf8Text(body));
    return { names: names.map((name) => afterPrefix(name, folder)), next };
  }

  async delete(name: string): Promise<void> {
    await this.#access.send({ method: "DELETE", target: this.#at(name) }, [NOT_FOUND]);
  }

  close(): void {
    this.#access.close();
  }

  #at(name: string): string {
    return `${this.#container}/${encodedPath(name)}`;
  }
}

function headersOf(condition: WriteCondition): StoreHeaders {
  if (condition === "anything") return [];
  return condition === "nothing" ? [["If-None-Match", "*"]] : [["If-Match", condition.version]];
}

function versionIn({ headers }: StoreResponse): ObjectVersion {
  return String(headers.etag);
}

function rejectionOf({ status, headers, body }: StoreResponse): ServiceRejection {
  return blobRejection({ status, headers, bytes: body });
}
