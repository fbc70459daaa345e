// The actions of clients in a run, and their knowledge afterwards.
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { LOAN } from "./loans.ts";
import type { Action, ActionKind } from "./plan.ts";
import type { World } from "./world.ts";

const TIMEOUT_MS = 60_000;
/** Longer than six tries take. */
const VERY_LONG_MS = 900_000;
/** Such a lease, and its account, outlive the run. */
const SHORT_RENEWAL_SECONDS = 1500;
const MAX_RENEWAL_SECONDS = 5000;
export const ROBOTS = ["robot0", "robot1"] as const;
/** An account that was there before, and belongs to another user. */
export const STRANGER = "stranger";

export interface Broken {
  invariant: string;
  message: string;
}

export class Clients {
  readonly #world: World;
  readonly #leases: string[] = [];
  readonly #tokens: string[] = [];
  #asked = 0;
  #waiting = 0;
  broken: Broken | undefined;
  hasUnmounted = false;
  /** When each leased password was checked in. */
  readonly returnedAtMs = new Map<string, number>();

  constructor(world: World) {
    this.#world = world;
  }

  get areWaiting(): boolean {
    return this.#waiting > 0;
  }

  /** Makes the accounts and roles that exist before the run. */
  async prepare(): Promise<void> {
    const { server } = this.#world;
    for (const name of [...ROBOTS, LOAN, STRANGER])
      server.accounts.set(name, { password: "first", untilWallMs: 0 });
    await this.#post("app/roles/shared", { account: "v-shared" });
    await this.#post("app/roles/taken", { account: STRANGER });
    for (const brief of ["q2", "q4", "q6"]) await this.#post(`app/roles/${brief}`, { ttl: 40 });
  }

  begin(action: Action): void {
    this.#waiting++;
    this.#do(action)
      .catch((error: unknown) => this.#breaks("the simulation itself", String((error as Error).stack)))
      .finally(() => this.#waiting--);
  }

  async #do({ kind, choice }: Action): Promise<void> {
    const does: Record<ActionKind, () => Promise<unknown>> = {
      get: () => this.#get(),
      "get shared": () => this.#get("shared"),
      "get shared twice": () => this.#getSharedTwice(),
      "get taken": () => this.#get("taken"),
      "get with token": () => this.#getWithToken(),
      "get with a token that ends": () => this.#getWithToken(choice % 2000),
      renew: () => this.#renew(choice),
      "renew twice": () => this.#renewTwice(choice),
      revoke: () =>
        this.#post("sys/leases/revoke", { lease_id: this.#one(this.#leases, choice), sync: false }),
      "revoke token": () => this.#post("auth/token/revoke", { token: this.#one(this.#tokens, choice) }),
      "revoke all": () => this.#post("sys/leases/revoke-prefix/app/creds", { sync: choice % 2 === 0 }),
      "get while all is revoked": () => this.#getWhileRevoked(choice),
      rotate: () => this.#rotate(choice),
      "rotate twice": () => Promise.all([this.#rotate(choice), this.#rotate(choice)]),
      "rotate again and again": () => this.#rotateOften(choice),
      "rotate after a silence": () => this.#rotateAfterSilence(choice),
      borrow: () => this.#borrow(choice),
      unmount: () => this.#unmount(),
      "server away": () =>
        this.#disturb("isAway", choice % 8 === 0 ? VERY_LONG_MS : 1000 + (choice % 100_000)),
      "server refuses": () => this.#disturb("isRejecting", 1000 + (choice % 30_000)),
      restore: () => this.#restore(choice),
      copy: () => this.#world.copy(),
    };
    await does[kind]();
  }

  async #get(role?: string, token?: string): Promise<void> {
    const marker = role ?? `q${++this.#asked}`;
    const { server } = this.#world;
    const sentBefore = server.creations.get(marker) ?? 0;
    const response = await this.#send("GET", `app/creds/${marker}`, {}, token);
    const sent = (server.creations.get(marker) ?? 0) - sentBefore;
    if (response?.status === 503 && sent > 0 && !role) {
      const said = response.errors.join();
      this.#breaks("no error means that nothing was done, once something was", `${marker}: ${said}`);
    }
    if (response?.status !== 200) return;
    this.#leases.push(response.body.lease_id);
  }

  async #getWithToken(endsAfterMs?: number): Promise<void> {
    const made = await this.#post("auth/token/create", { policies: ["default"], ttl: "1h" });
    const token = made?.auth?.client_token;
    if (!token) return;
    this.#tokens.push(token);
    const got = this.#get(undefined, token);
    if (endsAfterMs !== undefined) {
      await this.#world.core.clock.pause(endsAfterMs);
      await this.#post("auth/token/revoke", { token });
    }
    await got;
  }

  async #getWhileRevoked(choice: number): Promise<void> {
    const got = this.#get();
    await this.#world.core.clock.pause(choice % 200);
    await this.#post("sys/leases/revoke-prefix/app/creds", { sync: choice % 2 === 0 });
    await got;
  }

