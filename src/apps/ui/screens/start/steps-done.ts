// Determines which steps of the checklist are done.

import { send } from "../../api/client.ts";
import { listOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { dataAt, fetchList, hasStatus, namesAt, unless } from "../../api/read.ts";
import { session } from "../../api/session.ts";
import { mayCreate } from "../../parts/safe-write.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { knownMounts, loadMounts, type Mount } from "../../state/mounts.ts";
import { descriptionOf } from "../../texts/catalog.ts";
import { fill, t } from "../../texts/texts.ts";
import { schedules } from "../cluster/snapshots.tsx";
import { SUBJECTS } from "../policies/who-may.tsx";

interface StepsDone {
  readonly hasLogin: boolean;
  readonly isAudited: boolean;
  readonly hasSnapshot: boolean;
  readonly rootTokens: readonly string[];
}

/** A cluster with this many tokens is not new, and a partial list could omit root tokens. */
const MAX_TOKENS = 1000;

const ADMINISTRATOR = "administrator";
export const ADMINISTRATOR_POLICY = `sys/policies/acl/${ADMINISTRATOR}`;

/** Whether the session comes from an auth method, and so does not depend on a root token. */
export function isOwnLogin(): boolean {
  const { policies = [], createdAt = "" } = session.value ?? {};
  return !policies.includes("root") && !createdAt.startsWith("auth/token/");
}

/**
 * Whether any user can administer the cluster without the root token. Permission to write policies is
 * sufficient.
 * @param methods interactive auth methods
 */
async function hasAdministrator(methods: readonly Mount[]): Promise<boolean> {
  if (isOwnLogin()) return true;
  if (methods.length === 0) return false;
  const query = { path: ADMINISTRATOR_POLICY, capability: "update" };
  const data = await dataAt(SUBJECTS, { query });
  const holders = listOf(data.holders).map(objectOf);
  if (holders.some(({ path }) => methods.some((one) => textOf(path).startsWith(one.path)))) return true;
  // A group may be empty. Its members are listed as entities.
  for (const { path, auth_paths } of holders) {
    const granting = methods.filter((one) => textsOf(auth_paths).includes(one.path));
    if (granting.length > 0 && (await canLogIn(textOf(path), granting))) return true;
  }
  return false;
}

/** An alias outlives its userpass user. */
async function canLogIn(entityPath: string, methods: readonly Mount[]): Promise<boolean> {
  const read = (path: string) => unless([404], sendIfAllowed({ method: "GET", path, isQuiet: true }));
  for (const { mount_path, name } of listOf((await read(entityPath))?.data.aliases).map(objectOf)) {
    const method = methods.find(({ path }) => path === mount_path);
    if (method && (method.type !== "userpass" || (await read(`${method.path}users/${textOf(name)}`))))
      return true;
  }
  return false;
}

/**
 * @returns `undefined` if the cluster has too many tokens to check
 * @throws ApiError if the user lacks the permission to check these steps
 */
export async function stepsDone(): Promise<StepsDone | undefined> {
  const methods = (await knownMounts()).filter(
    ({ kind, type }) => kind === "auth" && descriptionOf(type, kind)?.login?.isForUsers === true,
  );
  const query = { detailed: "true", limit: String(MAX_TOKENS) };
  const [tokens, audit, hasLogin, scheduled] = await Promise.all([
    fetchList({ method: "LIST", path: "auth/token/accessors", query, isQuiet: true }, sendIfAllowed),
    fetchList({ method: "GET", path: "sys/audit", isQuiet: true }, sendIfAllowed),
    hasAdministrator(methods),
    schedules(),
  ]);
  if (textsOf(tokens.keys).length >= MAX_TOKENS) return undefined;
  return {
    hasLogin,
    isAudited: Object.keys(audit).length > 0,
    hasSnapshot: scheduled.some(({ newest }) => newest !== ""),
    rootTokens: Object.entries(objectOf(tokens.key_info)).flatMap(([accessor, info]) =>
      textsOf(objectOf(info).policies).includes("root") ? [accessor] : [],
    ),
  };
}

const POLICY = `# All permissions of a root token, but the audit log names the user
path "*" {
  capabilities = ["create", "read", "update", "patch", "delete", "list", "scan", "recover", "sudo"]
}
`;

/** Creates an administrator in the first userpass mount, which is enabled if necessary. */
export async function createAdministrator(name: string, password: string): Promise<void> {
  const known = (await knownMounts()).find(({ type }) => type === "userpass")?.path;
  const mount = known ?? "auth/userpass/";
  if (known === undefined) {
    const body = { type: "userpass", config: { listing_visibility: "unauth" } };
    await send({ method: "POST", path: "sys/auth/userpass", body });
    await loadMounts();
  }
  if (!(await mayCreate(`${mount}users/${name}`, name))) return;
  const policies = await namesAt("sys/policies/acl");
  if (!policies.includes(ADMINISTRATOR))
    await send({
      method: "POST",
      path: ADMINISTRATOR_POLICY,
      body: { policy: POLICY, cas: -1 },
    });
  const body = { password, token_policies: [ADMINISTRATOR] };
  await send({ method: "POST", path: `${mount}users/${name}`, body }).catch((error: unknown) => {
    throw hasStatus(error, 404) ? new Error(fill(t.usernameInvalid, { name })) : error;
  });
}
