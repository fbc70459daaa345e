// auth/<mount>/config/sts/:account_id: the role to assume for IAM and EC2 calls to another account.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin } from "./role.ts";

export interface StsRole {
  arn: string;
  externalId: string;
}

const stsRecord = jsonRecord<StsRole>("aws-login-sts", 1);
const STS = "config/sts/";

export function readStsRole(storage: ReadStorageView, account: string): StsRole | undefined {
  return storage.read(stsRecord, STS + account);
}

const fields = {
  account_id: text("ID of the account."),
  sts_role: text("ARN of the role to assume in this account."),
  external_id: text("External ID that the role requires."),
};
type StsFields = typeof fields;

export const stsPaths: AnyPath<AwsLogin>[] = [
  namesPath<AwsLogin>({
    pattern: "config/sts",
    summary: "IDs of accounts that are accessed by assuming a role.",
    list: ({ storage, fields: page }) => storage.list(STS, page),
  }),
  definePath<AwsLogin>()(fields, {
    pattern: "config/sts/:account_id",
    keepsOmitted: true,
    changesAccess: true,
    summary: "Role for looking up users, roles and instances of another account.",
    exists: (_aws, { storage, fields: { account_id: id = "" } }) => storage.has(STS + id),
    operations: {
      read: reads((_aws, { storage, fields: { account_id: id = "" } }) => {
        const role = readStsRole(storage, id);
        return role && { data: { sts_role: role.arn, external_id: role.externalId } };
      }),
      update: writes(saveRole, { summary: "Set the role. Omitted settings are kept." }),
      delete: writes((_aws, { storage, fields: { account_id: id = "" } }) => void storage.delete(STS + id)),
    },
  }),
];

function saveRole(_aws: AwsLogin, { storage, fields: sent, warn }: WriteCall<StsFields>): undefined {
  const { account_id: id = "" } = sent;
  const before = readStsRole(storage, id);
  const arn = sent.sts_role ?? before?.arn ?? "";
  if (arn === "") throwInvalid("sts role cannot be empty");
  if (!/^arn:[\w-]+:iam::\d{12}:role\/[\x21-\x7e]+$/.test(arn)) {
    warn(
      "AWS will reject sts_role: it expects the ARN of a role, such as arn:aws:iam::123456789012:role/coffer",
    );
  }
  storage.write(stsRecord, STS + id, { arn, externalId: sent.external_id ?? before?.externalId ?? "" });
}
