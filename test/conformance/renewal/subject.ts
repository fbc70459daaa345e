// What the renewal contract needs to know about one row of the manual's table.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

/** A client that can log in, and the changes that the table's columns name. */
export interface Subject {
  readonly mount: Mount;
  /** Shown at login and renewal. */
  readonly certificates?: readonly Uint8Array[];
  readonly login: readonly [path: string, body: object];
  readonly deleted?: () => unknown;
  readonly unbound?: () => unknown;
  readonly policies?: () => unknown;
  readonly removed?: () => unknown;
}

export type Subjects = Readonly<Record<string, (t: TestContext) => Promise<Subject>>>;

/** An auth method at `auth/a/`, whose provider can be cut off. */
export class Mount {
  readonly core: TestCore;
  readonly network: { isDown: boolean };

  private constructor(core: TestCore, network: { isDown: boolean }) {
    this.core = core;
    this.network = network;
  }

  static async of(engine: AnyEngine, egress: Partial<Egress> = {}): Promise<Mount> {
    const network = { isDown: false };
    const whole = { ...connectOnlyTo([]), ...egress };
    const unlessDown =
      <A extends unknown[], T>(call: (...given: A) => Promise<T>) =>
      (...given: A): Promise<T> =>
        network.isDown ? Promise.reject(new EgressError("unreachable", "it is down")) : call(...given);
    const core = await aCore({
      engines: [engine],
      mounts: [{ path: "auth/a/", type: engine.type }],
      policies: { default: { "auth/token/*": ["read", "update"] } },
      egress: () => ({
        ...whole,
        request: unlessDown(whole.request),
        exchange: unlessDown(whole.exchange),
        exchangeDatagrams: unlessDown(whole.exchangeDatagrams),
        withDirectory: (server, work) => unlessDown(() => whole.withDirectory(server, work))(),
      }),
    });
    // The providers sign their tokens with the real time.
    core.clock.advanceMs(Math.max(0, Date.now() - core.clock.wallMs()));
    return new Mount(core, network);
  }

  async write(path: string, body: object): Promise<void> {
    succeeded(await this.core.post(`auth/a/${path}`, { ...body }));
  }

  /** Creates a role or user. @param unbound constraints that exclude the client */
  async role(path: string, role: object, unbound?: object): Promise<Omit<Subject, "login">> {
    await this.write(path, role);
    return {
      mount: this,
      deleted: async () => succeeded(await this.core.delete(`auth/a/${path}`)),
      policies: () => this.write(path, { ...role, token_policies: "other" }),
      ...(unbound && { unbound: () => this.write(path, { ...role, ...unbound }) }),
    };
  }
}

export function succeeded(response: TestResponse): TestResponse {
  assert.ok(response.status < 300, `${response.status}: ${response.errors.join()}`);
  return response;
}
