// Compares versions of Vault and OpenBao. Their numbers overlap, so each comparison covers both products.

export interface ServerVersion {
  /** Such as `vault-2.0.1` or `openbao-2.6.2`. */
  readonly name: string;
  readonly product: "vault" | "openbao";
  readonly numbers: readonly [major: number, minor: number, patch: number];
}

/** Vault has recorded its version since 1.9, so this stands for every earlier release. */
export const UNRECORDED_VERSION: ServerVersion = { name: "vault-1.8", product: "vault", numbers: [1, 8, 0] };

/** `undefined`: the name is not a product and a version. */
export function parseServerVersion(name: string): ServerVersion | undefined {
  const [, product, major, minor, patch = 0] = /^(vault|openbao)-(\d+)\.(\d+)(?:\.(\d+))?$/.exec(name) ?? [];
  if (product !== "vault" && product !== "openbao") return undefined;
  return { name, product, numbers: [Number(major), Number(minor), Number(patch)] };
}

type Release = `${number}.${number}.${number}`;

/** The first release with a change, followed by its backports to earlier minor releases. */
type Releases = "always" | "never" | readonly [first: Release, ...backports: Release[]];

/** Whether the server has a change in behavior. Future releases are assumed to keep it. */
export function hasChange(
  { product, numbers }: ServerVersion,
  since: Readonly<Record<ServerVersion["product"], Releases>>,
): boolean {
  const releases = since[product];
  if (typeof releases === "string") return releases === "always";
  const [major, minor, patch] = numbers;
  return releases.some((release, at) => {
    const [firstMajor = 0, firstMinor = 0, firstPatch = 0] = release.split(".").map(Number);
    const order = major - firstMajor || minor - firstMinor;
    return order === 0 ? patch >= firstPatch : order > 0 && at === 0;
  });
}
