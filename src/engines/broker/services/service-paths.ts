// broker/services/:name and the service templates.

import { isHeaderValue } from "#lib/base/header-value.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { variableProblem } from "#lib/broker/placeholder-variable.ts";
import { basicPairOf } from "#lib/broker/stored-credential.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import { deleteApprovalsOf } from "../approvals/approval.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { storedCredential } from "../use/credential.ts";
import { requireEffectiveRules } from "./ineffective-rules.ts";
import { MAX_NAME_LENGTH, type Settings, serviceFields, serviceSettings, services } from "./service.ts";
import { TEMPLATES } from "./templates.ts";

// A placeholder has the service's key prefix, which applications check, and the real key's length, which
// preserves the request length. It reveals nothing else.
/** A shorter random part could occur in a request by chance. */
const LEAST_LETTERS = 16;
const USUAL_LENGTH = 40;
const SHORT_CREDENTIAL = 8;

function placeholderOf(start = "", length = USUAL_LENGTH): string {
  return start + randomBase62(Math.max(LEAST_LETTERS, length - start.length));
}

type Call = ReadCall<typeof serviceFields>;
const nameOf = ({ fields: { name = "" } }: Call) => name;

export const servicePaths = [
  namesPath<BrokerMount>({
    pattern: "templates",
    summary: "Built-in service templates.",
    async list({ fields: { after = "", limit = 0 } }) {
      const names = Object.keys(TEMPLATES).filter((name) => name > after);
      return names.sort().slice(0, limit > 0 ? limit : undefined);
    },
  }),
  namesPath<BrokerMount>({
    pattern: "services",
    summary: "Names of all services.",
    list: ({ cachedStorage, fields }) => services.list(cachedStorage, fields),
  }),
  definePath<BrokerMount>()(serviceFields, {
    pattern: "services/:name",
    keepsOmitted: true,
    takesBounds: true,
    summary: "An API that applications use without seeing its credential.",
    description:
      "Tokens with update on `use/NAME` can send requests to the service through a proxy, which inserts the credential. Writing a service requires read access to its source, and the service works only while its last writer keeps that access.",
    exists: (_mount, call) => services.has(call.cachedStorage, nameOf(call)),
    storedSource: (_mount, call) => services.find(call.cachedStorage, nameOf(call))?.source,
    operations: {
      read: reads((_mount, call) => {
        const service = services.find(call.cachedStorage, nameOf(call));
        return service && { data: { ...serviceSettings.describe(service), author: service.author.name } };
      }),
      update: writes(saveService, { summary: "Create a service, or update the given settings." }),
      delete: writes(deleteService, {
        summary: "Delete a service. Dynamic credentials are revoked with the tokens of their applications.",
      }),
    },
  }),
];

