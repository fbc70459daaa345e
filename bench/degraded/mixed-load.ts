// A light mixed load at a fixed rate, spread over all nodes as by a load balancer without health checks. Like
// Vault's client, a request follows one redirect. It is never retried.
import { setTimeout as delay } from "node:timers/promises";
import type { HttpCall, HttpClient } from "#test/http-client/http-client.ts";

export const TIMEOUT_SECONDS = 30;

export interface Result {
  /** 0: no response in time. */
  readonly status: number;
  readonly ms: number;
}

/** One request in this many opens a new connection. */
const NEW_CONNECTION_EVERY = 7;

/** @returns the requests, to be sent in turn */
export async function prepareLoad(root: HttpClient): Promise<HttpCall[]> {
  const put = async (path: string, body: object = {}) =>
    (await root.put(`/v1/${path}`, body)).expect(200, 204);
  await put("sys/auth/approle", { type: "approle" });
  await put("auth/approle/role/app", { token_policies: "app" });
  const { role_id } = (await root.get("/v1/auth/approle/role/app/role-id")).expect(200).json.data;
  const { secret_id } = (await put("auth/approle/role/app/secret-id")).json.data;
  await put("sys/mounts/pki", { type: "pki" });
  await put("pki/root/generate/internal", { common_name: "ca", key_type: "ec", ttl: "48h" });
  await put("pki/roles/app", { allow_any_name: true, key_type: "ec", ttl: "1h" });
  for (let key = 0; key < 20; key++) await put(`v1/${key}`, { value: "secret" });
  return [
    { method: "GET", path: "/v1/v1/0" },
    { method: "PUT", path: "/v1/v1/1", body: { value: "new" } },
    { method: "PUT", path: "/v1/auth/approle/login", body: { role_id, secret_id } },
    { method: "GET", path: "/v1/v1/?list=true" },
    { method: "PUT", path: "/v1/pki/issue/app", body: { common_name: "app.example.com" } },
  ];
}

export async function runLoad(
  nodes: readonly HttpClient[],
  calls: readonly HttpCall[],
  { seconds, perSecond }: { readonly seconds: number; readonly perSecond: number },
): Promise<Result[]> {
  const startedMs = performance.now();
  const results: Promise<Result>[] = [];
  for (let at = 0; at < seconds * perSecond; at++) {
    await delay(Math.max(0, startedMs + (at * 1000) / perSecond - performance.now()));
    const [node, call] = [nodes[at % nodes.length], calls[at % calls.length]];
    if (node && call) results.push(measure(node, call, at % NEW_CONNECTION_EVERY === 0));
  }
  return Promise.all(results);
}

async function measure(node: HttpClient, call: HttpCall, isNewConnection: boolean): Promise<Result> {
  const startedMs = performance.now();
  using fresh = isNewConnection ? node.with({}) : undefined;
  const status = await send(fresh ?? node, call).catch(() => 0);
  const ms = performance.now() - startedMs;
  return { status: ms < TIMEOUT_SECONDS * 1000 ? status : 0, ms };
}

async function send(node: HttpClient, call: HttpCall): Promise<number> {
  const { status, headers } = await node.send(call);
  if (status !== 307) return status;
  using leader = node.with({ address: new URL(String(headers.location)).origin });
  return (await leader.send(call)).status;
}
