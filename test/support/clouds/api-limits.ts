// The vendors' constraints on the parameters that Coffer sends, for all cloud mocks.
// test/conformance/cloud-api-models.test.ts compares them with the vendors' API models.

export interface Limit {
  /** Bounds of the length, or of the value if `unit` is "number". */
  readonly min?: number;
  readonly max?: number;
  readonly unit?: "number" | "bytes";
  /** Must match the whole value. */
  readonly pattern?: string;
  readonly isRequired?: true;
}

/** By parameter. `N` stands for the index of a list's member. */
export type Limits = Readonly<Record<string, Limit>>;

const required = (limit: Limit): Limit => ({ ...limit, isRequired: true });
const name = (max: number, min = 1): Limit => ({ min, max, pattern: "[\\w+=,.@-]+" });

const LATIN_1 = "[\\t\\n\\r\\x20-\\xff]+";
const ARN = { min: 20, max: 2048 };
const USER = name(128);
const KEY_ID = required({ min: 16, max: 128, pattern: "\\w+" });
const PAGE: Limits = {
  Marker: { min: 1, max: 320, pattern: "[\\x20-\\xff]+" },
  MaxItems: { min: 1, max: 1000, unit: "number" },
};
const TAGS: Limits = {
  "Tags.member.N.Key": { min: 1, max: 128, pattern: "[\\p{L}\\p{Z}\\p{N}_.:/=+@-]+" },
  "Tags.member.N.Value": { min: 0, max: 256, pattern: "[\\p{L}\\p{Z}\\p{N}_.:/=+@-]*" },
};
const ATTACHMENT = { UserName: required(name(64)), PolicyArn: required(ARN) };
const MEMBERSHIP = { UserName: required(USER), GroupName: required(name(128)) };
const ROLE_SECONDS: Limit = { min: 900, max: 43_200, unit: "number" };
const USER_SECONDS: Limit = { min: 900, max: 129_600, unit: "number" };

export const API_LIMITS = {
  iam: {
    CreateUser: {
      UserName: required(name(64)),
      Path: { min: 1, max: 512, pattern: "/|/[!-~]+/" },
      PermissionsBoundary: ARN,
      ...TAGS,
    },
    GetUser: { UserName: USER },
    DeleteUser: { UserName: required(USER) },
    ListUsers: PAGE,
    CreateAccessKey: { UserName: USER },
    ListAccessKeys: { UserName: USER, ...PAGE },
    UpdateAccessKey: { UserName: USER, AccessKeyId: KEY_ID, Status: required({}) },
    DeleteAccessKey: { UserName: USER, AccessKeyId: KEY_ID },
    AttachUserPolicy: ATTACHMENT,
    DetachUserPolicy: ATTACHMENT,
    ListAttachedUserPolicies: { UserName: required(name(64)), ...PAGE },
    PutUserPolicy: {
      UserName: required(USER),
      PolicyName: required(name(128)),
      PolicyDocument: required({ min: 1, max: 131_072, pattern: LATIN_1 }),
    },
    DeleteUserPolicy: { UserName: required(USER), PolicyName: required(name(128)) },
    ListUserPolicies: { UserName: required(USER), ...PAGE },
    AddUserToGroup: MEMBERSHIP,
    RemoveUserFromGroup: MEMBERSHIP,
    ListGroupsForUser: { UserName: required(USER), ...PAGE },
    ListAttachedGroupPolicies: { GroupName: required(name(128)), ...PAGE },
    ListGroupPolicies: { GroupName: required(name(128)), ...PAGE },
    GetGroupPolicy: { GroupName: required(name(128)), PolicyName: required(name(128)) },
  },
  sts: {
    GetCallerIdentity: {},
    AssumeRole: {
      RoleArn: required(ARN),
      RoleSessionName: required(name(64, 2)),
      DurationSeconds: ROLE_SECONDS,
      ExternalId: { min: 2, max: 1224, pattern: "[\\w+=,.@:/-]*" },
      Policy: { min: 1, pattern: LATIN_1 },
      "PolicyArns.member.N.arn": ARN,
      ...TAGS,
    },
    AssumeRoleWithWebIdentity: {
      RoleArn: required(ARN),
      RoleSessionName: name(64, 2),
      WebIdentityToken: required({ min: 4, max: 20_000 }),
    },
    GetFederationToken: {
      Name: required(name(32, 2)),
      DurationSeconds: USER_SECONDS,
      Policy: { min: 1, max: 2048, pattern: LATIN_1 },
      "PolicyArns.member.N.arn": ARN,
    },
    GetSessionToken: {
      DurationSeconds: USER_SECONDS,
      SerialNumber: { min: 9, max: 256, pattern: "[\\w+=/:,.@-]*" },
      TokenCode: { min: 6, max: 6, pattern: "\\d*" },
    },
  },
  ram: {
    CreateUser: { UserName: { min: 1, max: 64, pattern: "[\\w.-]+" } },
    CreatePolicy: {
      PolicyName: { min: 1, max: 128, pattern: "[A-Za-z0-9-]+" },
      PolicyDocument: { min: 1, max: 6144 },
    },
  },
  "alicloud-sts": {
    AssumeRole: {
      RoleSessionName: required({ min: 2, max: 64, pattern: "[\\w.@-]+" }),
      DurationSeconds: { min: 900, unit: "number" },
    },
  },
  "google-iam": {
    CreateServiceAccountRequest: { accountId: { min: 6, max: 30, pattern: "[a-z][-a-z0-9]*[a-z0-9]" } },
    ServiceAccount: { displayName: { max: 100, unit: "bytes" } },
  },
  graph: { Application: { displayName: { max: 256 } } },
} satisfies Record<string, Record<string, Limits>>;

export type Service = keyof typeof API_LIMITS;

/** The AWS tables are complete, so any other action or parameter is a mistake. */
const COMPLETE: readonly Service[] = ["iam", "sts"];

/** @returns the first parameter that the vendor would reject */
export function invalidParameter(
  service: Service,
  action: string,
  parameters: Iterable<readonly [string, string]>,
): string | undefined {
  const limits = (API_LIMITS[service] as Record<string, Limits>)[action];
  if (!limits) return COMPLETE.includes(service) ? "Action" : undefined;
  const given = new Map(parameters);
  for (const [parameter, value] of given) {
    const limit = limits[parameter.replace(/\.\d+/, ".N")];
    const isUnknown = COMPLETE.includes(service) && parameter !== "Action" && parameter !== "Version";
    if (limit ? !isWithin(limit, value) : isUnknown) return parameter;
  }
  return Object.keys(limits).find((parameter) => limits[parameter]?.isRequired && !given.has(parameter));
}

function isWithin({ min = 0, max = Number.POSITIVE_INFINITY, unit, pattern }: Limit, value: string): boolean {
  const length = unit === "bytes" ? Buffer.byteLength(value) : [...value].length;
  const size = unit === "number" ? Number(value) : length;
  return size >= min && size <= max && (pattern === undefined || matches(pattern, value));
}

export function matches(pattern: string, value: string): boolean {
  return new RegExp(`^(?:${pattern})$`, "u").test(value);
}

/** IAM, RAM and both STS APIs report times in whole seconds. */
export function cloudTime(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d{3}Z$/, "Z");
}
