// What Vault and Coffer are asked to do with the mocks of Azure and Google Cloud, and the outcomes.
import { AZURE_CONFIG, EXISTING, readerOf } from "../models/azure-model.ts";
import { ROBOT, rolesetOf } from "../models/google-model.ts";
import type { MockClouds } from "./mock-clouds.ts";

export interface Reply {
  readonly isOk: boolean;
  // biome-ignore lint/suspicious/noExplicitAny: scenarios take the members that they need
  readonly json: any;
}

export interface Stage {
  readonly mocks: MockClouds;
  ask(method: string, path: string, body?: object, token?: string): Promise<Reply>;
  /** As `ask`. @throws Error unless it succeeds */
  must(method: string, path: string, body?: object): Promise<Reply["json"]>;
  /** Whether another server with this block initializes and unseals. */
  unsealsWith(seal: string): Promise<boolean>;
}

export interface Scenario {
  readonly name: string;
  run(stage: Stage): Promise<object>;
  readonly outcome: object;
  /** Where Vault 2.0.1 differs, and why Coffer does not follow it. */
  readonly vault?: { readonly outcome: object; readonly reason: string };
}

export async function setUp({ mocks, must }: Stage): Promise<void> {
  for (const type of ["azure", "gcp"]) await must("POST", `sys/mounts/${type}`, { type });
  await must("POST", "sys/auth/gcp", { type: "gcp" });
  await must("POST", "azure/config", AZURE_CONFIG);
  await must("POST", "azure/roles/main", readerOf("web"));
  await must("POST", "azure/roles/app", { application_object_id: EXISTING });
  for (const mount of ["gcp", "auth/gcp"])
    await must("POST", `${mount}/config`, { credentials: mocks.keyFile });
  await must("POST", "auth/gcp/role/web", { type: "gce", bound_projects: "web", token_period: "1h" });
}

const revoke = async ({ ask }: Stage, { lease_id }: { lease_id: string }) =>
  (await ask("PUT", "sys/leases/revoke", { lease_id, sync: true })).isOk;

async function logIn({ ask, mocks }: Stage, lateSeconds = 0): Promise<Reply> {
  return ask("POST", "auth/gcp/login", { role: "web", jwt: await mocks.identityToken("web", lateSeconds) });
}

async function revokePrincipal(stage: Stage, meanwhile = () => {}): Promise<object> {
  const { azure } = stage.mocks;
  azure.assignments.clear();
  const lease = await stage.must("GET", "azure/creds/main");
  const worked = azure.logsIn(lease.data);
  meanwhile();
  const isRevoked = await revoke(stage, lease);
  return { worked, isRevoked, works: azure.logsIn(lease.data), assignments: azure.assignments.size };
}

