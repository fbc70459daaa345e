// Azure Blob Storage with one account, as its API is described (https://learn.microsoft.com/rest/api/storageservices/blob-service-rest-api).
import { createHmac } from "node:crypto";
import { type ObjectRequest, type ObjectResponse, ObjectServer } from "./object-server.ts";

export const ACCOUNT = "coffer";
const MAX_PAGE = 3;

export class FakeBlobs implements AsyncDisposable {
  readonly accountKey = Buffer.from("the key of the storage account");
  token = "token of the application";
  readonly containers = new Set<string>();
  /** Nobody may change anything. */
  isImmutable = false;
  /** The next so many requests are rejected. */
  busy = 0;
  /** Uploads succeed, but downloads fail. */
  isUnreadable = false;
  /** Number of pages that were asked for. */
  pages = 0;
  #server: ObjectServer | undefined;

  static async start(): Promise<FakeBlobs> {
    const blobs = new FakeBlobs();
    blobs.#server = await ObjectServer.start((request) => blobs.#respond(request));
    return blobs;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  get names(): string[] {
    return this.#kept.namesFrom("", "");
  }

  get #kept(): ObjectServer {
    if (!this.#server) throw new Error("the server has not started");
    return this.#server;
  }

  #respond(request: ObjectRequest): ObjectResponse {
    const { method, url, headers } = request;
    if (!headers["x-ms-version"] || Number.isNaN(Date.parse(String(headers["x-ms-date"]))))
      return rejected(400, "MissingRequiredHeader", "A version and a date are required.");
    if (
      headers.authorization !== `Bearer ${this.token}` &&
      headers.authorization !== this.#signatureOf(request)
    )
      return rejected(403, "AuthenticationFailed", "Server failed to authenticate the request.");
    if (this.busy-- > 0)
      return rejected(503, "ServerBusy", "The server is currently unable to receive requests.");
    const [, container = "", ...rest] = decodeURIComponent(url.pathname).split("/");
    const name = rest.join("/");
    if (url.searchParams.get("restype") === "container" && method === "PUT") return this.#create(container);
    if (!this.containers.has(container))
      return rejected(404, "ContainerNotFound", "The specified container does not exist.");
    if (url.searchParams.get("comp") === "list") return this.#list(container, url.searchParams);
    const found = this.#kept.objects.get(`${container}/${name}`);
    if (method === "PUT") return this.#put(`${container}/${name}`, request);
    if (method === "GET" && this.isUnreadable) return rejected(409, "BlobArchived", "The blob is archived.");
    if (!found) return rejected(404, "BlobNotFound", "The specified blob does not exist.");
    if (method === "DELETE") this.#kept.objects.delete(`${container}/${name}`);
    return method === "DELETE"
      ? { status: 202 }
      : { status: 200, headers: { ETag: `"0x${found.version}"` }, body: found.value };
  }

  #create(container: string): ObjectResponse {
    if (this.containers.has(container))
      return rejected(409, "ContainerAlreadyExists", "The specified container already exists.");
    this.containers.add(container);
    return { status: 201 };
  }

  #put(path: string, { headers, body }: ObjectRequest): ObjectResponse {
    if (headers["x-ms-blob-type"] !== "BlockBlob")
      return rejected(400, "MissingRequiredHeader", "The type of the blob is required.");
    if (this.isImmutable)
      return rejected(
        409,
        "BlobImmutableDueToPolicy",
        "This operation is not permitted as the blob is immutable.",
      );
    const found = this.#kept.objects.get(path);
    if (headers["if-none-match"] === "*" && found)
      return rejected(409, "BlobAlreadyExists", "The specified blob already exists.");
    const wanted = headers["if-match"];
    if (wanted !== undefined && wanted !== (found && `"0x${found.version}"`))
      return rejected(412, "ConditionNotMet", "The condition specified is not met.");
    return { status: 201, headers: { ETag: `"0x${this.#kept.keep(path, body)}"` } };
  }

  #list(container: string, query: URLSearchParams): ObjectResponse {
    this.pages++;
    const first = query.get("marker") ?? "";
    const names = this.#kept.namesFrom(`${container}/${query.get("prefix")}`, first);
    const size = Math.min(Number(query.get("maxresults")), MAX_PAGE);
    const blobs = names
      .slice(0, size)
      .map((path) => `<Blob><Name>${path.slice(container.length + 1)}</Name></Blob>`);
    const marker = names[size] === undefined ? "<NextMarker />" : `<NextMarker>${names[size]}</NextMarker>`;
    const body = `\uFEFF<?xml version="1.0" encoding="utf-8"?><EnumerationResults><Blobs>${blobs.join("")}</Blobs>${marker}</EnumerationResults>`;
    return { status: 200, headers: { "Content-Type": "application/xml" }, body };
  }

  /** As the service makes it of what has arrived (https://learn.microsoft.com/rest/api/storageservices/authorize-with-shared-key). */
  #signatureOf({ method, url, headers, body }: ObjectRequest): string {
    const own = Object.keys(headers).filter((name) => name.startsWith("x-ms-"));
    const fields = [...url.searchParams.keys()].sort();
    const text = `${method}\n\n\n${body.length || ""}\n\n${headers["content-type"] ?? ""}\n\n\n${headers["if-match"] ?? ""}\n${headers["if-none-match"] ?? ""}\n\n\n${own
      .sort()
      .map((name) => `${name}:${headers[name]}\n`)
      .join(
        "",
      )}/${ACCOUNT}${url.pathname}${fields.map((name) => `\n${name}:${url.searchParams.get(name)}`).join("")}`;
    return `SharedKey ${ACCOUNT}:${createHmac("sha256", this.accountKey).update(text).digest("base64")}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }
}

function rejected(status: number, code: string, message: string): ObjectResponse {
  const body = `\uFEFF<?xml version="1.0" encoding="utf-8"?><Error><Code>${code}</Code><Message>${message}\nRequestId:1\nTime:now</Message></Error>`;
  return { status, headers: { "x-ms-error-code": code }, body };
}
