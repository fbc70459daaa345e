// The application of deploy/helm/eks/orders.yaml as the judge. Every second it parses its secrets and uses its
// access key, while a writer keeps changing one secret.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { type Check, Judge, MAX_OUTAGE_MS, Violation } from "#test/applications/judge.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

export const USER = "orders";
/** The old key then works for 22 seconds after a rotation, in which the agent must get the new one. */
export const ROTATION_SECONDS = 90;
export const WRITE_TIMEOUT_MS = 5000;

export interface AccessKey {
  readonly id: string;
  readonly secret: string;
}

export interface Application {
  read(file: "secrets.yaml" | "credentials"): Promise<string>;
  /** Whether the cloud accepts a request that is signed with the key. */
  accepts(key: AccessKey): Promise<boolean>;
  /** May write the application's secrets. */
  readonly writer: HttpClient;
  say(line: string): void;
}

function keyIn(credentials: string): AccessKey {
  const [, id, secret] = /^\[default\]\n\w+ = (\S+)\n\w+ = (\S+)\n$/.exec(credentials) ?? [];
  if (!id || !secret) throw new Violation(`the file is malformed: ${credentials}`);
  return { id, secret };
}

export class WatchedApplication implements Disposable {
  readonly #application: Application;
  readonly #stop = new AbortController();
  readonly #problem = Promise.withResolvers<never>();
  readonly #summaries: Promise<string[]>;
  /** What the file must contain besides the counter. */
  readonly #expected: Record<string, object> = { db: { password: "s3cret" } };
  /** The counter's values. Each is written until it is acknowledged. */
  readonly #acknowledged: { readonly version: number; readonly atMs: number }[] = [];
  #seenCount = 0;

  constructor(application: Application) {
    this.#application = application;
    this.#problem.promise.catch(() => {});
    const judge = new Judge((line) => this.#problem.reject(new Error(line)));
    const checks: Check[] = [
      { name: "writes", run: () => this.#write(), minDistinct: 20 },
      { name: "secrets file", run: () => this.#checkSecrets(), minDistinct: 20 },
      { name: "access key", run: async () => (await this.#workingKey()).id, minDistinct: 3 },
    ];
    this.#summaries = Promise.all(checks.map((check) => judge.watch(check, this.#stop.signal)));
  }

  /** Runs the incident, after which a new secret must arrive. @throws at the judge's first complaint */
  async survives(incident: string, run: () => Promise<unknown>): Promise<void> {
    this.#application.say(incident);
    await Promise.race([this.#problem.promise, run().then(() => this.receivesSecret())]);
  }

  async receivesSecret(): Promise<void> {
    const name = `added-${Object.keys(this.#expected).length}`;
    const data = { text: `"${name}": {a, b}\n` };
    const write = async () => (await this.#put(name, { data })).expect(200);
    await until(`a write of ${name}`, write, MAX_OUTAGE_MS, 1000);
    const hasArrived = async () => isDeepStrictEqual((await this.#secrets())[name], data);
    await until(`${name} in the file`, hasArrived, MAX_OUTAGE_MS);
    this.#expected[name] = data;
  }

  /** Waits until the file has another key, and the cloud rejects the present one. */
  async outlivesKey(): Promise<void> {
    const key = await this.#workingKey();
    const isRejected = async () => !(await this.#application.accepts(key));
    await until(`the end of the key ${key.id}`, isRejected, 2 * ROTATION_SECONDS * 1000, 1000);
    assert.notEqual((await this.#workingKey()).id, key.id);
  }

  /** Checks another copy of the application, once. */
  async requireSame(read: Application["read"]): Promise<void> {
    const { counter: _, ...secrets } = parse(await read("secrets.yaml"));
    assert.deepEqual(secrets, this.#expected);
    assert.ok(await this.#application.accepts(keyIn(await read("credentials"))), "its key is rejected");
  }

  async finish(): Promise<void> {
    this.#stop.abort();
    for (const line of await Promise.race([this.#problem.promise, this.#summaries]))
      this.#application.say(line);
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  #put(name: string, body: object) {
    return this.#application.writer.put(`/v1/shop/data/orders/${name}`, body);
  }

  /** The server numbers the versions, so a lost write shows as a number that it gives twice. */
  async #write(): Promise<string> {
    const count = this.#acknowledged.length + 1;
    const { version } = (await this.#put("counter", { data: { count } })).expect(200).data;
    if (version <= (this.#acknowledged.at(-1)?.version ?? 0))
      throw new Violation(`version ${version} was acknowledged, and then lost`);
    this.#acknowledged.push({ version, atMs: performance.now() });
    return String(count);
  }

  async #secrets(): Promise<Record<string, { count?: number }>> {
    const content = await this.#application.read("secrets.yaml");
    try {
      return parse(content);
    } catch (error) {
      throw new Violation(`${error}: ${content}`);
    }
  }

  async #checkSecrets(): Promise<string> {
    const expected = Object.entries(this.#expected);
    const secrets = await this.#secrets();
    for (const [name, data] of expected)
      if (!isDeepStrictEqual(secrets[name], data)) throw new Violation(`${name} is missing or wrong`);
    const { count = 0 } = secrets.counter ?? {};
    if (count < this.#seenCount) throw new Violation(`the counter went from ${this.#seenCount} to ${count}`);
    this.#seenCount = count;
    if (performance.now() - (this.#acknowledged[count]?.atMs ?? Infinity) > MAX_OUTAGE_MS)
      throw new Violation(`the counter is still ${count}, ${MAX_OUTAGE_MS / 1000} s after the next write`);
    return String(count);
  }

  async #workingKey(): Promise<AccessKey> {
    const key = keyIn(await this.#application.read("credentials"));
    if (!(await this.#application.accepts(key))) throw new Violation(`the cloud rejects the key ${key.id}`);
    return key;
  }
}
