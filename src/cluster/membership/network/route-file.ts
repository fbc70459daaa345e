// routes.json: the members' last IP addresses, for a start during a DNS outage. It is only a cache, so it is
// not synced, and a missing or damaged file counts as empty.
import { readFileSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import type { MemberRoute } from "./member-dialer.ts";

export class RouteFile {
  readonly #path: string;
  #written: Promise<void> = Promise.resolve();

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, "routes.json");
  }

  read(): MemberRoute[] {
    try {
      const routes: MemberRoute[] = JSON.parse(readFileSync(this.#path, "utf8"));
      return routes.filter(({ address }) => isIP(address) !== 0);
    } catch {
      return [];
    }
  }

  /** Never rejects. */
  write(routes: readonly MemberRoute[]): Promise<void> {
    const temporary = `${this.#path}.new`;
    this.#written = this.#written
      .then(() => writeFile(temporary, `${JSON.stringify(routes)}\n`, { mode: 0o600 }))
      .then(() => rename(temporary, this.#path))
      .catch(() => {});
    return this.#written;
  }
}
