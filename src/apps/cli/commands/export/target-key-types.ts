// The key types that the target of an export can take. A transit backup has its type as a number, which the
// products assign differently, so a restore of the wrong type succeeds and creates a broken key.
import type { VaultClient } from "#lib/client/vault-client.ts";
import { dataOf } from "./export-item.ts";

/** Without them, a standby responds with an error status. */
const ANY_NODE = [
  ["standbyok", "true"],
  ["perfstandbyok", "true"],
] as const;

export class TargetKeyTypes {
  readonly #target: VaultClient;
  #unsupported: Promise<ReadonlyMap<string, string>> | undefined;

  constructor(target: VaultClient) {
    this.#target = target;
  }

  /** @param type of a transit or PKI key @returns why the target cannot take it; `undefined`: it can */
  async reasonAgainst(type: string): Promise<string | undefined> {
    const family = /^ml-?dsa/.test(type) ? "ML-DSA" : type;
    if (family !== "ML-DSA" && family !== "hmac" && family !== "xchacha20-poly1305") return undefined;
    this.#unsupported ??= unsupportedBy(this.#target.with({ namespace: "" }));
    return (await this.#unsupported).get(family);
  }
}

async function unsupportedBy(target: VaultClient): Promise<ReadonlyMap<string, string>> {
  const reasons = (product: string, types: readonly string[]) =>
    new Map(types.map((type) => [type, `${product} cannot use Coffer's ${type} keys`]));
  const { coffer_version: coffer } = dataOf(await target.read("sys/seal-status"));
  if (typeof coffer === "string")
    return reasons(`Coffer ${coffer}`, isBefore(coffer, 0, 2) ? ["ML-DSA"] : []);
  const health = dataOf(await target.read("sys/health", ANY_NODE));
  const version = String(health.version ?? "");
  // OpenBao's versions start at 2.0, and it does not report an edition.
  if ("enterprise" in health || isBefore(version, 2, 0))
    return reasons("Vault", ["ML-DSA", "xchacha20-poly1305"]);
  return reasons(`OpenBao ${version}`, isBefore(version, 2, 7) ? ["ML-DSA", "hmac"] : ["hmac"]);
}

function isBefore(version: string, major: number, minor: number): boolean {
  const [givenMajor = 0, givenMinor = 0] = version.match(/\d+/g)?.map(Number) ?? [];
  return givenMajor < major || (givenMajor === major && givenMinor < minor);
}
