// The AWS and AliCloud engines, each with its strict mock.
import { setTimeout } from "node:timers/promises";
import { alicloudEngine } from "#engines/alicloud/alicloud-engine.ts";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { AccountsWorld } from "#test/accounts/accounts-world.ts";
import type { Things } from "#test/accounts/counterpart.ts";
import type { AccountsRow } from "#test/accounts/counterparts-of-engines.ts";
import { firstThings, ROOT_KEY, StrictCloud } from "./strict-cloud.ts";
import { IAM } from "./strict-iam.ts";
import { RAM } from "./strict-ram.ts";

export const CLOUDS = ["aws", "alicloud"] as const;
export type CloudName = (typeof CLOUDS)[number];

const ROOT = { access_key: ROOT_KEY, secret_key: "secret" };

/** The role `main` uses every kind of grant. */
export function strictRow(name: CloudName): AccountsRow & { readonly cloud: StrictCloud } {
  const cloud = new StrictCloud(name === "aws" ? IAM : RAM);
  const common = { cloud, egress: cloud.egress, things: firstThings(), creds: "creds/main" };
  if (name === "aws") {
    const role = {
      credential_type: "iam_user",
      policy_arns: ["arn:aws:iam::aws:policy/ReadOnlyAccess", "arn:aws:iam::aws:policy/AmazonS3FullAccess"],
      policy_document: "{}",
      iam_groups: "web",
      iam_tags: { team: "web" },
    };
    const setup = { "config/root": ROOT, "roles/main": role };
    return { ...common, engine: awsEngine, secret: "access_keys", setup };
  }
  const role = {
    remote_policies: ["name:AliyunOSSReadOnlyAccess,type:System"],
    inline_policies: JSON.stringify([{ Version: "1", Statement: [] }]),
  };
  const setup = { config: ROOT, "role/main": role };
  return { ...common, engine: alicloudEngine, secret: "alicloud", setup, isUnlisted: true };
}

const IDLE_STEP_MS = 20_000;
const BUSY_STEP_MS = 10;

export interface StrictWorld extends AsyncDisposable {
  readonly world: AccountsWorld;
  readonly cloud: StrictCloud;
  /** As `world.pass`, but slowly during a key rotation, whose signatures take real time. */
  pass(ms: number): Promise<void>;
}

/** The cloud's clock follows the core's. */
export async function strictWorld(name: CloudName): Promise<StrictWorld> {
  const { cloud, engine, ...row } = strictRow(name);
  let rotations = 0;
  const credentials = (engine.credentials ?? []).map((kind) => ({
    ...kind,
    async apply(...given: Parameters<typeof kind.apply>) {
      rotations++;
      try {
        return (await kind.apply(...given)) ?? undefined;
      } finally {
        rotations--;
      }
    },
  }));
  const world = await AccountsWorld.with({ ...row, engine: { ...engine, credentials } });
  const { clock } = world.core;
  cloud.nowMs = () => clock.wallMs();
  async function pass(ms: number): Promise<void> {
    const untilMs = clock.monotonicMs() + ms;
    while (clock.monotonicMs() < untilMs || rotations > 0) {
      clock.advanceMs(rotations > 0 ? BUSY_STEP_MS : IDLE_STEP_MS);
      if (rotations > 0) await setTimeout(1);
      if (rotations === 0) await world.pass(0);
    }
  }
  return { world, cloud, pass, [Symbol.asyncDispose]: () => world[Symbol.asyncDispose]() };
}

/** Reads or changes the cloud's state, as an operator would in its console. */
export function inCloud<T>({ server }: AccountsWorld, respond: (things: Things) => T): Promise<T> {
  return server.ask({ respond, reject: () => respond(new Map()) });
}
