import assert from "node:assert/strict";
import { test } from "node:test";
import { SiteSteps, type SiteStepsOptions } from "#apps/server/request/forwarding/failover-steps.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";

test("a failover step on the coordinator's own node times out", async () => {
  const options = {
    thread: { pause: async () => {} },
    main: { call: () => new Promise(() => {}) },
    forwarding: { self: 1 },
  };
  const steps = new SiteSteps(options as never as SiteStepsOptions);
  await assert.rejects(
    steps.ask({ incarnation: 1 } as MemberView, { kind: "pledge", pledge: "p" }),
    ForwardError,
  );
});

test("a step that fails on another node is not a rejection, which would leave the site halted", async () => {
  const forward = async () => ({ status: 500, body: utf8('{"errors":["internal error"]}') });
  const options = { thread: { clock: { monotonicMs: () => 0 } }, forwarding: { self: 1, forward } };
  const steps = new SiteSteps(options as never as SiteStepsOptions);
  await assert.rejects(
    steps.ask({ incarnation: 2 } as MemberView, { kind: "pledge", pledge: "p" }),
    (error) => !(error instanceof VaultError),
  );
});