const HEADER_NAMES = /^[\w!#$%&'*+.^`|~-]+(?: *, *[\w!#$%&'*+.^`|~-]+)*$/;
const NO_SOURCES: readonly string[] = ["cubbyhole", "identity", "system", "token"];
const TOKEN_BOUND =
  "The service stops working when your token expires or is revoked. To avoid this, write it with the token of a login, such as AppRole or userpass";

async function saveService(_mount: BrokerMount, call: WriteCall<typeof serviceFields>): Promise<undefined> {
  const { cachedStorage, fields: sent } = call;
  // First, because validating oversized rules would stall the thread.
  requireBounded(sent);
  const stored = services.find(cachedStorage, nameOf(call));
  if (!stored && nameOf(call).length > MAX_NAME_LENGTH)
    throwInvalid(`name: at most ${MAX_NAME_LENGTH} characters`);
  const before: Settings = stored ?? serviceSettings.first;
  const service = serviceSettings.after(withTemplate(before, sent.template), sent);
  requireWhole(service);
  if (!isRestoring(call.request)) requireEffectiveRules(service, before);
  sent.hosts?.forEach(requireValidPort);
  if (service.place === "header" && sent.place_name && !HEADER_NAMES.test(sent.place_name))
    throwInvalid("place_name: expected a header name, such as X-Api-Key");
  const others = call.subRequests();
  if (NO_SOURCES.includes(others.mountOf(service.source)?.type ?? ""))
    throwInvalid(
      "source: cubbyhole/, identity/, sys/ and auth/token/ cannot be sources, since they depend on the caller",
    );
  if (others.isInChildNamespace(service.source))
    throwInvalid("source: the path is in a child namespace; create the service in that namespace");
  const credential = await storedCredential(others, service);
  if (credential === "nothing") call.warn("The source does not exist yet");
  if (typeof credential === "object")
    for (const warning of warningsOf(credential.text, service)) call.warn(warning);
  const start = TEMPLATES[service.template]?.form;
  const length = typeof credential === "object" ? credential.text.length : start?.length;
  const placeholder = service.placeholder || placeholderOf(start?.start, length);
  requireSafeVariables(service.variables, placeholder);
  if (!others.outlivesToken({ gives: { paths: [service.source], capabilities: ["read"] } }))
    call.warn(TOKEN_BOUND);
  services.write(cachedStorage, nameOf(call), { ...service, placeholder, author: others.delegator() });
}

function* warningsOf(credential: string, service: Settings): Generator<string> {
  const { place } = service;
  const pair = basicPairOf(service, credential);
  if (pair)
    yield `The credential is an encoded Basic pair, and the proxy redacts its ${pair.secretHalf}. If the other half is the secret, store only that half and use place=basic`;
  else if (place === "header" && /[ ;,:|]|=[^=]/.test(credential.trim()))
    yield "The credential seems to have several parts. The proxy may not redact one that the API repeats alone, or may redact unrelated text. Store only the secret, and put the rest in place_format";
  if ((pair?.secret ?? credential).length < SHORT_CREDENTIAL)
    yield `The credential is shorter than ${SHORT_CREDENTIAL} characters: the proxy also redacts unrelated text that matches it`;
  // Not an error: the source can change, and a Basic header encodes any character.
  if (place === "header" && !isHeaderValue(credential))
    yield "The credential has a line break or another character that a header cannot carry: the proxy rejects requests that need it there";
}

function requireValidPort(host: string): void {
  const port = Number(host.split(":")[1] ?? 443);
  if (port < 1 || port > 65_535) throwInvalid("hosts: a port must be between 1 and 65535");
}

function requireSafeVariables(names: readonly string[], placeholder: string): void {
  for (const name of names) {
    const problem = variableProblem(name, placeholder);
    if (problem !== undefined) throwInvalid(`variables: ${problem}`);
  }
}

/** Also deletes its approvals, which would otherwise apply to a new service of the same name. */
async function deleteService(_mount: BrokerMount, call: WriteCall<typeof serviceFields>): Promise<undefined> {
  // The read makes a concurrent approval request a conflict.
  if (services.find(call.cachedStorage, nameOf(call))) services.delete(call.cachedStorage, nameOf(call));
  await deleteApprovalsOf(call.storage, nameOf(call));
}

/** A new template replaces the destination and the credential's form, but must not lift a restriction. */
function withTemplate(before: Settings, name: string | undefined): Settings {
  const template = name && name !== before.template ? TEMPLATES[name] : undefined;
  if (!template) return before;
  const { form, ...known } = template;
  const { source, sourceField, methods, paths, approve, approvalTtlSeconds } = before;
  return {
    ...serviceSettings.first,
    ...known,
    source,
    sourceField,
    methods,
    paths,
    approve,
    approvalTtlSeconds,
  };
}

/** Every proxied request is matched against all rules. */
const MAX_RULES = 1000;
const MAX_TOTAL_LENGTH = 100_000;
const MAX_LENGTHS = {
  hosts: 261,
  methods: 20,
  paths: 8192,
  approve: 8192,
  allowed_addresses: 64,
  variables: 256,
} as const;
const MAX_TEXT_LENGTH = 8192;

function requireBounded(sent: Call["fields"]): void {
  for (const field of ["placeholder", "place_name", "place_format", "username"] as const)
    if ((sent[field] ?? "").length > MAX_TEXT_LENGTH)
      throwInvalid(`${field}: at most ${MAX_TEXT_LENGTH} characters`);
  for (const [field, longest] of Object.entries(MAX_LENGTHS)) {
    const rules = sent[field as keyof typeof MAX_LENGTHS] ?? [];
    if (rules.length > MAX_RULES) throwInvalid(`${field}: at most ${MAX_RULES} entries`);
    if (rules.some((rule) => rule.length > longest))
      throwInvalid(`${field}: an entry has at most ${longest} characters`);
    if (rules.join("").length > MAX_TOTAL_LENGTH)
      throwInvalid(`${field}: at most ${MAX_TOTAL_LENGTH} characters in total`);
  }
}

/** Segments of non-canonical paths. Policies match only one spelling. */
const ODD_PARTS: readonly string[] = ["", ".", ".."];

function requireWhole({ hosts, source, place, placeName }: Settings): void {
  if (hosts.length === 0) throwInvalid("hosts is required");
  if (source === "") throwInvalid("source is required: the path of the credential");
  if (source.split("/").some((part) => ODD_PARTS.includes(part)))
    throwInvalid("source: expected a path with its mount, such as secret/data/github");
  if (place === "query" && placeName === "")
    throwInvalid("place_name is required: the name of the query parameter");
}
