// The manual's IAM and RAM permissions cover the calls that the code makes, and grant nothing else.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { AccountsWorld } from "#test/accounts/accounts-world.ts";
import type { Permission } from "#test/clouds/strict-cloud.ts";
import { type CloudName, type StrictWorld, strictWorld } from "#test/clouds/strict-worlds.ts";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");
const codeIn = (cell = "") => [...cell.matchAll(/`([^`]+)`/g)].map(([, code = ""]) => code);

/** The rows of a page's permissions table. An action without a service has that of the one before it. */
function grantsIn(page: string): Map<string, Permission[]> {
  const [, section = ""] = read(page).split(/^## Required \w+ permissions$/m);
  const rows = (section.split(/^## /m)[0] ?? "").split("\n").filter((line) => line.startsWith("| "));
  const grants = new Map<string, Permission[]>();
  for (const row of rows.slice(1)) {
    const [, feature = "", actions, resources] = row.split("|").map((cell) => cell.trim());
    let service = "";
    for (const name of codeIn(actions)) {
      service = /^\w+:/.exec(name)?.[0] ?? service;
      const action = name.includes(":") ? name : service + name;
      grants.getOrInsert(feature, []).push(...codeIn(resources).map((resource) => ({ action, resource })));
    }
  }
  return grants;
}

/** Capitals stand for what the reader fills in. */
function allows(grant: Permission, { action, resource }: Permission): boolean {
  const pattern = grant.resource.replaceAll("*", ".*").replace(/[A-Z]{2,}/g, "[^:/]+");
  return grant.action === action && new RegExp(`^${pattern}$`).test(resource);
}

const post = (world: AccountsWorld, path: string, body = {}) =>
  world.must(world.core.post(`m/${path}`, body));

async function issueAndRevoke({ world }: StrictWorld): Promise<void> {
  const { body } = await world.must(world.core.get("m/creds/main"));
  await world.compared();
  await world.must(world.core.post("sys/leases/revoke", { lease_id: body.lease_id, sync: true }));
}

async function rotateKeys({ world, pass }: StrictWorld): Promise<void> {
  await post(world, "config/rotate-root");
  await post(world, "static-roles/robot", { username: "robot", rotation_period: "1h" });
  await pass(110 * 60_000);
  await world.must(world.core.delete("m/static-roles/robot"));
}

const session =
  (path: string, role: object) =>
  async ({ world }: StrictWorld) => {
    await post(world, `${path}/session`, role);
    await world.must(world.core.get("m/creds/session"));
  };

/** By the first column of the page's table. */
const FEATURES: Record<CloudName, Record<string, (started: StrictWorld) => Promise<void>>> = {
  aws: {
    "`iam_user`": issueAndRevoke,
    "`assumed_role`": session("roles", {
      credential_type: "assumed_role",
      role_arns: "arn:aws:iam::123456789012:role/deploy",
      session_tags: { team: "web" },
      iam_groups: "web",
    }),
    "`federation_token`": session("roles", { credential_type: "federation_token", iam_groups: "web" }),
    "Static roles, `rotate-root`": rotateKeys,
  },
  alicloud: {
    Users: issueAndRevoke,
    Sessions: session("role", { role_arn: "acs:ram::1234567890:role/deploy" }),
    "Static roles, `rotate-root`": rotateKeys,
  },
};

for (const name of ["aws", "alicloud"] as const) {
  const grants = grantsIn(`docs/secrets/${name}.md`);
  test(`${name}: every feature of the table is exercised`, () => {
    assert.deepEqual([...grants.keys()], Object.keys(FEATURES[name]));
  });
  for (const [feature, use] of Object.entries(FEATURES[name]))
    test(`${name}: ${feature} needs exactly the listed permissions`, async () => {
      await using started = await strictWorld(name);
      await use(started);
      const [granted, { used }] = [grants.get(feature) ?? [], started.cloud];
      assert.deepEqual(
        used.filter((call) => !granted.some((grant) => allows(grant, call))),
        [],
        "denied",
      );
      assert.deepEqual(
        granted.filter((grant) => !used.some((call) => allows(grant, call))),
        [],
        "never used",
      );
    });
}

const ACTION =
  /"((?:Add|Assume|Attach|Create|Delete|Describe|Detach|Get|List|Put|Remove|Update)[A-Z]\w+|(?:En|De)crypt)"/g;
/** These need no permission. */
const FREE = ["GetCallerIdentity", "GetSessionToken"];
/** Members of responses. */
const NO_ACTIONS = ["CreateDate"];
const KEY_CALLS = "src/integrations/clouds/access-keys/user-keys.ts";
const AWS_KEY_CALLS = [KEY_CALLS, "src/integrations/clouds/aws-user-keys.ts"];

const SOURCES: [page: string, sources: string[]][] = [
  ["docs/secrets/aws.md", ["src/engines/aws/**/*.ts", ...AWS_KEY_CALLS]],
  ["docs/secrets/alicloud.md", ["src/engines/alicloud/**/*.ts", KEY_CALLS]],
  [
    "docs/auth/aws.md",
    ["src/auth/aws/**/*.ts", "src/integrations/clouds/aws/mount-account.ts", ...AWS_KEY_CALLS],
  ],
];

function actionsIn(sources: string[]): string[] {
  const found = globSync(sources, { cwd: ROOT }).flatMap((file) => [...read(file).matchAll(ACTION)]);
  const names = new Set(found.map(([, name = ""]) => name));
  return [...names].filter((name) => !FREE.includes(name) && !NO_ACTIONS.includes(name)).sort();
}

// This also finds calls that the features above do not reach.
for (const [page, sources] of SOURCES)
  test(`${page} lists every action in the source`, () => {
    const listed = [...grantsIn(page).values()].flat().map(({ action }) => action.replace(/^\w+:/, ""));
    // Tags in a request need a permission that is no call.
    assert.deepEqual(
      [...new Set(listed)].filter((name) => !name.startsWith("Tag")).sort(),
      actionsIn(sources),
    );
  });

for (const seal of ["awskms", "alicloudkms"])
  test(`the manual lists every action of the ${seal} seal`, () => {
    const row = new RegExp(`^\\| \`${seal}\` \\|.*\\|(.*kms:.*)\\|$`, "m").exec(
      read("docs/operate/auto-unseal.md"),
    );
    const actions = actionsIn([`src/seals/${seal}/*.ts`]).map((name) => `kms:${name}`);
    assert.deepEqual(codeIn(row?.[1]).sort(), actions);
  });
