// The aws auth method: IAM principals log in with signed requests, EC2 instances with identity documents.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { settingsAt } from "#sdk/framework/token-settings.ts";
import { defineEngine, type RenewalCall } from "#sdk/logical/engine.ts";
import { multiline } from "#sdk/logical/fields/form.ts";
import { json, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type Access, AWS, accessOf, adoptKey, rootCredential } from "./access.ts";
import { Accounts } from "./accounts.ts";
import { callerOf, describeInstance, lookUp, roleOfProfile } from "./aws-api.ts";
import { clientPath } from "./client-config.ts";
import { logInInstance, renewInstance, type StoredEc2Login } from "./ec2/ec2-login.ts";
import { instancePaths } from "./ec2/known-instances.ts";
import { certificatePaths } from "./ec2/own-certificates.ts";
import { deniedTagPaths, roleTagPath } from "./ec2/role-tag-paths.ts";
import { hourlyTidy, tidyJobs, tidyPaths } from "./ec2/tidy.ts";
import { identityPath, readIdentityConfig } from "./identity-config.ts";
import { instanceIn, requireBounds } from "./instance.ts";
import { type Bounds, boundThatHolds, type Caller, canonicalArn, isStillBound } from "./principal.ts";
import { type AwsLogin, type Role, readRole } from "./role.ts";
import { rolePaths } from "./role-paths.ts";
import { signedRequestOf } from "./signed-request.ts";
import { stsPaths } from "./sts-config.ts";
import { vaultImport } from "./vault-import.ts";

const fields = {
  role: text("Name of the role. Default: the name of the AWS user or role, or the image ID of the instance."),
  iam_http_request_method: text("POST, or GET for a presigned URL."),
  iam_request_url: text("URL of the signed request to STS, in base64."),
  iam_request_body: text(
    "Body of the signed request, in base64: Action=GetCallerIdentity&Version=2011-06-15.",
  ),
  iam_request_headers: {
    ...json("Headers of the signed request, as an object or as its JSON in base64."),
    sensitive: true,
  },
  pkcs7: multiline(
    secretText("For instances: the PKCS #7 signature of the identity document, from the metadata service."),
  ),
  identity: multiline(secretText("For instances, instead of pkcs7: the identity document, in base64.")),
  signature: multiline(secretText("Signature of the identity document, in base64.")),
  nonce: secretText(
    "For instances: a secret that is the same at each login. If the first login has none, the server creates it. If it is empty, the instance cannot log in again.",
  ),
};
type LoginFields = typeof fields;

