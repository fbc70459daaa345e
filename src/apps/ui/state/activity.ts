// Reads cluster activity from the audit logs of all nodes.
import { listOf, numberOf, objectOf, textOf } from "../api/json.ts";
import { sendIfAllowed } from "./capabilities.ts";
import { findMount } from "./find-mount.ts";
import { knownMounts, type Mount } from "./mounts.ts";

export const ACTIVITY = "sys/internal/ui/activity";
/** The capabilities required to see activity. */
export const SEES_ACTIVITY = ["read", "sudo"] as const;

/** Same fields as in the API. */
export interface ActivityFilter {
  readonly path?: string;
  /** An entity's ID or name, a display name, or an accessor. */
  readonly person?: string;
  /** One or more, with commas. */
  readonly kind?: string;
  /** A time, or a duration such as `24h`. */
  readonly since?: string;
  readonly before?: string;
  readonly limit?: string;
}

/** Requests that differ only in their time. */
export interface Activity {
  readonly kind: "read" | "write" | "delete" | "login" | "compare";
  /** Empty: not known. */
  readonly who: string;
  readonly entityId: string;
  /** The entity exists in the current namespace, so it has a page. */
  readonly hasEntity: boolean;
  /** The display path, without segments such as `data/`. */
  readonly path: string;
  /** Only a secret's metadata was accessed, not its values. */
  readonly isAboutDetails: boolean;
  /** The KV v2 segment that `path` omits, such as `destroy`, or `config` for the mount's settings. */
  readonly part: string;
  /** Its screen below /ui/; `undefined` if there is none in the current namespace. */
  readonly to: string | undefined;
  /** Path of a namespace below the current one; empty: the current one. */
  readonly namespace: string;
  readonly address: string;
  readonly isRejected: boolean;
  /** Empty if the request succeeded. */
  readonly errorCode: string;
  readonly apiPath: string;
  readonly count: number;
  readonly time: string;
  readonly firstTime: string;
}

export interface ActivityPage {
  readonly events: readonly Activity[];
  /** `before` of the next page; `undefined`: the logs go no further back. */
  readonly next: string | undefined;
  /** What could not be searched, with what to do. */
  readonly gaps: readonly { readonly node: string; readonly reason: string; readonly text: string }[];
  /** Since when all nodes have logs, if that was reached. */
  readonly begins: string | undefined;
}

/**
 * Newest first. For example, the last changes of secrets:
 * `readActivity({ kind: "secrets", since: "168h", limit: "5" }, signal)`
 */
export async function readActivity(filter: ActivityFilter, signal?: AbortSignal): Promise<ActivityPage> {
  const query = Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== ""));
  const reading = sendIfAllowed({ method: "GET", path: ACTIVITY, query, signal, isQuiet: true });
  const [{ data }, mounts] = await Promise.all([reading, knownMounts()]);
  const begins = listOf(data.nodes).map((node) => textOf(objectOf(node).log_begins));
  return {
    events: listOf(data.events).map((event) => activityOf(objectOf(event), mounts)),
    next: textOf(data.next) || undefined,
    gaps: listOf(data.gaps).map((gap) => {
      const { node, file, reason, advice } = objectOf(gap);
      const place = [node, file].map(textOf).filter(Boolean).join(" ");
      return { node: textOf(node), reason: textOf(reason), text: `${place}: ${textOf(advice)}` };
    }),
    begins: begins.sort().at(-1) || undefined,
  };
}

const REJECTIONS = ["permission_denied", "invalid_credentials"];

function activityOf(event: ReturnType<typeof objectOf>, mounts: readonly Mount[]): Activity {
  const code = textOf(event.error_code);
  const namespace = textOf(event.namespace_path);
  const { path, to, isAboutDetails, part } = shownPath(textOf(event.path), namespace === "" ? mounts : []);
  return {
    kind: textOf(event.kind) as Activity["kind"],
    who: textOf(event.name),
    entityId: textOf(event.entity_id),
    hasEntity: textOf(event.entity_id) !== "" && event.entity_missing !== true,
    path,
    to: namespace === "" && !path.includes("…") ? to : undefined,
    isAboutDetails,
    part,
    namespace,
    address: textOf(event.remote_address),
    isRejected: REJECTIONS.includes(code),
    errorCode: code,
    apiPath: textOf(event.path),
    count: numberOf(event.count),
    time: textOf(event.time),
    firstTime: textOf(event.first_time),
  };
}

const PARTS = /^(data|metadata|subkeys|delete|undelete|destroy|detailed-metadata)\/(?=.)/;

function shownPath(path: string, mounts: readonly Mount[]) {
  const [mount, rest] = findMount(mounts, path) ?? [];
  // A secret named `config` has the same display path.
  if (mount?.version === 2 && rest === "config")
    return { path, to: screenOf(mount.path), isAboutDetails: false, part: rest };
  const part = mount?.version === 2 ? PARTS.exec(rest ?? "")?.[1] : undefined;
  const shown = part === undefined ? path : `${mount?.path}${rest?.slice(part.length + 1)}`;
  const isAboutDetails = part !== undefined && /meta|sub/.test(part) && !path.endsWith("/");
  return { path: shown, to: screenOf(shown), isAboutDetails, part: part ?? "" };
}

function screenOf(path: string): string | undefined {
  const policy = /^sys\/polic(?:y|ies\/acl)\/(.+)/.exec(path)?.[1];
  if (policy !== undefined) return `policies/${policy}`;
  if (path.startsWith("auth/token/")) return "access/tokens";
  if (path.startsWith("identity/access/"))
    return path.replace(/^identity\/access\/(request\/)?/, "access/requests/");
  // A login links to its auth method.
  if (/^(auth|identity)\//.test(path)) return `access/${path.replace(/\/(login|callback)\b.*/, "/")}`;
  return /^(sys|cubbyhole)\//.test(path) ? undefined : `secrets/${path}`;
}
