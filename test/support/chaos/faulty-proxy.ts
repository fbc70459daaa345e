// An HTTP proxy in front of a real node, in which a test plants a bug.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export interface ProxiedRequest {
  /** For example, "GET /v1/sys/leader". */
  readonly line: string;
  readonly token: string;
  readonly body: string;
}

export interface ProxiedResponse {
  readonly status: number;
  readonly body: string;
}

/** @returns the wrong response, or `undefined` to forward the request unchanged */
export type Bug = (
  request: ProxiedRequest,
  forward: (changedHeaders?: Record<string, string>) => Promise<ProxiedResponse>,
  sendCopy: () => Promise<unknown>,
) => Promise<ProxiedResponse | undefined>;

export interface FaultyProxy extends AsyncDisposable {
  readonly address: string;
}

export async function startFaultyProxy(target: string, bug: Bug): Promise<FaultyProxy> {
  const server = createServer(async (incoming, outgoing) => {
    const { method = "GET", url } = incoming;
    const body = await text(incoming);
    const passed = Object.entries(incoming.headers).filter(([name]) => name.startsWith("x-vault-"));
    const headers = Object.fromEntries(passed) as Record<string, string>;
    let forwarded: Promise<ProxiedResponse> | undefined;
    const forward: Parameters<Bug>[1] = (changedHeaders) => {
      const sent = { method, headers: { ...headers, ...changedHeaders }, body: body || null };
      forwarded ??= fetch(target + url, sent).then(async (response) => {
        return { status: response.status, body: await response.text() };
      });
      return forwarded;
    };
    const request = { line: `${method} ${url}`, token: headers["x-vault-token"] ?? "", body };
    const sendCopy = async () => (await fetch(target + url, { method, headers, body })).text();
    const response = (await bug(request, forward, sendCopy)) ?? (await forward());
    outgoing.writeHead(response.status).end(response.body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
