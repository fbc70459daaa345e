// A core with a configured Google Cloud secrets engine, and the fake IAM service behind it.
import assert from "node:assert/strict";
import { after } from "node:test";
import { setTimeout } from "node:timers/promises";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore, type CoreOptions } from "../core-harness/a-core.ts";
import { whileTimePasses } from "../core-harness/as-time-passes.ts";
import { standIn } from "../core-harness/stand-in.ts";
import type { TestCore } from "../core-harness/test-core.ts";
import { COFFER, FakeIam, ORIGINS } from "./fake-iam.ts";

export const iam = await FakeIam.start();
after(() => iam[Symbol.asyncDispose]());

export const TOPIC = "//pubsub.googleapis.com/projects/web/topics/news";
export const PLACE = "pubsub.googleapis.com/v1/projects/web/topics/news";
export const PUBLISHER = `resource "${TOPIC}" { roles = ["roles/pubsub.publisher"] }`;
export const SCOPE = "https://www.googleapis.com/auth/cloud-platform";

export async function configured(options: CoreOptions = {}): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, gcpEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "gcp/", type: "gcp" },
    ],
    egress: () => standIn(ORIGINS, iam.address),
    ...options,
  });
  const { tokens, effectServices } = core.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  // A turn is a millisecond of the core's clock, and the fake needs real ones.
  core.node.turns.onTurn(() => setTimeout(1));
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const { status, errors } = await core.post("gcp/config", { credentials: iam.newKey(COFFER).file });
  assert.equal(status, 204, errors.join());
  return core;
}

export const slowly = (core: TestCore, path: string, sent: object) =>
  whileTimePasses(core, () => core.post(path, { ...sent }));