export const SCENARIOS: readonly Scenario[] = [
  {
    name: "a service principal is revoked",
    run: revokePrincipal,
    outcome: { worked: true, isRevoked: true, works: false, assignments: 0 },
  },
  {
    name: "a renamed service principal is revoked",
    run: (stage) =>
      revokePrincipal(stage, () => {
        for (const application of stage.mocks.azure.applications.values())
          application.displayName = "renamed";
      }),
    outcome: { worked: true, isRevoked: true, works: false, assignments: 0 },
  },
  {
    name: "a service principal is revoked under a delete lock",
    run: (stage) =>
      revokePrincipal(stage, () => {
        stage.mocks.azure.lockedGroup = "web";
      }),
    outcome: { worked: true, isRevoked: false, works: false, assignments: 1 },
    vault: {
      outcome: { isRevoked: true },
      reason: "Vault forgets the role assignment. Coffer keeps the lease, to remove the assignment later",
    },
  },
  {
    name: "ten clients request a password of one application at once",
    async run({ ask, mocks: { azure } }) {
      azure.writeMs = 300;
      const replies = await Promise.all(Array.from({ length: 10 }, () => ask("GET", "azure/creds/app")));
      return { served: replies.filter(({ isOk, json }) => isOk && azure.logsIn(json.data)).length };
    },
    outcome: { served: 10 },
  },
  {
    name: "a key is revoked",
    async run(stage) {
      const { must, mocks } = stage;
      const account = { service_account_email: ROBOT, secret_type: "service_account_key" };
      await must("POST", "gcp/static-account/robot", account);
      const lease = await must("GET", "gcp/static-account/robot/key");
      const worked = mocks.google.logsIn(lease.data);
      return { worked, isRevoked: await revoke(stage, lease), works: mocks.google.logsIn(lease.data) };
    },
    outcome: { worked: true, isRevoked: true, works: false },
  },
  {
    name: "a roleset is deleted",
    async run({ ask, must, mocks: { google } }) {
      await must("POST", "gcp/roleset/plain", rolesetOf("plain"));
      const { data } = await must("GET", "gcp/roleset/plain/key");
      const { isOk } = await ask("DELETE", "gcp/roleset/plain");
      return { isOk, works: google.logsIn(data), members: google.membersOf("plain").length };
    },
    outcome: { isOk: true, works: false, members: 0 },
  },
  {
    name: "a roleset is deleted while its policy cannot be changed",
    async run({ ask, must, mocks: { google } }) {
      await must("POST", "gcp/roleset/fixed", rolesetOf("fixed"));
      const { data } = await must("GET", "gcp/roleset/fixed/key");
      google.denies = ({ path }) => path.endsWith("fixed:setIamPolicy");
      return { isOk: (await ask("DELETE", "gcp/roleset/fixed")).isOk, works: google.logsIn(data) };
    },
    outcome: { isOk: true, works: false },
  },
  {
    name: "an instance is stopped",
    async run(stage) {
      const { isOk: loggedIn, json } = await logIn(stage);
      stage.mocks.instance = { id: "42", status: "TERMINATED" };
      const { isOk: renews } = await stage.ask("POST", "auth/token/renew-self", {}, json.auth.client_token);
      return { loggedIn, logsIn: (await logIn(stage)).isOk, renews };
    },
    outcome: { loggedIn: true, logsIn: false, renews: false },
  },
  {
    name: "an instance's token has a later creation time",
    async run(stage) {
      stage.mocks.instance = { id: "42", status: "RUNNING" };
      return { logsIn: (await logIn(stage, 1)).isOk };
    },
    outcome: { logsIn: true },
  },
  {
    name: "an instance is replaced by one with the same name",
    async run(stage) {
      stage.mocks.instance = { id: "43", status: "RUNNING", creationTimestamp: new Date().toISOString() };
      return { logsIn: (await logIn(stage)).isOk };
    },
    outcome: { logsIn: false },
  },
  {
    name: "the identity services need two seconds for a token",
    async run({ ask, must, mocks, unsealsWith }) {
      mocks.tokenMs = 2000;
      await must("POST", "sys/mounts/own", { type: "gcp" });
      await must("POST", "own/config", { ttl: "1h" });
      const account = { service_account_email: ROBOT, secret_type: "service_account_key" };
      const [unseals, { isOk: callsGoogle }] = await Promise.all([
        unsealsWith('seal "azurekeyvault" {\nvault_name = "keys"\nkey_name = "unseal"\n}'),
        ask("POST", "own/static-account/robot", account),
      ]);
      return { unseals, callsGoogle };
    },
    outcome: { unseals: true, callsGoogle: true },
  },
  {
    name: "new accounts need 40 seconds to replicate",
    async run({ ask, mocks: { azure, google } }) {
      azure.lagMs = 40_000;
      google.lagMs = 40_000;
      const [principal, roleset] = await Promise.all([
        ask("GET", "azure/creds/main"),
        ask("POST", "gcp/roleset/late", rolesetOf("late")),
      ]);
      return {
        principal: principal.json.errors ?? principal.isOk,
        roleset: roleset.json.errors ?? roleset.isOk,
      };
    },
    outcome: { principal: true, roleset: true },
  },
];
