// One of the two servers of a comparison: sends steps as they are written and remembers what they asked to keep.
import { request } from "node:http";
import { RawConnection } from "#test/http/raw-connection.ts";
import { textOfBody } from "./describe-pem.ts";
import type { Step } from "./step.ts";

export interface SeenResponse {
  status: number;
  headers: Readonly<Record<string, string>>;
  text: string;
}

const RETRY_MS = 50;
const TIMEOUT_MS = 30_000;

export class ComparedServer {
  readonly address: string;
  readonly #address: URL;
  /** Values from this server's answers, by name. */
  readonly kept = new Map<string, string>();

  constructor(address: string) {
    this.address = address;
    this.#address = new URL(address);
  }

  async ask(step: Step): Promise<SeenResponse> {
    const deadline = Date.now() + TIMEOUT_MS;
    for (;;) {
      const response = await this.#once(step);
      if (step.until === undefined || response.status === step.until || Date.now() > deadline) {
        this.#keep(step, response);
        return response;
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  async #once(step: Step): Promise<SeenResponse> {
    const body = this.#bodyOf(step);
    const headers: Record<string, string> = {};
    for (const [name, value] of Object.entries(step.headers ?? {})) headers[name] = this.#filled(value);
    const token =
      step.as === "nobody" ? undefined : this.#filled(this.kept.get(step.as ?? "root") ?? step.as ?? "");
    if (token) headers["X-Vault-Token"] = token;
    if (body !== undefined) headers["Content-Length"] = String(Buffer.byteLength(body));
    const path = `/v1/${this.#filled(step.path)}`;
    const asked =
      step.method === "LIST" ? this.#raw({ path, headers }) : this.#send({ ...step, path, headers, body });
    return asked.catch((error: unknown) => ({ status: 0, headers: {}, text: String(error) }));
  }

  /** Node's client knows no LIST. */
  async #raw({ path, headers }: { path: string; headers: Record<string, string> }): Promise<SeenResponse> {
    await using connection = await RawConnection.open({ port: Number(this.#address.port) });
    const lines = Object.entries({ Host: this.#address.host, ...headers }).map(
      ([name, value]) => `${name}: ${value}\r\n`,
    );
    await connection.send(`LIST ${path} HTTP/1.1\r\n${lines.join("")}\r\n`);
    const { status, headers: seen, body } = await connection.respond();
    return { status, headers: seen, text: body };
  }

  #send(asked: {
    method: string;
    path: string;
    headers: Record<string, string>;
    body: string | Buffer | undefined;
    from?: string;
  }): Promise<SeenResponse> {
    const { method, path, headers, body, from: localAddress } = asked;
    const { hostname, port } = this.#address;
    const { promise, resolve, reject } = Promise.withResolvers<SeenResponse>();
    const outgoing = request({ hostname, port, path, method, headers, localAddress }, async (incoming) => {
      const chunks: Buffer[] = [];
      for await (const chunk of incoming) chunks.push(chunk);
      const text = textOfBody(incoming.headers["content-type"] ?? "", Buffer.concat(chunks));
      const seen = Object.entries(incoming.headers).map(([name, value]) => [name, String(value)]);
      resolve({ status: incoming.statusCode ?? 0, headers: Object.fromEntries(seen), text });
    });
    outgoing.once("error", reject);
    outgoing.end(body);
    return promise;
  }

  #keep({ keep = {} }: Step, { text }: SeenResponse): void {
    for (const [name, place] of Object.entries(keep)) {
      let value: unknown;
      try {
        const response = JSON.parse(text);
        value =
          typeof place === "function"
            ? place(response.data)
            : place
                .split(".")
                .reduce<unknown>((part, key) => (part as Record<string, unknown>)?.[key], response);
      } catch {
        value = undefined;
      }
      this.kept.set(name, value === undefined ? `no-${name}` : String(value));
    }
  }

  #bodyOf({ body, bytes }: Step): string | Buffer | undefined {
    if (bytes !== undefined) return Buffer.from(this.#filled(bytes), "base64");
    if (body === undefined) return undefined;
    if (typeof body === "string") return this.#filled(body);
    return JSON.stringify(body, (_name, value: unknown) =>
      typeof value === "string" ? this.#filled(value) : value,
    );
  }

  #filled(text: string): string {
    return text.replaceAll(/\{(\w+)\}/g, (whole, name: string) => this.kept.get(name) ?? whole);
  }
}
