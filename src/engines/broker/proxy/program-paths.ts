// broker/proxy/session, fetch and approval: the proxy presents the token of the application that it serves.
// Both tokens must allow the use; neither alone gets a credential.

import { INVALID_TOKEN, isPlainDenial, PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { MAX_COMBINED_SERVICES, TOO_MANY_SERVICES } from "#lib/broker/broker-policies.ts";
import { fieldsIn } from "#sdk/framework/secret-fields.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { boolean, secret, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { EntitlingUpdate, SubRequests } from "#sdk/logical/sub-requests.ts";
import { findApproval } from "../approvals/approval.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { describeService, digestOf, type Service, services } from "../services/service.ts";
import { type Credential, credentialIn, isStored, requireFields } from "../use/credential.ts";
import { leasedCredential } from "../use/leased-credential.ts";
import { usableServices, usePathOf } from "../use/usable.ts";
import { programOf, rememberedSeconds } from "../use/use.ts";
import { ANY_VALUE, useFields } from "../use/use-paths.ts";

const sessionFields = {
  token: secret("The application's token."),
  address: text("The application's IP address."),
};
const fetchFields = {
  ...sessionFields,
  ...useFields,
  has_override: boolean("A header, query parameter or other credential may override the method or path."),
  combined_with: textList(
    `The other services whose credentials the request gets, at most ${MAX_COMBINED_SERVICES - 1}.`,
  ),
  digest: text("Digest of the service as the proxy has cached it. An outdated one is rejected."),
};
const approvalFields = {
  ...sessionFields,
  id: text("ID of the approval."),
  digest: text("Digest of the service as the proxy has cached it."),
};
type Call = ReadCall<typeof fetchFields>;

interface Fetch {
  readonly mount: BrokerMount;
  readonly call: Call;
  readonly use: EntitlingUpdate;
}

/** Proxies recognize this text. */
const SERVICE_CHANGED = "the service has changed: retry the request";

export const programPaths = [
  definePath<BrokerMount>()(sessionFields, {
    pattern: "proxy/session",
    summary: "The identity of an application and the services that it may use.",
    operations: { update: reads(describeSession) },
  }),
  definePath<BrokerMount>()(fetchFields, {
    pattern: "proxy/fetch/:name",
    // Its sub-requests commit separately.
    isTransactional: false,
    summary: "The credential for one request of an application.",
    operations: { update: writes(fetchCredential) },
  }),
  definePath<BrokerMount>()(approvalFields, {
    pattern: "proxy/approval/:id",
    summary: "Whether a request of an application still waits for approval.",
    operations: { update: reads(describeApproval) },
  }),
];

/** Grants nothing: the proxy must fetch the credential again once this is false. */
async function describeApproval(
  _mount: BrokerMount,
  call: ReadCall<typeof approvalFields>,
): Promise<Response> {
  const { caller } = await programIn(call);
  const approval = findApproval(call.storage, call.fields.id ?? "", call.nowMs);
  const isUndecided = approval?.program.accessor === caller.accessor && !approval.decision;
  const service = isUndecided ? services.find(call.cachedStorage, approval.use.service) : undefined;
  return { data: { is_pending: service !== undefined && digestOf(service) === call.fields.digest } };
}

async function describeSession(mount: BrokerMount, call: ReadCall<typeof sessionFields>): Promise<Response> {
  const program = await programIn(call);
  const { accessor, name } = programOf(program.caller);
  const usable = await usableServices(mount, call.cachedStorage, program);
  return {
    data: {
      accessor,
      display_name: name,
      ttl: rememberedSeconds(program.caller, call.nowMs),
      services: Object.fromEntries(usable.map(([one, service]) => [one, describeService(service)])),
    },
  };
}

/** One read and no writes, so it is never retried: each use of the application's token counts. */
async function fetchCredential(mount: BrokerMount, call: Call): Promise<Response> {
  const {
    name = "",
    host = "",
    method = "",
    path = "",
    digest: cached,
    combined_with: others = [],
  } = call.fields;
  if (others.length >= MAX_COMBINED_SERVICES) throwInvalid(`combined_with: ${TOO_MANY_SERVICES}`);
  const program = await programIn(call);
  const service = services.find(call.cachedStorage, name);
  // Checked first, so that the proxy's retry costs no token use or one-time approval.
  if (service && cached && cached !== digestOf(service)) throw rejection(SERVICE_CHANGED);
  if (call.fields.has_override) requireUnrestricted(program, usePathOf(mount, name), host);
  const use = { path: usePathOf(mount, name), parameters: new Map(Object.entries({ host, method, path })) };
  if (service) await requireCombinable(program, service, { mount, call, use });
  const result = await program.update(use.path, use.parameters).catch((error) => {
    throw aboutProgram(error);
  });
  const { approval, ttl, digest } = result?.data ?? {};
  if (approval !== undefined)
    throw rejection(`the request waits for approval ${approval}: an approver must allow it`);
  // Otherwise one version's rules could release another version's credential.
  if (!service || digest !== digestOf(service)) throw rejection(SERVICE_CHANGED);
  const lent = await asDelegator(program, service, use);
  const credential = isStored(lent, service)
    ? await storedCredential(lent, service)
    : await issuedCredential(program, service, { mount, call, use });
  // The source may by now hold a credential for other hosts. A second read of `call` would cause a retry.
  await mount.commitPart(({ cachedStorage }) => {
    const current = services.find(cachedStorage, name);
    if (!current || digestOf(current) !== digest) throw rejection(SERVICE_CHANGED);
  });
  return { data: { ...credential, ttl } };
}

async function storedCredential(lent: SubRequests, service: Service): Promise<Credential> {
  const response = await lent.read(service.source).catch(throwLostAccess);
  return credentialIn(requireFields(fieldsIn(lent, service.source, response)), service);
}

/**
 * Another service's credential can probe this one through its redaction. That is harmless only if its author
 * could read this credential anyway.
 */
async function requireCombinable(
  program: SubRequests,
  { source }: Service,
  { mount, call, use }: Fetch,
): Promise<void> {
  const { name, combined_with: others = [] } = call.fields;
  // An application that may not use the service gets that error instead.
  if (others.length === 0 || !program.may("update", use.path, use.parameters)) return;
  for (const other of others) {
    const author = await authorOf(mount, other);
    if (!author) throw rejection(SERVICE_CHANGED);
    if (!(await readerOf(program, { author, source }, use)))
      throw rejection(
        `one request cannot use both ${name} and ${other}, because the author of ${other} may not read the source of ${name}, or a policy of the client denies it: write both services as a user who can read both sources`,
      );
  }
}

/** Not read through the request, whose retry would consume another token use or one-time approval. */
async function authorOf(mount: BrokerMount, name: string): Promise<Service["author"] | undefined> {
  let author: Service["author"] | undefined;
  await mount.commitPart(({ cachedStorage }) => {
    author = services.find(cachedStorage, name)?.author;
  });
  return author;
}

/** A method override can turn a request into any other, so the application's policies must allow them all. */
function requireUnrestricted(program: SubRequests, usePath: string, host: string): void {
  const anyRequest = new Map(Object.entries({ host, method: ANY_VALUE, path: ANY_VALUE }));
  if (!program.may("update", usePath, anyRequest))
    throw rejection("the application's policies do not allow a request that overrides its method or path");
}

async function issuedCredential(
  program: SubRequests,
  service: Service,
  { mount, call, use }: Fetch,
): Promise<Credential> {
  const { accessor, hasCountedUses } = program.caller;
  // Counting the use changed the token that the credential's lease will belong to.
  const paths = await asDelegator(hasCountedUses ? await programIn(call) : program, service, use);
  const key = `${accessor}/${call.fields.name}`;
  return await leasedCredential({ mount, request: call.request, paths, key }, service).catch(throwLostAccess);
}

function throwLostAccess(error: unknown): never {
  if (!(error instanceof VaultError) || error.code !== "permission_denied") throw error;
  throw rejection(
    "the proxy, the application or the author of the service lost access during the request",
    error.cause,
  );
}

/** @throws VaultError permission_denied */
async function programIn(call: ReadCall<typeof sessionFields>): Promise<SubRequests> {
  const { token, address = "" } = call.fields;
  if (!token || token.length === 0 || address === "")
    throwInvalid("the application's token and address are required");
  try {
    return await call.subRequestsOf({ token, address });
  } catch (error) {
    throw aboutProgram(error);
  }
}

/** @throws VaultError permission_denied */
async function asDelegator(
  program: SubRequests,
  service: Service,
  use: EntitlingUpdate,
): Promise<SubRequests> {
  const lent = await readerOf(program, service, use);
  if (lent) return lent;
  throw rejection(
    "the author of the service may no longer read its source, or a policy of the client denies it. If the author used a token that has ended, such as a root token, or wrote it with an early version and has not logged in for 30 days, write the service again",
  );
}

/** Requests with the author's permissions, if they allow reading the source. */
async function readerOf(
  program: SubRequests,
  { author, source }: Pick<Service, "author" | "source">,
  use: EntitlingUpdate,
): Promise<SubRequests | undefined> {
  try {
    const lent = await program.onBehalfOf(author, use);
    return lent.may("read", source) ? lent : undefined;
  } catch (error) {
    if (error instanceof VaultError) return undefined;
    throw error;
  }
}

/** The proxy would attribute "invalid token" or a plain denial to its own token and log in again. */
function aboutProgram(error: unknown): unknown {
  if (!(error instanceof VaultError) || error.code !== "permission_denied") return error;
  const { message, cause } = error;
  if (message.includes(INVALID_TOKEN)) return rejection("the application's token is not valid here", cause);
  const isPlain = isPlainDenial(message) || message.includes(PERMISSION_DENIED);
  return isPlain
    ? rejection("the application's policies do not allow this use of the service", cause)
    : error;
}

function rejection(message: string, cause: unknown = message): VaultError {
  return new VaultError("permission_denied", message, { cause });
}
