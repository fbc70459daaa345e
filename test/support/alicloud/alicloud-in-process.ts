// An Alibaba Cloud that says yes to everything, for tests of what the engine does and not of the cloud.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "../core-harness/connect-only-to.ts";

const RESPONSES: Readonly<Record<string, unknown>> = {
  GetCallerIdentity: { Arn: "acs:ram::1234567890:user/coffer" },
  CreateAccessKey: { AccessKey: { AccessKeyId: "LTAIMADE", AccessKeySecret: "made" } },
};

export function aliCloudEverywhere(): Egress {
  return {
    ...connectOnlyTo([]),
    async exchange({ body }) {
      const action = new URLSearchParams(utf8Text(body ?? utf8(""))).get("Action") ?? "";
      return { status: 200, headers: {}, bytes: utf8(JSON.stringify(RESPONSES[action] ?? {})) };
    },
  };
}
