// <mount>/apps
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { givenPolicies } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { grantablePolicies } from "#sdk/logical/policy-names.ts";
import type { Response } from "#sdk/logical/response.ts";
import { forgetClusters, listDefinitions } from "../namespaces/definition.ts";
import { type ConfigMount, requireComment, requireName } from "../place.ts";
import { accessKeysOf, applications, MAX_KEYS, requireApplication } from "./application.ts";

const fields = {
  application: text("Name of the application, as its clients send it."),
  description: text("Description of the application, or its owner."),
  anonymous_policies: givenPolicies(
    "data/",
    "Policies for Apollo clients without an access key. If empty, such clients are denied. You must " +
      "hold these policies, or sudo, to assign them.",
  ),
};

export const applicationPaths = [
  definePath<ConfigMount>()({
    pattern: "apps",
    summary: "Names of all applications.",
    operations: {
      list: reads(async (_mount, { cachedStorage }) => ({
        data: { keys: await applications.list(cachedStorage) },
      })),
    },
  }),
  definePath<ConfigMount>()(fields, {
    pattern: "apps/:application",
    keepsOmitted: true,
    takesBounds: true,
    summary: "An application.",
    exists: (_mount, { cachedStorage, fields: { application = "" } }) =>
      applications.has(cachedStorage, application),
    operations: {
      read: reads(readApplication, { summary: "Read an application." }),
      update: writes(changeApplication, { summary: "Create an application, or change the given settings." }),
      delete: writes(removeApplication, {
        summary: "Delete an application without namespaces.",
      }),
    },
  }),
];

function readApplication(_mount: ConfigMount, call: ReadCall<typeof fields>): Response | undefined {
  const application = applications.find(call.cachedStorage, call.fields.application ?? "");
  if (!application) return undefined;
  return {
    data: {
      description: application.description,
      anonymous_policies: application.anonymousPolicies,
      created_time: formatRfc3339(application.createdMs),
      updated_time: formatRfc3339(application.updatedMs),
    },
  };
}

function changeApplication(_mount: ConfigMount, call: WriteCall<typeof fields>): undefined {
  const { cachedStorage, nowMs } = call;
  const { application = "", description, anonymous_policies: policies } = call.fields;
  const before = applications.find(cachedStorage, application);
  applications.write(cachedStorage, requireName("application", application), {
    description: requireComment("description", description ?? before?.description ?? ""),
    anonymousPolicies: policies ? grantablePolicies(policies) : (before?.anonymousPolicies ?? []),
    createdMs: before?.createdMs ?? nowMs,
    updatedMs: nowMs,
  });
  call.emitEvent("config/application-write");
}

async function removeApplication(_mount: ConfigMount, call: WriteCall<typeof fields>): Promise<undefined> {
  const { cachedStorage } = call;
  const { application = "" } = call.fields;
  if (!applications.find(cachedStorage, application)) return;
  if ((await listDefinitions(cachedStorage, application, 1)).length > 0)
    throwInvalid(`the application still has namespaces: delete namespaces/${application}/… first`);
  const keys = accessKeysOf(application);
  for (const name of await keys.list(cachedStorage)) keys.delete(cachedStorage, name);
  await forgetClusters(cachedStorage, application);
  applications.delete(cachedStorage, application);
  call.emitEvent("config/application-delete");
}

// <mount>/access-keys/:application: keys with which Apollo clients sign their requests.
const applicationField = { application: text("Name of the application.") };
const keyFields = {
  ...applicationField,
  key: text("Name of the key."),
  policies: givenPolicies(
    "data/",
    "Policies for clients with this key. They control access to the settings and to the secrets that " +
      "the settings reference. You must hold these policies, or sudo, to assign them or change the key.",
  ),
  disabled: narrowing(boolean("Deny clients that use this key.")),
  secret: secretText("Existing secret, such as one from Apollo. Default: generated."),
};
type Call = ReadCall<typeof keyFields>;

/** A shorter secret could be guessed. */
const LEAST_SECRET_LETTERS = 16;
const MAX_SECRET_LETTERS = 256;

export const accessKeyPaths = [
  definePath<ConfigMount>()(applicationField, {
    pattern: "access-keys/:application",
    summary: "Names of an application's access keys.",
    operations: {
      list: reads(async (_mount, call) => ({
        data: { keys: await accessKeysOf(call.fields.application ?? "").list(call.cachedStorage) },
      })),
    },
  }),
  definePath<ConfigMount>()(keyFields, {
    pattern: "access-keys/:application/:key",
    keepsOmitted: true,
    takesBounds: true,
    summary: "An access key of an application.",
    description:
      "Apollo clients sign their requests with its secret (apollo.access-key.secret). The secret is returned only when the key is created.",
    exists: (_mount, call) => keyOf(call) !== undefined,
    storedPolicies: (_mount, call) => (onlyDisables(call) ? undefined : keyOf(call)?.policies),
    operations: {
      read: reads(readAccessKey, { summary: "Read a key without its secret." }),
      update: writes(changeAccessKey, { summary: "Create a key, or change the given settings." }),
      delete: writes(
        (_mount, call) => {
          accessKeysOf(call.fields.application ?? "").delete(call.cachedStorage, call.fields.key ?? "");
          call.emitEvent("config/access-key-delete");
        },
        { summary: "Delete an access key." },
      ),
    },
  }),
];

function keyOf({ cachedStorage, fields: { application = "", key = "" } }: Call) {
  return accessKeysOf(application).find(cachedStorage, key);
}

/** Disabling a key grants no access, and must stay possible after a leak. */
function onlyDisables({ fields: { disabled, secret } }: Call): boolean {
  return disabled === true && !secret;
}

function readAccessKey(_mount: ConfigMount, call: Call): Response | undefined {
  const key = keyOf(call);
  if (!key) return undefined;
  const { policies, isDisabled, createdMs } = key;
  return {
    secretsSet: ["secret"],
    data: { policies, disabled: isDisabled, created_time: formatRfc3339(createdMs) },
  };
}

async function changeAccessKey(
  _mount: ConfigMount,
  call: WriteCall<typeof keyFields>,
): Promise<Response | undefined> {
  const { cachedStorage, nowMs } = call;
  const { application = "", key: name = "", policies, disabled, secret = "" } = call.fields;
  requireApplication(cachedStorage, application);
  requireName("key", name);
  if (secret !== "" && (secret.length < LEAST_SECRET_LETTERS || secret.length > MAX_SECRET_LETTERS))
    throwInvalid(`secret: expected ${LEAST_SECRET_LETTERS} to ${MAX_SECRET_LETTERS} characters`);
  const before = accessKeysOf(application).find(cachedStorage, name);
  if (!before && (await accessKeysOf(application).list(cachedStorage)).length >= MAX_KEYS)
    throwInvalid(`an application has at most ${MAX_KEYS} access keys: delete one that no client uses`);
  const after = {
    secret: secret || before?.secret || randomUuid(),
    policies: policies ? grantablePolicies(policies) : (before?.policies ?? []),
    isDisabled: disabled ?? before?.isDisabled ?? false,
    createdMs: before?.createdMs ?? nowMs,
  };
  accessKeysOf(application).write(cachedStorage, name, after);
  call.emitEvent("config/access-key-write");
  if (before) return undefined;
  applications.touch(cachedStorage, application);
  if (after.policies.length === 0) call.warn("the key has no policies yet: its clients cannot read anything");
  return { data: { key: name, secret: after.secret, policies: after.policies } };
}
