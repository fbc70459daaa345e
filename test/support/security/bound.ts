// A constraint and a caller who violates it: a row of test/security/bounds.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

/** Whether a user could do it. */
type Attempt = (core: TestCore, record: string) => Promise<boolean | TestResponse>;

export interface Bound {
  readonly field: string;
  readonly bound: unknown;
  /** Its value where there is no bound. Default: it is left out. */
  readonly free?: unknown;
  /** What else the record says. */
  readonly beside?: object;
  /** Works only without the bound. */
  readonly outside: Attempt;
  /** Works with the bound too. */
  readonly inside: Attempt;
}

export interface Bounded {
  /** The type, as in `auth/userpass`. */
  readonly mount: string;
  /** Of a new record. */
  readonly record: (name: string) => string;
  readonly core: () => Promise<TestCore>;
  /** Before the record is written. */
  readonly first?: (core: TestCore, name: string) => Promise<unknown>;
  readonly beside?: object;
  /** A record stays as it was made. */
  readonly isFixed?: true;
  readonly bounds: readonly Bound[];
}

/** Each bound has two records in one core: one without it. */
export function testBounds({ mount, record, core, first, beside, isFixed, bounds }: Bounded): void {
  let made: Promise<TestCore> | undefined;
  for (const [at, one] of bounds.entries())
    test(`${mount} ${one.field} keeps out who is outside`, async () => {
      made ??= core();
      const here = await made;
      const write = async (name: string, value: unknown) => {
        await first?.(here, name);
        const body = { ...beside, ...one.beside, [one.field]: value };
        const { status, errors } = await here.post(record(name), body);
        assert.ok(status < 300, `${status} ${errors.join()}`);
      };
      const can = async (name: string, attempt: Attempt) => {
        const outcome = await attempt(here, name);
        return typeof outcome === "boolean" ? outcome : outcome.status < 300 || outcome.errors.join();
      };
      const [free, bound] = [`free${at}`, `bound${at}`];
      await write(free, one.free);
      assert.equal(await can(free, one.outside), true, "it works without the bound");
      await write(bound, one.bound);
      assert.notEqual(await can(bound, one.outside), true, "the bound does nothing");
      assert.equal(await can(bound, one.inside), true, "the bound keeps out everybody");
      if (isFixed) return;
      await write(free, one.bound);
      assert.notEqual(await can(free, one.outside), true, "the bound does nothing when it is set later");
    });
}
