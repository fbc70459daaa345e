// The mounts that the session can access.
import { type Call, send } from "../api/client.ts";
import { type JsonObject, objectOf, textOf } from "../api/json.ts";
import { Store } from "./store.ts";

export interface Mount {
  /** With a trailing slash; auth methods start with "auth/". */
  readonly path: string;
  readonly kind: "secret" | "auth";
  readonly type: string;
  readonly description: string;
  /** Of kv. */
  readonly version: 1 | 2;
  readonly accessor: string;
  /** Whether the login screen has a tab for it. */
  readonly isListed: boolean;
  /** An external plugin, which may have the name of a built-in type. */
  readonly isPlugin?: boolean;
}

export const mounts = new Store<readonly Mount[] | undefined>(undefined);

export function loadMounts(): Promise<void> {
  return load({ isQuiet: true });
}

let loading: Promise<void> | undefined;

/** Loaded only once for all callers. */
export async function knownMounts(): Promise<readonly Mount[]> {
  if (!mounts.value) {
    loading ??= loadMounts().finally(() => {
      loading = undefined;
    });
    await loading;
  }
  return mounts.value ?? [];
}

/** In the background: repeated while the cluster has no leader. */
export function loadMountsInBackground(): Promise<void> {
  return load({ isBackground: true });
}

async function load(manner: Pick<Call, "isQuiet" | "isBackground">): Promise<void> {
  const { data } = await send({ method: "GET", path: "sys/internal/ui/mounts", ...manner });
  const secret = Object.entries(objectOf(data.secret)).map(([path, info]) => mountOf("secret", path, info));
  const auth = Object.entries(objectOf(data.auth)).map(([path, info]) =>
    mountOf("auth", `auth/${path}`, info),
  );
  mounts.set([...secret, ...auth].sort((a, b) => a.path.localeCompare(b.path, "en", { numeric: true })));
}

export function mountOf(kind: Mount["kind"], path: string, info: unknown): Mount {
  const { type, description, options, accessor, config, running_sha256 } = info as JsonObject;
  return {
    kind,
    path,
    type: textOf(type),
    description: textOf(description),
    version: objectOf(options).version === "2" ? 2 : 1,
    accessor: textOf(accessor),
    isListed: kind === "auth" && objectOf(config).listing_visibility === "unauth",
    ...(textOf(running_sha256) !== "" && { isPlugin: true }),
  };
}
