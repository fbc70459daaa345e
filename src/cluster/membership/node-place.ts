// place.json: where this data directory last ran. A copy has the original's keys and identity, so only its
// place tells it apart (docs/decisions/effects.md).
import { readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { parseMemberAddress } from "#lib/address/host-port.ts";

/** A node announces this beside its conditions until the cluster has accounted for its move. */
export const MOVED = "moved";

export interface NodePlace {
  /** Of the cluster port. */
  readonly address: string;
  /** The data directory's inode, which a copy of its files changes. */
  readonly inode: string;
  /** Absent in most containers. */
  readonly machineId?: string | undefined;
  /** In Kubernetes. */
  readonly namespace?: string | undefined;
}

const NAME = "place.json";

export function currentPlace(dataDirectory: string, address: string): NodePlace {
  return {
    address,
    inode: String(statSync(dataDirectory, { bigint: true }).ino),
    machineId: textOf("/etc/machine-id"),
    namespace: process.env.VAULT_K8S_NAMESPACE || undefined,
  };
}

/** A new IP address alone is no move, because a recreated pod or container gets one. */
export function isElsewhere(before: NodePlace, now: NodePlace): boolean {
  const differs = (fact: keyof NodePlace): boolean =>
    before[fact] !== undefined && now[fact] !== undefined && before[fact] !== now[fact];
  if (differs("namespace")) return true;
  const [oldHost, host] = [before, now].map(({ address }) => parseMemberAddress(address)?.host ?? "");
  const isOtherPod =
    now.namespace !== undefined && oldHost !== host && !isIP(oldHost ?? "") && !isIP(host ?? "");
  return differs("address") && (differs("inode") || differs("machineId") || isOtherPod);
}

/** @returns `undefined` if the file is missing or damaged */
export function recordedPlace(dataDirectory: string): NodePlace | undefined {
  try {
    const place = JSON.parse(textOf(join(dataDirectory, NAME)) ?? "");
    return typeof place.address === "string" ? place : undefined;
  } catch {
    return undefined;
  }
}

/** @throws Error of the file system */
export function recordPlace(dataDirectory: string, place: NodePlace): void {
  const [path, text] = [join(dataDirectory, NAME), JSON.stringify(place)];
  if (textOf(path) === text) return;
  writeFileSync(`${path}.new`, `${text}\n`, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8").trim() || undefined;
  } catch {
    return undefined;
  }
}
