// aws/creds/:name and aws/sts/:name
import { throwInvalid } from "#lib/base/vault-error.ts";
import { renderName } from "#lib/templates/render-name.ts";
import { makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type OperationDeclaration, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { AwsMount } from "../aws-mount.ts";
import { leaseTerms } from "../config/lease-path.ts";
import { AWS, DEFAULT_NAMES, readRoot } from "../config/root-record.ts";
import { type CredentialType, type RoleRecord, storedRoles } from "../roles/role.ts";
import { iamUser, type NewUser } from "./iam-user.ts";
import { openSession, type Session, session } from "./session.ts";

const fields = {
  name: text("Name of the role."),
  role_arn: text("ARN of the role to assume, if role_arns has several."),
  role_session_name: text("Session name of an assumed role. Default: generated from username_template."),
  ttl: seconds("Lifetime of a session. Default: default_sts_ttl of the role, or one hour."),
  mfa_code: text("MFA code from the device in mfa_serial_number, for session_token."),
};
type CredsFields = typeof fields;

const DEFAULT_SECONDS = 3600;

const makeUser = makesSecret<
  AwsMount,
  CredsFields,
  Parameters<typeof iamUser.create>[1]["internal"],
  Parameters<typeof iamUser.create>[1]["plan"],
  NewUser
>(iamUser, {
  async prepare(mount, call) {
    const { cachedStorage, fields: sent } = call;
    const role = requireRole(call);
    const username = await nameOf(mount, call, "IAM User");
    return {
      connection: AWS,
      account: username,
      ...leaseTerms(cachedStorage),
      renewable: true,
      internal: { username },
      plan: { role, roleName: sent.name ?? "" },
    };
  },
  commitOutcome(_mount, { accessKey, secretKey, isAccepted }, { warn }): Response {
    if (!isAccepted) warn("AWS does not accept the new key yet: this may take a few seconds");
    return { data: { access_key: accessKey, secret_key: secretKey, session_token: null } };
  },
});

const makeSession = queriesExternal<AwsMount, CredsFields, Session>({
  async ask(mount, call, externalCall) {
    const { name = "", ttl, mfa_code: mfaCode = "", role_session_name: wanted } = call.fields;
    const role = requireRole(call);
    const type = typeFor(role, call);
    if (type === "iam_user") throw new TypeError("users are made elsewhere");
    const maxSeconds = role.maxTtlSeconds || mount.context.limits.maxTtlSeconds;
    return await openSession(
      mount,
      {
        type,
        role,
        roleArn: type === "assumed_role" ? roleArnOf(role, call.fields.role_arn ?? "", name) : "",
        name: wanted || (await nameOf(mount, call, type === "federation_token" ? "STS" : "IAM User")),
        mfaCode,
        seconds: Math.min(ttl ?? (role.defaultTtlSeconds || DEFAULT_SECONDS), maxSeconds),
      },
      externalCall,
    );
  },
  commitOutcome: (_mount, data) => ({
    data: { ...data },
    secret: {
      kind: session.name,
      ttlSeconds: data.ttl,
      maxTtlSeconds: data.ttl,
      renewable: false,
      internal: {},
    },
  }),
});

const operation: OperationDeclaration<AwsMount, CredsFields> = {
  summary:
    "Generate credentials. Users are deleted when their lease expires or is revoked; sessions expire on " +
    "their own.",
  writes: true,
  isExternal: true,
  run(mount, call) {
    const isUser = typeFor(requireRole(call), call) === "iam_user";
    return (isUser ? makeUser : makeSession).run(mount, call);
  },
};

export const credsPaths = ["creds", "sts"].map((folder) =>
  definePath<AwsMount>()(fields, {
    pattern: `${folder}/:name`,
    summary: "Generate credentials for a role.",
    operations: { read: operation, update: operation },
  }),
);

function requireRole({ cachedStorage, fields: { name = "" } }: ReadCall<CredsFields>): RoleRecord {
  return storedRoles.find(cachedStorage, name) ?? throwInvalid(`Role ${JSON.stringify(name)} not found`);
}

/** For legacy roles the path selects the type, so a caller cannot choose a more privileged one. */
function typeFor({ types, isOld }: RoleRecord, { request }: ReadCall<CredsFields>): CredentialType {
  const isForUsers = request.path.split("/").at(-2) === "creds";
  const [first = "iam_user"] = types;
  const type = types.length > 1 ? (isForUsers ? "iam_user" : "federation_token") : first;
  if (isOld && isForUsers !== (type === "iam_user")) {
    const place = isForUsers ? "creds" : "sts";
    throwInvalid(
      `attempted to retrieve ${type} credentials through the ${place} path; this is not allowed for legacy roles`,
    );
  }
  return type;
}

function roleArnOf({ roleArns }: RoleRecord, wanted: string, name: string): string {
  const [only] = roleArns;
  if (wanted === "") {
    if (only === undefined || roleArns.length > 1)
      throwInvalid("did not supply a role_arn parameter and unable to determine one");
    return only;
  }
  if (roleArns.includes(wanted)) return wanted;
  return throwInvalid(`role_arn not in allowed role arns for Vault role ${JSON.stringify(name)}`);
}

async function nameOf(
  { context }: AwsMount,
  { cachedStorage, fields: { name = "" }, caller }: ReadCall<CredsFields> | WriteCall<CredsFields>,
  Type: "STS" | "IAM User",
): Promise<string> {
  const template = readRoot(cachedStorage)?.usernameTemplate ?? DEFAULT_NAMES;
  const facts = { Type, DisplayName: asName(caller?.displayName ?? ""), PolicyName: asName(name) };
  const rendered = await renderName(template, facts, context.wallMs());
  return rendered || throwInvalid("username_template: the resulting name is empty");
}

/** Restricts a name to the characters that AWS allows. */
function asName(text: string): string {
  return text.replace(/[^\w+=,.@-]/g, "_");
}
