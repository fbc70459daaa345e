// A Vault in a few lines for programs that log in and read: one kv version 2 engine `kv`, accounts of
// a database, and tokens that can be taken back.
import type { ServerResponse } from "node:http";
import type { FakeRequest, FakeResponse } from "./fake-vault.ts";

export class FakeSecrets {
  /** `undefined`: deleted, which leaves its name. */
  readonly secrets = new Map<string, Record<string, string> | undefined>();
  isAway = false;
  /** Whether it tells of changes (`change`). */
  hasEvents = false;
  readonly #events: object[] = [];
  #listener: ServerResponse | undefined;
  token = "";
  logins = 0;
  rejectsLogins = false;
  /** Made at `db/creds/app`, each with a lease. */
  accounts = 0;
  leaseSeconds = 3600;
  renewals = 0;

  /** Writes a secret, and notifies subscribers. */
  change(path: string, data: Record<string, string> | undefined): void {
    const isNew = !this.secrets.has(path);
    this.secrets.set(path, data);
    const metadata = { data_path: `kv/data/${path}`, current_version: isNew ? "1" : "2" };
    this.#events.push({
      data: { event_type: "kv-v2/data-write", event: { metadata }, plugin_info: { mount_path: "kv/" } },
    });
    this.#listener?.end(JSON.stringify(this.#eventsFrom(this.#events.length - 1)));
    this.#listener = undefined;
  }

  #eventsFrom(cursor: number): object {
    return { data: { cursor: String(this.#events.length), events: this.#events.slice(cursor) } };
  }

  get isListenedTo(): boolean {
    return this.#listener !== undefined;
  }

  readonly handle = (
    { url, headers }: FakeRequest,
    response: ServerResponse,
  ): FakeResponse | "hang up" | undefined => {
    if (this.isAway) return "hang up";
    if (url.endsWith("/login/app")) {
      if (this.rejectsLogins) return { status: 400, json: { errors: ["invalid credentials"] } };
      this.token = `token-${++this.logins}`;
      return { json: { auth: { client_token: this.token, lease_duration: 3600, renewable: true } } };
    }
    if (headers["x-vault-token"] !== this.token)
      return { status: 403, json: { errors: ["permission denied"] } };
    if (url.startsWith("/v1/auth/token/lookup-self"))
      return { json: { data: { ttl: 3600, renewable: true } } };
    if (url.startsWith("/v1/sys/internal/ui/mounts/kv")) {
      return { json: { data: { path: "kv/", type: "kv", options: { version: "2" } } } };
    }
    if (this.hasEvents && url.startsWith("/v1/sys/events/subscribe/kv")) {
      const query = new URL(url, "http://vault").searchParams;
      const cursor = query.get("wait") === "0" ? this.#events.length : Number(query.get("cursor"));
      if (query.get("wait") === "0" || cursor < this.#events.length)
        return { json: this.#eventsFrom(cursor) };
      this.#listener = response;
      return undefined;
    }
    if (url === "/v1/db/creds/app") {
      const account = ++this.accounts;
      const lease = {
        lease_id: `db/creds/app/${account}`,
        lease_duration: this.leaseSeconds,
        renewable: true,
      };
      return { json: { ...lease, data: { username: `account-${account}` } } };
    }
    if (url === "/v1/sys/leases/renew") {
      this.renewals++;
      return { json: { lease_duration: this.leaseSeconds, renewable: true } };
    }
    if (url.startsWith("/v1/kv/metadata/") && url.endsWith("?list=true")) {
      const folder = url.slice("/v1/kv/metadata/".length, -"?list=true".length);
      const below = [...this.secrets.keys()].filter((path) => path.startsWith(`${folder}/`));
      return { json: { data: { keys: below.map((path) => path.slice(folder.length + 1)) } } };
    }
    // PushSecrets may change what has this mark.
    if (url.startsWith("/v1/kv/metadata/"))
      return { json: { data: { custom_metadata: { "managed-by": "external-secrets" } } } };
    const data = this.secrets.get(url.replace("/v1/kv/data/", ""));
    return data
      ? { json: { data: { data, metadata: {} }, mount_type: "kv" } }
      : { status: 404, json: { errors: [] } };
  };
}
