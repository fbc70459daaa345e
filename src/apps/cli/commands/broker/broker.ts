// `broker`: lets applications use secrets without seeing them. `broker add` stores a credential and describes
// the API that accepts it, enabling the engine and the credential mount if needed.

import { type FlagSet, textFlag } from "#lib/base/flags/flag.ts";
import { PLAIN_NAME } from "#lib/base/plain-name.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { DEFAULT_MOUNT } from "#lib/broker/broker-policies.ts";
import { isJsonObject, type JsonObject, objectOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { cleanPath } from "../../input/paths.ts";
import { promptHidden, readOneValue } from "../../input/prompt.ts";
import { printWarnings } from "../../output/print.ts";
import { ignoreFailure, missingPolicies } from "./policies.ts";
import { run } from "./run.ts";

const flags = {
  mount: textFlag("Mount path of the broker secrets engine. The default is broker."),
  template: textFlag(
    'Service template to use; "vault list broker/templates" lists them. The default for a new service is NAME.',
  ),
};
type AddCall = Call<typeof flags>;

const add = defineCommand({
  summary: "Add a service and store its credential",
  usage: "[options] NAME [K=V...]",
  description: [
    "Prompts for the credential, stores it in the cluster, and lets applications use it through the broker's proxy. K=V pairs override the template's settings or define a custom service.",
    "With source=PATH, the broker reads the credential from that path and does not prompt. If standard input is not a terminal, it is read as the credential.",
  ],
  examples: [
    ["Add a GitHub token:", "broker add github"],
    ["Allow only GET requests:", "broker add github methods=GET"],
    ["Add a custom API:", "broker add stock hosts=stock.example.com variables=STOCK_TOKEN"],
    ["Use an existing secret:", "broker add openai source=secret/data/openai"],
  ],
  flags,
  output: "plain",
  takesData: true,
  isNeverWrapped: true,
  async run(call) {
    const name = call.argument(0);
    if (!PLAIN_NAME.test(name))
      throw new CliError(
        `${JSON.stringify(name)} is not a valid service name: start with a letter, digit or _, and use only those and . @ -`,
      );
    const mount = cleanPath(call.flags.mount ?? DEFAULT_MOUNT);
    const given = await readDataArguments(call.terminal, call.args.slice(1));
    const policies = await missingPolicies(call, mount, name);
    await enable(call, mount, { type: "broker" });
    const stored = await storedService(call, mount, name);
    const template =
      call.flags.template ?? given.template ?? (await inferredTemplate(call, { mount, name }, stored));
    const settings: JsonObject = { ...(template !== undefined && { template }), ...given };
    const service = { mount, name, settings, before: typeof stored === "object" ? stored : {} };
    if (given.source === undefined) {
      const credential = await askCredential(call, name, isForAws(service));
      await enable(call, CREDENTIALS, { type: "kv", options: { version: "2" } });
      await writeWithCredential(call, service, credential);
    } else printWarnings(call, await writeService(call, withoutTypedField(service)));
    for (const [created, policy] of policies) {
      await call.post(`Error writing the policy ${created}`, `sys/policies/acl/${created}`, { policy });
      if (created.includes("@")) call.say(`Created the policy ${created} for ${mount}/`);
    }
    const target = { ...call.target, mount: mount === DEFAULT_MOUNT ? undefined : mount };
    const next = commandLine(`${call.program} broker run`, target);
    call.say(`Success! Applications can now use ${name}: ${next} -- PROGRAM`);
  },
});

async function askCredential(call: AddCall, name: string, isAws: boolean): Promise<JsonObject> {
  return isAws
    ? { access_key: await ask(call, "Access key"), secret_key: await ask(call, "Secret key") }
    : { credential: await ask(call, `Credential for ${name}`) };
}

async function ask(call: AddCall, what: string): Promise<string> {
  if (!call.terminal.stdinIsTty && !what.endsWith(" key")) return await readOneValue(call);
  return await promptHidden(
    call,
    `${what} (will be hidden): `,
    "store the credential in a secret and pass source=PATH",
  );
}

async function enable(call: AddCall, path: string, body: JsonObject): Promise<void> {
  const mounts = await call.readExisting("Error listing secrets engines", "sys/mounts");
  const existing = mounts?.data?.[`${path}/`];
  if (isJsonObject(existing)) {
    // Another engine may accept the same writes, and overwrite a secret.
    if (engineOf(existing) === engineOf(body)) return;
    throw new CliError(`${path}/ must be a ${engineOf(body)} mount, but its type is ${engineOf(existing)}`);
  }
  await call.post(`Error enabling ${path}/`, `sys/mounts/${path}`, body);
  call.say(`Enabled ${path}/`);
}

function engineOf({ type, options }: JsonObject): string {
  return type === "kv" ? `kv-v${textOf(objectOf(options).version) || 1}` : textOf(type);
}

type StoredService = JsonObject | "missing" | "denied";

async function storedService(call: AddCall, mount: string, name: string): Promise<StoredService> {
  try {
    return (
      (await call.read(`Error reading the service ${name}`, `${mount}/services/${name}`))?.data ?? "missing"
    );
  } catch (error) {
    if (isRejection(error)) return "denied";
    throw error;
  }
}

/**
 * Only for a new service: a template would replace the hosts of an existing one that only shares its name.
 * @returns `undefined` for a custom API @throws CliError
 */
async function inferredTemplate(
  call: AddCall,
  { mount, name }: Pick<NewService, "mount" | "name">,
  stored: StoredService,
): Promise<string | undefined> {
  if (typeof stored === "object") return undefined;
  const { data } = (await call.list("Error listing service templates", `${mount}/templates`)) ?? {};
  if (!textsOf(data?.keys).includes(name)) return undefined;
  if (stored === "missing") return name;
  throw new CliError(
    `You may not read the service ${name}, which may already exist: pass -template=${name} to use the template's hosts, or -template= to keep the service's hosts`,
  );
}

export const group: CommandGroup = {
  description:
    "Lets applications use credentials without seeing them. They hold placeholders, which a proxy replaces with the real credentials in their requests.",
  examples: [
    ["Add a GitHub token:", "broker add github"],
    ["Run an application that can use it:", "broker run -- claude"],
  ],
  entries: { add, run },
};

/** A kv mount for credentials that users type in. */
const CREDENTIALS = "broker-credentials";

interface NewService {
  readonly mount: string;
  readonly name: string;
  readonly settings: JsonObject;
  /** The stored settings; empty for a new service. */
  readonly before: JsonObject;
}

function isForAws({ settings, before }: NewService): boolean {
  const { place, template } = settings;
  if (place !== undefined) return place === "aws";
  return template && template !== before.template ? template === "aws" : before.place === "aws";
}

/** The field name of a typed credential does not apply to another source. */
function withoutTypedField(service: NewService): NewService {
  const { settings, before } = service;
  const isOwn = (source: unknown): boolean => textOf(source).startsWith(`${CREDENTIALS}/`);
  const isStale = isOwn(before.source) && !isOwn(settings.source);
  return isStale ? { ...service, settings: { source_field: "", ...settings } } : service;
}

/** @returns the server's warnings */
async function writeService(
  call: Call<FlagSet>,
  { mount, name, settings }: NewService,
): Promise<readonly string[]> {
  const written = await call.post(`Error writing the service ${name}`, `${mount}/services/${name}`, settings);
  return written?.warnings ?? [];
}

/**
 * Overwrites a credential only for the same service and hosts. Otherwise the service moves to a new secret,
 * so that neither a failure nor a request between the two writes sends it to the wrong hosts.
 */
async function writeWithCredential(
  call: Call<FlagSet>,
  service: NewService,
  credential: JsonObject,
): Promise<void> {
  const { mount, name, settings, before } = service;
  const usual = `${CREDENTIALS}/data/${mount === DEFAULT_MOUNT ? "" : `${mount}/`}${name}`;
  const field = "credential" in credential ? { source_field: "credential" } : {};
  const pointTo = (source: string) =>
    writeService(call, { ...service, settings: { source, ...field, ...settings } });
  const current = textOf(before.source);
  if ([current, current.replace(/@\d+$/, "")].includes(usual) && keepsDestination(before, settings)) {
    // The mount or the secret may have cas_required.
    const stored = await call.read(`Error reading ${current}`, current);
    const options = { cas: objectOf(stored?.data?.metadata).version ?? 0 };
    await pointTo(current);
    await call.post(`Error writing ${current}`, current, { data: credential, options });
    // The warnings of the first write describe the previous credential.
    printWarnings(call, await pointTo(current));
    return;
  }
  const source = await createSecret(call, usual, credential);
  const warnings = await pointTo(source).catch(async (error: unknown) => {
    // After a timeout the service may be using it. After a rejection it would only occupy the usual path.
    if (!(isRejection(error) && (await deleteSecret(call, source))))
      call.warn(`The credential remains in ${source}.`);
    throw error;
  });
  printWarnings(call, warnings);
  if (source !== usual) call.say(`Stored the credential in ${source}, because ${usual} already exists`);
}

function isRejection(error: unknown): boolean {
  return (
    error instanceof CliError && error.cause instanceof ApiError && [400, 403].includes(error.cause.status)
  );
}

/** @returns whether the deletion was allowed */
async function deleteSecret(call: Call<FlagSet>, source: string): Promise<boolean> {
  const deleting = call.delete("", source.replace("/data/", "/metadata/"));
  return (await deleting.then(() => true, ignoreFailure)) ?? false;
}

function keepsDestination(before: JsonObject, settings: JsonObject): boolean {
  const list = (value: JsonObject[string] | undefined): string =>
    typeof value === "string" ? value : textsOf(value).join();
  return ["template", "hosts", "place"].every(
    (field) => settings[field] === undefined || list(settings[field]) === list(before[field]),
  );
}

/** @returns its path */
async function createSecret(call: Call<FlagSet>, usual: string, data: JsonObject): Promise<string> {
  const create = async (path: string): Promise<string> => {
    await call.post(`Error writing ${path}`, path, { data, options: { cas: 0 } });
    return path;
  };
  return await create(usual).catch((error: unknown) => {
    if (error instanceof CliError && error.message.includes("check-and-set"))
      return create(`${usual}@${Date.now()}`);
    throw error;
  });
}