const loginPath = definePath<AwsLogin>()(fields, {
  pattern: "login",
  loginRole: { parameter: "role" },
  access: "none",
  summary: "Log in as an AWS IAM user, role or EC2 instance.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

export const awsLoginEngine = defineEngine<AwsLogin>({
  type: "aws",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [
    grantedRoles({
      folder: "role",
      storedBelow: "role/",
      area: "storage",
      read: readRole,
      // An instance's role tag can leave out policies, including those with deny rules.
      isDecidedAtLogin: (view, name) => Boolean(readRole(view, name)?.ec2?.roleTag),
    }),
  ],
  paths: [
    loginPath,
    clientPath,
    rotateRootPath(rootCredential, { connection: AWS, adopt: adoptKey }),
    ...stsPaths,
    identityPath,
    ...rolePaths,
    roleTagPath,
    ...certificatePaths,
    ...instancePaths,
    ...deniedTagPaths,
    ...tidyPaths,
  ],
  credentials: [rootCredential],
  jobs: tidyJobs,
  periodicTask: hourlyTidy,
  open: (context) => ({ context, accounts: new Accounts(context), asked: new OncePerRequest() }),
  renew: renewLogin,
  vaultImport,
});

async function login(aws: AwsLogin, call: WriteCall<LoginFields>): Promise<Response> {
  const { fields: sent } = call;
  if (sent.pkcs7 || (sent.identity && sent.signature)) {
    const { pkcs7 = "", identity = "", signature = "", role = "", nonce } = sent;
    return { auth: await logInInstance(aws, { pkcs7, identity, signature, role, nonce }, call) };
  }
  if (!sent.iam_http_request_method && !sent.iam_request_headers)
    throwInvalid("didn't supply required authentication values");
  return { auth: await logInPrincipal(aws, call) };
}

async function logInPrincipal(aws: AwsLogin, call: WriteCall<LoginFields>): Promise<AuthGrant> {
  const { storage, request, fields: sent } = call;
  const { context, asked } = aws;
  const access = accessOf(call);
  const { config } = access;
  const proof = {
    method: sent.iam_http_request_method ?? "",
    url: sent.iam_request_url ?? "",
    body: sent.iam_request_body ?? "",
    headers: sent.iam_request_headers?.parse(),
  };
  const signed = signedRequestOf(proof, config);
  const caller = await asked.run(request, () => callerOf(context, signed), JSON.stringify(config));
  const roleName = (sent.role || caller.principal.name).toLowerCase();
  const role = readRole(storage, roleName) ?? throwInvalid("the role does not exist");
  if (role.ec2) throwInvalid(`auth method iam not allowed for role ${roleName}`);
  const bound = await boundOf(role, caller, { aws, access });
  if (bound === undefined) {
    throwInvalid(
      `IAM Principal ${JSON.stringify(caller.arn)} does not belong to the role ${JSON.stringify(roleName)}`,
    );
  }
  await requireInstanceOf(role, caller, { aws, access });
  return grantOf({ role, roleName, caller, bound }, call);
}

/** The role's constraint that admits the caller; `undefined`: none does. */
async function boundOf(
  role: Role,
  caller: Caller,
  { aws, access }: { aws: AwsLogin; access: Access },
): Promise<string | undefined> {
  const fullArn = async () => {
    const found = await lookUp(aws, access, caller.principal);
    if (found.uniqueId === caller.uniqueId) return found.arn;
    return throwInvalid(
      "cannot look up the IAM path of this user or role: it belongs to a different account than " +
        "config/client, and config/sts has no role for that account",
    );
  };
  return isForAny(role) ? "" : await boundThatHolds(boundsOf(role), caller, fullArn);
}

/** Whether the role has only instance constraints. */
function isForAny({ arns, instance }: Role): boolean {
  return arns.length === 0 && instance !== undefined;
}

/** @throws VaultError if the role is bound to instances and the caller is not one of them */
async function requireInstanceOf(
  { instance }: Role,
  { principal }: Caller,
  { aws, access }: { aws: AwsLogin; access: Access },
): Promise<void> {
  if (!instance) return;
  const { session: id, account } = principal;
  if (!/^i-[0-9a-f]{8,17}$/.test(id))
    throwInvalid("the role is for instances, but the session name is not the ID of an instance");
  const found = instanceIn(await describeInstance(aws, access, { id, account, region: instance.region }), id);
  // Any AWS account can name a session after another account's instance.
  if (found.account !== account) throwInvalid("the instance belongs to a different account than the session");
  await requireBounds(found, instance, () => roleOfProfile(aws, access, found.profile));
}

function boundsOf({ arns, uniqueIds, resolvesIds }: Role): Bounds {
  return { arns, ids: resolvesIds ? uniqueIds : undefined };
}

interface GrantInput {
  readonly role: Role;
  readonly roleName: string;
  readonly caller: Caller;
  readonly bound: string;
}

function grantOf({ role, roleName, caller, bound }: GrantInput, { storage, request }: ReadCall): AuthGrant {
  const { principal, arn, uniqueId } = caller;
  const canonical = canonicalArn(principal);
  const config = readIdentityConfig(storage);
  const names = { role_id: role.id, unique_id: uniqueId, full_arn: arn, canonical_arn: canonical };
  const known: Readonly<Record<string, string>> = {
    account_id: principal.account,
    auth_type: "iam",
    canonical_arn: canonical,
    client_arn: arn,
    client_user_id: uniqueId,
    inferred_aws_region: role.instance?.region ?? "",
    inferred_entity_id: role.instance ? principal.session : "",
    inferred_entity_type: role.instance ? "ec2_instance" : "",
  };
  const metadata = Object.fromEntries(config.metadata.map((name) => [name, known[name] ?? ""]));
  return {
    settings: settingsAt(role.settings, request.connection.remoteAddress),
    displayName: [principal.name, principal.session].filter(Boolean).join("/"),
    metadata: { ...metadata, role_id: role.id },
    alias: { name: names[config.alias], metadata },
    renewable: true,
    internal: { role: roleName, roleId: role.id, bound, caller: caller as unknown as JsonObject },
  };
}

interface StoredLogin {
  readonly role: string;
  readonly roleId: string;
  readonly isImported?: true;
  readonly bound: string;
  readonly caller: Caller;
}

/** Renews only while the role exists, and is bound as it was at the login. */
async function renewLogin(aws: AwsLogin, internal: JsonObject, call: RenewalCall): Promise<AuthGrant> {
  if (internal.ec2) return await renewInstance(aws, internal.ec2 as unknown as StoredEc2Login, call);
  const { role: roleName, roleId, bound, caller, isImported } = internal as unknown as StoredLogin;
  const role = readRole(call.storage, roleName);
  if (role?.id !== roleId) throwInvalid("the role of the login no longer exists, not renewing");
  const isBound = isImported
    ? (await boundOf(role, caller, { aws, access: accessOf(call) })) !== undefined
    : isForAny(role) || isStillBound(boundsOf(role), bound);
  if (!isBound)
    throwInvalid("the role is no longer bound to this AWS user or role, so the token is not renewed");
  await requireInstanceOf(role, caller, { aws, access: accessOf(call) });
  return grantOf({ role, roleName, caller, bound }, call);
}
