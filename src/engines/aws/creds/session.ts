// Temporary STS credentials. They expire and cannot be revoked.
import { listAws, numbered } from "#integrations/clouds/aws/aws-query.ts";
import { stsCredentials } from "#integrations/clouds/aws/sts-credentials.ts";
import type { AwsClient } from "#integrations/clouds/aws-user-keys.ts";
import { explained, explainedToSender } from "#integrations/clouds/rejected-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { defineStoredSecret } from "#sdk/logical/effects/leased-secret.ts";
import type { AwsMount } from "../aws-mount.ts";
import type { CredentialType, RoleRecord } from "../roles/role.ts";

export const session = defineStoredSecret<AwsMount>({ name: "session", revoke: () => {} });

export interface SessionRequest {
  readonly type: Exclude<CredentialType, "iam_user">;
  readonly role: RoleRecord;
  readonly roleArn: string;
  readonly name: string;
  readonly mfaCode: string;
  readonly seconds: number;
}

export interface Session {
  readonly access_key: string;
  readonly secret_key: string;
  readonly session_token: string;
  readonly security_token?: string;
  readonly arn?: string;
  readonly ttl: number;
}

export async function openSession(
  mount: AwsMount,
  request: SessionRequest,
  externalCall: ExternalCall,
): Promise<Session> {
  const { sts, iam } = mount.clients(externalCall);
  const { type, role, roleArn, name, mfaCode, seconds } = request;
  const DurationSeconds = String(seconds);
  const callSts = (what: string, action: string, parameters: Record<string, string>) =>
    explainedToSender(
      what,
      sts({ action, parameters: { DurationSeconds, ...parameters }, isRepeatable: true }),
    );
  if (type === "session_token") {
    const device = { SerialNumber: role.mfaSerial, TokenCode: mfaCode };
    return credentialsIn(
      await callSts("Error generating STS keys", "GetSessionToken", device),
      mount.context.wallMs(),
    );
  }
  const { arns, document } = await sessionBounds(iam, role);
  const bounds = {
    Policy: document,
    ...numbered(
      "PolicyArns",
      arns.map((arn) => ({ arn })),
    ),
  };
  let xml: string;
  if (type === "federation_token") {
    // The session would inherit all of the engine's permissions.
    if (!document && arns.length === 0) {
      throwInvalid(
        "must specify at least one of policy_arns or policy_document with federation_token credential_type",
      );
    }
    xml = await callSts("Error generating STS keys", "GetFederationToken", { Name: name, ...bounds });
  } else {
    const tags = Object.entries(role.sessionTags).map(([Key, Value]) => ({ Key, Value }));
    const wanted = { RoleArn: roleArn, RoleSessionName: name, ExternalId: role.externalId };
    xml = await callSts("Error assuming role", "AssumeRole", {
      ...wanted,
      ...bounds,
      ...numbered("Tags", tags),
    });
  }
  const made = credentialsIn(xml, mount.context.wallMs());
  const arn = type === "assumed_role" ? xmlText(xml, "Arn") : undefined;
  return { ...made, security_token: made.session_token, ...(arn !== undefined && { arn }) };
}

function credentialsIn(xml: string, nowMs: number): Session {
  const { value, endsAtMs } = stsCredentials(xml);
  const { accessKeyId, secretAccessKey, sessionToken } = value;
  const ttl = Math.max(0, Math.floor((endsAtMs - nowMs) / 1000));
  return { access_key: accessKeyId, secret_key: secretAccessKey, session_token: sessionToken, ttl };
}

// Sessions cannot join groups, so group policies are sent as session policies.
interface SessionBounds {
  readonly arns: readonly string[];
  /** "": none. */
  readonly document: string;
}

async function sessionBounds(iam: AwsClient, role: RoleRecord): Promise<SessionBounds> {
  const arns = [...role.policyArns];
  const documents = role.policyDocument ? [role.policyDocument] : [];
  for (const GroupName of role.groups) {
    const list = (action: string) =>
      explained(
        `policies of the group ${GroupName}`,
        listAws((Marker) => iam({ action, parameters: { GroupName, Marker }, isRepeatable: true })),
      );
    for (const member of await list("ListAttachedGroupPolicies"))
      arns.push(xmlText(member, "PolicyArn") ?? "");
    for (const { text: name } of await list("ListGroupPolicies")) {
      const query = {
        action: "GetGroupPolicy",
        parameters: { GroupName, PolicyName: name.trim() },
        isRepeatable: true,
      };
      const xml = await explained(`the policy ${name.trim()}`, iam(query));
      documents.push(decodeURIComponent(xmlText(xml, "PolicyDocument") ?? ""));
    }
  }
  return { arns: [...new Set(arns)], document: joined(documents) };
}

/** AWS accepts one document. Statement IDs must be unique and have no effect. */
function joined(documents: readonly string[]): string {
  if (documents.length < 2) return documents[0] ?? "";
  const statements = documents.flatMap((document) => [JSON.parse(document).Statement].flat());
  const Statement = statements.map(({ Sid: _, ...statement }) => statement);
  return JSON.stringify({ Version: "2012-10-17", Statement });
}
