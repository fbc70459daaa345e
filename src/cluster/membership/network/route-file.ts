// routes.json: the members' last IP addresses, for a start during a DNS outage. It is only a cache, so it is
// not synced, and a missing or damaged file counts as empty. So does a copied file, whose addresses may lead
// to the original cluster: the file records its own inode.
import { readFileSync, statSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import type { MemberRoute } from "./member-dialer.ts";

interface StoredRoutes {
  readonly inode: string;
  readonly routes: readonly MemberRoute[];
}

export class RouteFile {
  readonly #path: string;
  #written: Promise<void> = Promise.resolve();

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, "routes.json");
  }

  read(): MemberRoute[] {
    try {
      const { inode, routes }: StoredRoutes = JSON.parse(readFileSync(this.#path, "utf8"));
      if (inode !== String(statSync(this.#path, { bigint: true }).ino)) return [];
      return routes.filter(({ address }) => isIP(address) !== 0);
    } catch {
      return [];
    }
  }

  /** Never rejects. */
  write(routes: readonly MemberRoute[]): Promise<void> {
    const temporary = `${this.#path}.new`;
    this.#written = this.#written
      .then(async () => {
        await using file = await open(temporary, "w", 0o600);
        const stored: StoredRoutes = { inode: String((await file.stat({ bigint: true })).ino), routes };
        await file.writeFile(`${JSON.stringify(stored)}\n`);
      })
      .then(() => rename(temporary, this.#path))
      .catch(() => {});
    return this.#written;
  }
}
