// A table of DynamoDB whose capacity is exceeded from time to time: it rejects requests, or carries out a part of a batch.
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

const REJECTION = {
  __type: "com.amazonaws.dynamodb.v20120810#ProvisionedThroughputExceededException",
  message: "The level of configured provisioned throughput for the table was exceeded.",
};

interface Batch {
  readonly RequestItems: Readonly<Record<string, readonly object[]>>;
}

export class BusyDynamodb implements AsyncDisposable {
  /** The next so many requests are rejected. */
  rejections = 0;
  /** Actions, in the order in which they came. */
  readonly asked: string[] = [];
  readonly #server: Server;
  readonly #target: string;

  private constructor(target: string) {
    this.#target = target;
    this.#server = createServer((request, response) => void this.#respond(request, response));
  }

  /** @param target a service that does not check signatures */
  static async start(target: string): Promise<BusyDynamodb> {
    const busy = new BusyDynamodb(target);
    busy.#server.listen(0, "127.0.0.1");
    await once(busy.#server, "listening");
    return busy;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const text = Buffer.concat(await request.toArray()).toString();
    const action = String(request.headers["x-amz-target"]).split(".")[1] ?? "";
    this.asked.push(action);
    if (this.rejections > 0) {
      this.rejections--;
      response.writeHead(400).end(JSON.stringify(REJECTION));
      return;
    }
    const result = action === "BatchWriteItem" ? await this.#writeHalf(text) : await this.#pass(action, text);
    response.writeHead(result.status).end(result.text);
  }

  /** At least one of them, as DynamoDB does. */
  async #writeHalf(text: string): Promise<{ readonly status: number; readonly text: string }> {
    const [[table, requests] = ["", []]] = Object.entries((JSON.parse(text) as Batch).RequestItems);
    const half = Math.ceil(requests.length / 2);
    const taken = { RequestItems: { [table]: requests.slice(0, half) } };
    const { status } = await this.#pass("BatchWriteItem", JSON.stringify(taken));
    const left = requests.slice(half);
    return { status, text: JSON.stringify({ UnprocessedItems: left.length > 0 ? { [table]: left } : {} }) };
  }

  async #pass(action: string, body: string): Promise<{ readonly status: number; readonly text: string }> {
    const headers = {
      "Content-Type": "application/x-amz-json-1.0",
      "X-Amz-Target": `DynamoDB_20120810.${action}`,
      Authorization: "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/dynamodb/aws4_request",
    };
    const response = await fetch(this.#target, { method: "POST", headers, body });
    return { status: response.status, text: await response.text() };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }
}
