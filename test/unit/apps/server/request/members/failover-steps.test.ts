import assert from "node:assert/strict";
import { test } from "node:test";
import { SiteSteps, type SiteStepsOptions } from "#apps/server/request/members/failover-steps.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { MemberView } from "#cluster/membership/cluster-view.ts";

test("a failover step on the coordinator's own node times out", async () => {
  const options = {
    thread: { pause: async () => {} },
    main: { call: () => new Promise(() => {}) },
    links: { self: 1 },
  };
  const steps = new SiteSteps(options as never as SiteStepsOptions);
  await assert.rejects(
    steps.ask({ incarnation: 1 } as MemberView, { kind: "pledge", pledge: "p" }),
    ForwardError,
  );
});
