// Writes to a node, and collects the requests that show later whether the data is still there.
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { type RecordedRequest, type RecordedResponse, responseTo } from "#test/installing/recording.ts";

/** These depend on the request, the time or the running version instead of the stored data. */
function isVolatile(name: string, parent: object): boolean {
  if (name === "accessor") return "client_token" in parent;
  if (name === "ttl") return "expire_time" in parent;
  return ["request_id", "client_token", "running_plugin_version"].includes(name);
}

export class Recorder {
  readonly #root: HttpClient;
  readonly #requests: RecordedRequest[] = [];

  constructor(root: HttpClient) {
    this.#root = root;
  }

  async write(path: string, body: object = {}): Promise<HttpResponse> {
    return (await this.#root.put(`/v1/${path}`, body)).expect(200, 204);
  }

  /** Writes a path, and records a read of it. */
  async store(path: string, body: object = {}): Promise<HttpResponse> {
    this.record(path);
    return await this.write(path, body);
  }

  /** @param body absent: a read */
  record(path: string, body?: object): void {
    this.#requests.push({ method: body ? "POST" : "GET", path, body });
  }

  /** Sends the recorded requests. @throws Error if one fails, because it would then protect no data */
  exchanges(): Promise<(RecordedRequest & RecordedResponse)[]> {
    return Array.fromAsync(this.#requests, async (request) => {
      const { status, answer } = await responseTo(this.#root, request);
      const stable = JSON.stringify(answer, function (this: object, name: string, value: unknown) {
        return isVolatile(name, this) ? undefined : value;
      });
      if (status !== 200) throw new Error(`${request.method} ${request.path} returned ${status}: ${stable}`);
      return { ...request, status, answer: JSON.parse(stable) };
    });
  }
}
