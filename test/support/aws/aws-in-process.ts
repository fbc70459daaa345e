// An AWS that says yes to everything, for tests of what the engine does and not of AWS.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "../core-harness/connect-only-to.ts";

const ENDS = new Date(Date.UTC(2100, 0)).toISOString();
const KEY = `<AccessKeyId>AKIDMADE</AccessKeyId><SecretAccessKey>made</SecretAccessKey>`;
const SESSION = `${KEY}<SessionToken>token</SessionToken><Expiration>${ENDS}</Expiration>`;
const RESPONSES: Readonly<Record<string, string>> = {
  GetUser: "<UserName>coffer</UserName>",
  CreateAccessKey: KEY,
  AssumeRole: SESSION,
  AssumeRoleWithWebIdentity: SESSION,
  GetFederationToken: SESSION,
  GetSessionToken: SESSION,
};

export function awsEverywhere(): Egress {
  return {
    ...connectOnlyTo([]),
    async exchange({ body }) {
      const action = new URLSearchParams(utf8Text(body ?? utf8(""))).get("Action") ?? "";
      return { status: 200, headers: {}, bytes: utf8(`<Answer>${RESPONSES[action] ?? ""}</Answer>`) };
    },
  };
}
