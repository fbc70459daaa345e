// sys/policies/password: rules for passwords that engines generate.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { PasswordMaker } from "#sdk/framework/passwords/password-maker.ts";
import { newPasswordPolicy, parsePasswordPolicy } from "#sdk/framework/passwords/password-policy.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { namesUnder } from "../../state/name-lists.ts";
import { textOrBase64 } from "../document/decode-policy.ts";
import { passwordPolicyPrefix, passwordPolicyRecord } from "./password-policies.ts";

const nameFields = { name: text("Name of the password policy.") };
const policyFields = {
  ...nameFields,
  policy: longText("The policy: HCL or JSON, or base64 of either."),
  entropy_source: text('Source of randomness. Only "platform" is supported.'),
};

export function passwordPolicyPaths(): AnyPath<unknown>[] {
  const summary = "Rules for generated passwords.";
  return [
    systemPath({
      pattern: "policies/password",
      summary,
      operations: { list: systemReads(listPolicies, { summary: "List the names of password policies." }) },
    }),
    systemPath(policyFields, {
      pattern: "policies/password/:name*",
      takesBounds: true,
      summary,
      operations: {
        read: systemReads(showPolicy, { summary: "Read a password policy." }),
        update: systemWrites(savePolicy, { summary: "Create or replace a password policy." }),
        delete: systemWrites((call) => call.transaction.delete(keyOf(call)) as undefined, {
          summary: "Delete a password policy.",
        }),
      },
    }),
    systemPath(nameFields, {
      pattern: "policies/password/:name*/generate",
      summary: "Generate a password.",
      operations: {
        read: systemReads(generatePassword, {
          summary: "Generate a password with this policy. It is not stored.",
        }),
      },
    }),
  ];
}

async function listPolicies({ transaction, request }: SystemReadCall): Promise<Response | undefined> {
  const names = await namesUnder(
    transaction,
    passwordPolicyPrefix(request.namespace),
    requestedPage(request),
  );
  return names.length > 0 ? { data: { keys: names } } : undefined;
}

function showPolicy(call: SystemReadCall<typeof policyFields>): Response {
  const stored = call.transaction.read(passwordPolicyRecord, keyOf(call));
  if (!stored) absent();
  const { text: policy, entropySource: source } = stored;
  return { data: { policy, ...(source !== undefined && { entropy_source: source }) } };
}

function generatePassword(call: SystemReadCall<typeof nameFields>): Response {
  const stored = call.transaction.read(passwordPolicyRecord, keyOf(call));
  if (!stored) absent();
  return { data: { password: new PasswordMaker(parsePasswordPolicy(stored.text)).make(secureRandom) } };
}

function savePolicy(call: SystemWriteCall<typeof policyFields>): undefined {
  const { policy = "", entropy_source: source = "" } = call.fields;
  const key = keyOf(call);
  if (policy === "") throwInvalid("missing policy");
  if (source !== "" && source !== "platform")
    throwInvalid('unsupported entropy source: only "platform" is supported');
  const text =
    textOrBase64(policy) ??
    throwInvalid("invalid password policy: the base64 data does not contain valid UTF-8");
  // Throws if no password can satisfy the rules.
  new PasswordMaker(newPasswordPolicy(text));
  call.transaction.write(passwordPolicyRecord, key, {
    text,
    ...(source !== "" && { entropySource: source }),
  });
}

function keyOf({ fields, request }: SystemReadCall<typeof nameFields>): string {
  if (!fields.name) throwInvalid("missing policy name");
  return passwordPolicyPrefix(request.namespace) + fields.name;
}

function absent(): never {
  throw new VaultError("not_found", "policy does not exist");
}
