// A core with the aws engine at `aws/`, which reaches one moto and nothing else, and the paths of leases.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { Keys, Moto } from "./moto.ts";

/** @param own keys of the server itself, in place of those in config/root */
export async function awsCore(moto: Moto, { id, secret }: Keys = moto.admin, own?: Keys): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, awsEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "aws/", type: "aws" },
    ],
    egress: () => connectOnlyTo([moto.origin]),
    identityToken: async ({ audience, ttlSeconds }) => ({ token: `a token for ${audience}`, ttlSeconds }),
    ...(own && { ownIdentity: { awsKeys: async () => ({ value: ownKeys(own), endsAtMs: undefined }) } }),
  });
  const { tokens, effectServices } = core.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  // A turn is a millisecond of the core's clock, and moto needs real ones.
  core.node.turns.onTurn(() => setTimeout(1));
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const endpoints = { iam_endpoint: moto.origin, sts_endpoint: moto.origin };
  const made = await core.post("aws/config/root", {
    ...(!own && { access_key: id, secret_key: secret }),
    ...endpoints,
  });
  assert.equal(made.status, 204, made.errors.join());
  return core;
}

const ownKeys = ({ id, secret, token }: Keys) => ({
  accessKeyId: id,
  secretAccessKey: secret,
  sessionToken: token,
});
