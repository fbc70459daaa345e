// Mounts for administrators, who may manage a mount without having access to anything in it.

import { HELD } from "../api/client.ts";
import { objectOf } from "../api/json.ts";
import { unless } from "../api/read.ts";
import { sendIfAllowed } from "./capabilities.ts";
import { loadMounts, type Mount, mountOf, mounts } from "./mounts.ts";

const TABLES = { secret: ["sys/mounts", ""], auth: ["sys/auth", "auth/"] } as const;

async function tableOf(kind: Mount["kind"]): Promise<readonly Mount[]> {
  const [path, prefix] = TABLES[kind];
  const table = await unless([403, 404, HELD], sendIfAllowed({ method: "GET", path, isQuiet: true }));
  return Object.entries(table?.data ?? {}).map(([name, info]) =>
    mountOf(kind, prefix + name, objectOf(info)),
  );
}

/** The mounts that the session can access, and those in the mount tables that it can read. */
export async function allMounts(...kinds: readonly Mount["kind"][]): Promise<readonly Mount[]> {
  const [tables] = await Promise.all([Promise.all(kinds.map(tableOf)), loadMounts()]);
  const accessible = (mounts.value ?? []).filter(({ kind }) => kinds.includes(kind));
  return [...new Map([...accessible, ...tables.flat()].map((mount) => [mount.path, mount])).values()];
}

/** Methods that only the login screen lists have no accessor, so aliases and MFA cannot refer to them. */
export async function loginMethods(): Promise<readonly Mount[]> {
  return (await allMounts("auth")).filter(({ type, accessor }) => type !== "token" && accessor !== "");
}
