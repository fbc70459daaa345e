// Many large bodies at once for one server, with a reader beside them and an eye on the memory that the server takes.
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { setTimeout as delay } from "node:timers/promises";

const TEXTS = 9000;
/** 9,000 of them make 28 MiB. */
const TEXT_BYTES = 3252;
const LOOK_MS = 25;
const READ_EVERY_MS = 10;

export interface Posts {
  readonly address: string;
  readonly token: string;
  readonly path: string;
  readonly body: Buffer;
  readonly count: number;
}

export interface PostResponse {
  readonly status: number;
  readonly retryAfter: string | undefined;
  readonly text: string;
}

export interface Watched {
  /** Anonymous memory of the server's process: what a container's limit counts. */
  readonly peakMiB: number;
  readonly readMs: readonly number[];
  readonly responses: readonly PostResponse[];
  readonly tookMs: number;
}

/** 28 MiB: a list of texts, which a kv mount would have to store. */
export function manyTexts(): Buffer {
  return bodyOf("a", (text) => JSON.stringify(text));
}

/** 28 MiB: a batch that transit encrypts and answers, and does not store. */
export function manyPlaintexts(): Buffer {
  return bodyOf("batch_input", (text) => JSON.stringify({ plaintext: text }));
}

function bodyOf(name: string, itemOf: (text: string) => string): Buffer {
  const text = "QUJD".repeat(TEXT_BYTES / 4);
  return Buffer.from(`{"${name}":[${Array.from({ length: TEXTS }, () => itemOf(text)).join(",")}]}`);
}

/** @param readPath is read all the while, with the same permissions as `reader` has */
export async function postWatched(
  pid: number,
  posts: Posts,
  reader: { readonly token: string; readonly path: string },
): Promise<Watched> {
  const running = new AbortController();
  const memory = peakOf(pid, running.signal);
  const reads = readOn({ ...posts, ...reader }, running.signal);
  const startedMs = performance.now();
  const responses = await Promise.all(Array.from({ length: posts.count }, () => post(posts)));
  const tookMs = performance.now() - startedMs;
  running.abort();
  return { peakMiB: await memory, readMs: await reads, responses, tookMs };
}

/** A client that gets a response before it has sent everything stops sending, as Go's does. */
export function post({ address, token, path, body }: Omit<Posts, "count">): Promise<PostResponse> {
  return new Promise((resolve, reject) => {
    const headers = { "X-Vault-Token": token, "Content-Length": String(body.length) };
    const sent = request(`${address}/v1/${path}`, { method: "POST", headers, agent: false }, (response) => {
      const chunks: Buffer[] = [];
      let length = 0;
      response.on("data", (chunk: Buffer) => {
        if (length < 4096) chunks.push(chunk);
        length += chunk.length;
      });
      response.once("close", () => {
        const text = Buffer.concat(chunks).toString();
        resolve({ status: response.statusCode ?? 0, retryAfter: response.headers["retry-after"], text });
        sent.destroy();
      });
    });
    sent.once("error", reject);
    sent.end(body);
  });
}

async function peakOf(pid: number, signal: AbortSignal): Promise<number> {
  let peakMiB = 0;
  while (!signal.aborted) {
    const kib = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    peakMiB = Math.max(peakMiB, Number(kib) / 1024);
    await delay(LOOK_MS);
  }
  return peakMiB;
}

async function readOn(
  { address, token, path }: { address: string; token: string; path: string },
  signal: AbortSignal,
): Promise<number[]> {
  const times: number[] = [];
  while (!signal.aborted) {
    const startedMs = performance.now();
    const response = await fetch(`${address}/v1/${path}`, { headers: { "X-Vault-Token": token } });
    if (response.status !== 200) throw new Error(`a read is answered with ${response.status}`);
    await response.arrayBuffer();
    times.push(performance.now() - startedMs);
    await delay(READ_EVERY_MS);
  }
  return times;
}
