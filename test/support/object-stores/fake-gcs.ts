// Google Cloud Storage with one bucket, as its JSON API is described (https://docs.cloud.google.com/storage/docs/json_api/v1/objects).
import { type ObjectRequest, type ObjectResponse, ObjectServer } from "./object-server.ts";

export const BUCKET = "secrets";
const OBJECTS = `/storage/v1/b/${BUCKET}/o`;
/** Pages are shorter than a client asks for, as they may be. */
const MAX_PAGE = 3;

export class FakeGcs implements AsyncDisposable {
  token = "token of the account";
  /** The next so many writes come too soon after others. */
  tooSoon = 0;
  #server: ObjectServer | undefined;

  static async start(): Promise<FakeGcs> {
    const gcs = new FakeGcs();
    gcs.#server = await ObjectServer.start((request) => gcs.#respond(request));
    return gcs;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  get #kept(): ObjectServer {
    if (!this.#server) throw new Error("the server has not started");
    return this.#server;
  }

  #respond(request: ObjectRequest): ObjectResponse {
    const { method, url, headers } = request;
    if (headers.authorization !== `Bearer ${this.token}`) return rejected(401, "Invalid Credentials");
    if (!url.pathname.replace(/^\/upload/, "").startsWith(OBJECTS))
      return rejected(404, "The specified bucket does not exist.");
    if (method === "POST" && url.pathname === `/upload${OBJECTS}`) return this.#insert(request);
    if (method === "GET" && url.pathname === OBJECTS) return this.#list(url.searchParams);
    const name = decodeURIComponent(url.pathname.slice(OBJECTS.length + 1));
    const found = this.#kept.objects.get(name);
    if (method === "DELETE") {
      this.#kept.objects.delete(name);
      return found ? { status: 204 } : rejected(404, `No such object: ${BUCKET}/${name}`);
    }
    if (
      method !== "GET" ||
      url.searchParams.get("alt") !== "media" ||
      url.pathname.slice(OBJECTS.length + 1).includes("/")
    )
      return rejected(400, "this fake gives the content of objects, whose names are encoded");
    if (!found)
      return {
        status: 404,
        headers: { "Content-Type": "text/plain" },
        body: `No such object: ${BUCKET}/${name}`,
      };
    return { status: 200, headers: { "x-goog-generation": found.version }, body: found.value };
  }

  #insert({ url, headers, body }: ObjectRequest): ObjectResponse {
    const { searchParams: query } = url;
    const name = query.get("name");
    if (query.get("uploadType") !== "media" || !name || !headers["content-type"])
      return rejected(400, "an upload of the content alone needs a name and a type");
    if (this.tooSoon-- > 0)
      return rejected(429, "The object exceeded the rate limit for object mutation operations.");
    const wanted = query.get("ifGenerationMatch");
    const generation = this.#kept.objects.get(name)?.version ?? "0";
    if (wanted !== null && wanted !== generation)
      return rejected(412, "At least one of the pre-conditions you specified did not hold.");
    return json({ generation: this.#kept.keep(name, body) });
  }

  #list(query: URLSearchParams): ObjectResponse {
    const first = query.get("pageToken") || (query.get("startOffset") ?? "");
    const names = this.#kept.namesFrom(query.get("prefix") ?? "", first);
    const size = Math.min(Number(query.get("maxResults")), MAX_PAGE);
    const items = names.slice(0, size).map((name) => ({ name, updated: new Date().toISOString() }));
    const next = names[size];
    // An empty page has no list.
    return json({ ...(items.length > 0 && { items }), ...(next && { nextPageToken: next }) });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }
}

function json(value: object): ObjectResponse {
  return { status: 200, headers: { "Content-Type": "application/json" }, body: JSON.stringify(value) };
}

function rejected(status: number, message: string): ObjectResponse {
  return { ...json({ error: { code: status, message } }), status };
}
