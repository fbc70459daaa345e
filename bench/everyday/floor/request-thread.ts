// The floor's API: audits a request and its response, waits for consensus, and forwards writes to the leader.
// It has no tokens, policies, engines or encryption.
import { once } from "node:events";
import { openSync, writeSync } from "node:fs";
import { createSecureServer, type ServerHttp2Stream } from "node:http2";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { FloorCall } from "./consensus-thread.ts";
import type { FloorThreadData } from "./floor-node.ts";
import { acceptLinks, credentialsOf, dialLink, type Send } from "./links.ts";

const PING_MS = 500;
const FORWARDED_BYTES = 1024;
const AUDIT_LINE = `${"x".repeat(1024)}\n`;
const RESPONSE = JSON.stringify({ data: "x".repeat(400) });

const { settings, channels }: FloorThreadData = workerData;
const { self, ports, folder } = settings;
const [consensus] = channels;
const main = parentPort as MessagePort;
const audit = openSync(`${folder}/audit.log`, "a");
const waiting = new Map<number, () => void>();
let calls = 0;
let toLeader: Send | undefined;

function register(done: () => void): number {
  waiting.set(++calls, done);
  return calls;
}

function complete(id: number): void {
  waiting.get(id)?.();
  waiting.delete(id);
}

function serve(isWrite: boolean, respond: () => void): void {
  if (isWrite && self !== 0) {
    toLeader?.({ kind: 0, from: self, id: register(respond) }, FORWARDED_BYTES);
    return;
  }
  writeSync(audit, AUDIT_LINE);
  const id = register(() => {
    writeSync(audit, AUDIT_LINE);
    respond();
  });
  consensus.postMessage({ id, isWrite } satisfies FloorCall);
}

consensus.on("message", complete);
const api = createSecureServer(credentialsOf(settings)).on("stream", (stream: ServerHttp2Stream, headers) => {
  const respond = (): void => {
    stream.respond({ ":status": 200, "content-type": "application/json" });
    stream.end(RESPONSE);
  };
  if (headers[":path"]?.startsWith("/v1/sys/")) respond();
  else if (headers[":method"] === "GET") serve(false, respond);
  else stream.resume().on("end", () => serve(true, respond));
});
await once(api.listen(ports[self]?.api, "127.0.0.1"), "listening");
await acceptLinks(settings, ports[self]?.forwarding ?? 0, (message, reply) =>
  serve(true, () => reply(message, FORWARDED_BYTES)),
);
main.postMessage("listening");
await once(main, "message");
for (const [node, { forwarding }] of ports.entries()) {
  if (node === self) continue;
  const send = dialLink(settings, forwarding, PING_MS, ({ id }) => complete(id));
  if (node === 0) toLeader = send;
}
main.postMessage("dialed");
