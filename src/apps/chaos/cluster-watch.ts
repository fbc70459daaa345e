// What the cluster tells any client without a token: its product, its leader and its health.
import { isIP } from "node:net";
import { withoutBrackets } from "#lib/base/host-port.ts";
import { textOf } from "#lib/client/json-text.ts";
import { ChaosError } from "./chaos-error.ts";
import { every } from "./pause.ts";
import { type Request, type Requester, type Result, summaryOf, TIMEOUT_MS } from "./requester.ts";

export interface Product {
  readonly isCoffer: boolean;
  readonly description: string;
}

export interface LeaderChange {
  readonly atMs: number;
  readonly leader: string;
}

const STATUS_TIMEOUT_MS = 2000;
/** A load balancer without health checks sends some of them to a node that is down or sealed. */
const SEAL_STATUS_COPIES = 5;

function statusRequest(path: string, timeoutMs = STATUS_TIMEOUT_MS): Request {
  return { method: "GET", path, token: "", namespace: "", timeoutMs };
}

/** Every address must respond: a mistyped one would silently go untested. @throws ChaosError */
export async function identifyProduct(requester: Requester): Promise<Product> {
  const clusters = new Set<unknown>();
  let product: Product = { isCoffer: false, description: "" };
  for (const [index, { name }] of requester.endpoints.entries()) {
    const result = await sealStatusOf(requester, index);
    const { sealed, version, coffer_version: cofferVersion, cluster_id: cluster } = result.body;
    if (typeof sealed !== "boolean")
      throw new ChaosError(`${name} reports no seal status: ${summaryOf(result)}`);
    if (sealed) throw new ChaosError(`${name} is sealed`);
    if (cluster) clusters.add(cluster);
    const isCoffer = cofferVersion !== undefined;
    const description = isCoffer ? `Coffer ${textOf(cofferVersion)}` : `Vault or OpenBao ${textOf(version)}`;
    product = { isCoffer, description: description.trim() };
  }
  if (clusters.size > 1) throw new ChaosError("the addresses belong to different clusters");
  return product;
}

/** Sends concurrent copies instead of retrying, so that a mistyped address fails promptly. */
async function sealStatusOf(requester: Requester, index: number): Promise<Result> {
  const request = statusRequest("sys/seal-status", 30_000);
  const copies = Array.from({ length: SEAL_STATUS_COPIES }, () => requester.send(index, request));
  const all = Promise.all(copies).then((results) => results[0] as Result);
  const ifUnsealed = (result: Result): Result | Promise<Result> =>
    result.body.sealed === false ? result : all;
  return await Promise.race(copies.map((copy) => copy.then(ifUnsealed)));
}

/** Vault reports a `build_date` instead. @throws ChaosError */
export async function isOpenBao(requester: Requester): Promise<boolean> {
  const { body } = await requester.retry(statusRequest("sys/seal-status", TIMEOUT_MS));
  return body.commit_date !== undefined;
}

/** @returns the leader's API address according to one endpoint, or "" */
export async function leaderAddress(
  requester: Requester,
  index: number,
  timeoutMs?: number,
): Promise<string> {
  return textOf((await requester.send(index, statusRequest("sys/leader", timeoutMs))).body.leader_address);
}

/** @returns the first address that is not an unsealed node in contact with a leader */
export async function unhealthyEndpoint(requester: Requester): Promise<string | undefined> {
  const query = Object.entries({ standbyok: "true", perfstandbyok: "true" });
  for (const [index, { name }] of requester.endpoints.entries()) {
    const { status } = await requester.send(index, { ...statusRequest("sys/health", TIMEOUT_MS), query });
    if (status !== 200) return name;
  }
  return undefined;
}

/** The first label of the host name, which is the pod's or container's name, or the whole IP address. */
export function nodeNameOf(address: string): string {
  const host = withoutBrackets(URL.parse(address)?.hostname ?? address);
  return isIP(host) ? host : (host.split(".")[0] ?? "");
}

/** A short name for reports. Nodes on one machine differ only in their ports. */
export function labelOf(address: string): string {
  const name = nodeNameOf(address);
  return isIP(name) || name === "localhost" || name === "" ? URL.parse(address)?.host || address : name;
}

export interface LeaderWatchOptions {
  readonly requester: Requester;
  readonly intervalMs: number;
  readonly onChange: (address: string) => void;
}

/** Asks each address in turn until `signal` is aborted. */
export async function watchLeader(options: LeaderWatchOptions, signal: AbortSignal): Promise<void> {
  const { requester, intervalMs, onChange } = options;
  const opinions = new Map<number, string>();
  let current = "";
  await every(intervalMs, signal, async (turn) => {
    const index = turn % requester.endpoints.length;
    const address = await leaderAddress(requester, index);
    // An isolated node keeps naming the old leader. Only a changed opinion is news.
    if (address === "" || opinions.get(index) === address) return;
    opinions.set(index, address);
    if (address !== current) onChange(address);
    current = address;
  });
}