  #renew(choice: number, wanted = choice): Promise<TestResponse | undefined> {
    const lease_id = this.#one(this.#leases, choice);
    return this.#post("sys/leases/renew", { lease_id, increment: 100 + (wanted % MAX_RENEWAL_SECONDS) });
  }

  /** After a short renewal both prolong the account, and the server may hear the longer one first. */
  async #renewTwice(choice: number): Promise<void> {
    await this.#renew(choice, SHORT_RENEWAL_SECONDS);
    const longer = SHORT_RENEWAL_SECONDS + (choice % SHORT_RENEWAL_SECONDS);
    const lease = this.#one(this.#leases, choice);
    const wanted = [longer, longer + SHORT_RENEWAL_SECONDS];
    const responses = await Promise.all(wanted.map((seconds) => this.#renew(choice, seconds)));
    if (responses.every((response) => response?.status === 200)) this.#requireEnd(lease);
  }

  /** Where every statement was answered, the account lives as long as its lease at once. */
  #requireEnd(id: string): void {
    const { leases, server, restores, losses } = this.#world;
    const lease = leases.find(([known]) => known === id)?.[1];
    const { account = "" } = lease?.server ?? {};
    const known = server.accounts.get(account);
    if (!lease || !known || server.doubtful.has(account) || restores.length + losses > 0) return;
    if (known.untilWallMs >= lease.expiresAtMs) return;
    this.#breaks("no account ends before its lease", `${id}, after two renewals`);
  }

  /** The server does not answer the second request for the name, and its account is looked for later. */
  async #getSharedTwice(): Promise<void> {
    await this.#get("shared");
    await this.#duringSilence(() => this.#get("shared"));
  }

  async #duringSilence(send: () => Promise<unknown>): Promise<void> {
    const { server, core } = this.#world;
    server.isLosing = true;
    const sent = send();
    await core.clock.pause(20);
    server.isLosing = false;
    await sent;
  }

  /** A statement of an earlier change may come in the middle of a later one. */
  async #rotateOften(choice: number): Promise<void> {
    for (let times = 2 + (choice % 5); times > 0; times--) {
      await this.#rotate(choice);
      await this.#world.core.clock.pause(choice % 9000);
    }
  }

  /** The first change is sent a second time, and another begins as soon as it may. */
  async #rotateAfterSilence(choice: number): Promise<void> {
    await this.#duringSilence(() => this.#rotate(choice));
    for (let tries = 0, changes = 0; tries < 100 && changes < 2; tries++) {
      const response = await this.#rotate(choice);
      if (response?.status === 204) changes++;
      await this.#world.core.clock.pause(1000);
    }
  }

  #rotate(choice: number): Promise<TestResponse | undefined> {
    return this.#post(`app/static/${this.#one(ROBOTS, choice)}`);
  }

  async #borrow(choice: number): Promise<void> {
    const checkOut = await this.#post(`app/${LOAN}/check-out`);
    if (checkOut?.status !== 200) return;
    const { password } = checkOut.data;
    await this.#world.core.clock.pause(choice % 60_000);
    const checkIn = await this.#post(`app/${LOAN}/check-in`, { password });
    if (checkIn?.status === 204) this.returnedAtMs.set(password, this.#world.nowMs);
  }

  async #unmount(): Promise<void> {
    this.hasUnmounted = true;
    await this.#send("DELETE", "sys/mounts/app");
    await this.#post("sys/mounts/app", { type: "accounts" });
  }

  async #disturb(what: "isAway" | "isRejecting", forMs: number): Promise<void> {
    const { server, core } = this.#world;
    server[what] = true;
    await core.clock.pause(forMs);
    server[what] = false;
  }

  /** Of one half, the snapshot knows a password that was changed again before the restore. */
  async #restore(choice: number): Promise<void> {
    const isOutdated = (choice >>> 4) % 2 === 0;
    if (isOutdated) await this.#rotate(choice);
    this.#world.takeSnapshot();
    await this.#world.core.clock.pause(choice % 40_000);
    if (isOutdated) await this.#rotate(choice);
    await this.#world.restore();
  }

  #post(path: string, body: Record<string, unknown> = {}): Promise<TestResponse | undefined> {
    return this.#send("POST", path, body);
  }

  #send(
    method: "GET" | "POST" | "DELETE",
    path: string,
    body: Record<string, unknown> = {},
    token?: string,
  ): Promise<TestResponse | undefined> {
    return this.#world.request({ method, path, body, token }, TIMEOUT_MS);
  }

  #one<T>(of: readonly T[], choice: number): T | string {
    return of[choice % Math.max(1, of.length)] ?? "none";
  }

  #breaks(invariant: string, message: string): void {
    this.broken ??= { invariant, message };
  }
}
