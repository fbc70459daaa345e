// The users that run plugins. They own no other files, so a plugin cannot read files or environment of the
// server or of other plugins.
import { existsSync, readFileSync } from "node:fs";
import type { Logger } from "#lib/base/logger.ts";
import { EgressError } from "#sdk/logical/egress.ts";

export interface PluginUser {
  readonly uid: number;
  readonly gid: number;
  /** `undefined`: no home directory. */
  readonly home: string | undefined;
  /** The user is in /etc/passwd and may have supplementary groups. */
  readonly isListed: boolean;
}

/** User IDs, one for each process. */
export interface UserRange {
  readonly first: number;
  readonly last: number;
}

/** Part of util-linux: changes the user, and makes the kernel kill the plugin when the server exits. */
export const SETPRIV = "/usr/bin/setpriv";

/** Required capabilities with their bit numbers. CAP_DAC_OVERRIDE is for the plugin's socket and files. */
const CAPABILITIES = [
  ["CAP_CHOWN", 0],
  ["CAP_DAC_OVERRIDE", 1],
  ["CAP_KILL", 5],
  ["CAP_SETGID", 6],
  ["CAP_SETUID", 7],
] as const;

export class PluginUsers {
  readonly #rule: UserRange | PluginUser;
  readonly #taken = new Set<number>();
  #last: number;

  /** @param seed reduces collisions between several servers on one machine */
  constructor(rule: UserRange | PluginUser, seed = 0) {
    this.#rule = rule;
    this.#last = seed;
  }

  /** Reserves a user until `release`. @throws EgressError if all are in use */
  take(): PluginUser {
    const rule = this.#rule;
    if ("uid" in rule) return rule;
    const { first, last } = rule;
    const count = last - first + 1;
    for (let tried = 0; tried < count; tried++) {
      // The least recently used ID comes first, since a plugin may leave processes behind.
      const uid = first + (++this.#last % count);
      if (this.#taken.has(uid)) continue;
      this.#taken.add(uid);
      return { uid, gid: uid, home: undefined, isListed: false };
    }
    throw new EgressError("busy", `all ${count} users of plugin_user are in use: configure a larger range`);
  }

  release({ uid }: PluginUser): void {
    this.#taken.delete(uid);
  }

  /** Whether all of the users can execute the file. */
  mayExecute({
    mode,
    uid,
    gid,
  }: {
    readonly mode: number;
    readonly uid: number;
    readonly gid: number;
  }): boolean {
    const rule = this.#rule;
    if ("uid" in rule && rule.uid === uid) return (mode & 0o100) !== 0;
    if ("uid" in rule && rule.gid === gid) return (mode & 0o010) !== 0;
    return (mode & 0o001) !== 0;
  }
}

/**
 * Logs a warning if plugins have to run as the server's user.
 * @param wanted a user name, or user IDs. @returns `undefined` if plugins run as the server's user
 */
export function findPluginUsers(wanted: string | UserRange, logger: Logger): PluginUsers | undefined {
  const rule = ruleOf(wanted);
  if ("uid" in rule && rule.uid === process.getuid?.()) return undefined;
  const missing = missingPrivileges();
  if (missing.length === 0) return new PluginUsers(rule, process.pid);
  logger.warn(
    "plugins run as the server's user and can read its files, because the server may not change the user",
    {
      missing: missing.join(" "),
    },
  );
  return undefined;
}

function missingPrivileges(): readonly string[] {
  if (!existsSync(SETPRIV)) return [SETPRIV];
  return missingCapabilities(readFileSync("/proc/self/status", "utf8"));
}

/** @param status as in `/proc/self/status` */
export function missingCapabilities(status: string): readonly string[] {
  const mask = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? "0"}`);
  return CAPABILITIES.filter(([, bit]) => ((mask >> BigInt(bit)) & 1n) === 0n).map(([name]) => name);
}

function ruleOf(wanted: string | UserRange): UserRange | PluginUser {
  const list = readFileSync("/etc/passwd", "utf8");
  if (typeof wanted !== "string") {
    const { first: uid, last } = wanted;
    return uid < last
      ? wanted
      : (listedUser(list, uid) ?? { uid, gid: uid, home: undefined, isListed: false });
  }
  const user = listedUser(list, wanted);
  if (!user) throw new Error(`plugin_user: user ${wanted} is not in /etc/passwd`);
  return user;
}

/** @param list lines as `name:password:uid:gid:comment:home:shell` */
export function listedUser(list: string, nameOrNumber: string | number): PluginUser | undefined {
  for (const line of list.split("\n")) {
    const [name, , uid = "", gid, , home] = line.split(":");
    if (uid === "" || (name !== nameOrNumber && Number(uid) !== nameOrNumber)) continue;
    return { uid: Number(uid), gid: Number(gid), home: home || undefined, isListed: true };
  }
  return undefined;
}
