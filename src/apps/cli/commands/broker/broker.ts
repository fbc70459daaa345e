// `broker`: programs use secrets that they never see. `broker add` keeps a credential and describes the API
// that takes it. The engine and the mount for credentials are enabled when they are missing.
import { textFlag } from "#lib/base/flags/flag.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { askHidden, readOneValue } from "../../input/ask.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { cleanPath } from "../../input/paths.ts";
import { DEFAULT_MOUNT, missingPolicies } from "./policies.ts";
import { run } from "./run.ts";
import { CREDENTIALS, writeService, writeWithCredential } from "./store-service.ts";

const flags = {
  mount: textFlag("Mount path of the broker secrets engine. The default is broker."),
  template: textFlag(
    'Service template to use; "vault list broker/templates" lists them. The default is NAME.',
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
  async run(call) {
    const name = call.argument(0);
    const mount = cleanPath(call.flags.mount ?? DEFAULT_MOUNT);
    const given = await readDataArguments(call.terminal, call.args.slice(1));
    const policies = await missingPolicies(call, mount, name);
    await enable(call, mount, { type: "broker" });
    const template = call.flags.template ?? (await knownTemplate(call, mount, name));
    const place = given.place ?? (template === "aws" ? "aws" : undefined);
    const service = { mount, name, settings: { ...(template !== undefined && { template }), ...given } };
    if (given.source === undefined) {
      const credential = await askCredential(call, name, place === "aws");
      await enable(call, CREDENTIALS, { type: "kv", options: { version: "2" } });
      await writeWithCredential(call, service, credential);
    } else await writeService(call, service);
    for (const [created, policy] of policies) {
      await call.post(`Error writing the policy ${created}`, `sys/policies/acl/${created}`, { policy });
      if (created.includes("@")) call.say(`Created the policy ${created} for ${mount}/`);
    }
    const flag = mount === DEFAULT_MOUNT ? "" : ` ${shellWord(`-mount=${mount}`)}`;
    call.say(`Success! Applications can now use ${name}: ${call.program} broker run${flag} -- PROGRAM`);
  },
});

async function askCredential(call: AddCall, name: string, isAws: boolean): Promise<JsonObject> {
  return isAws
    ? { access_key: await ask(call, "Access key"), secret_key: await ask(call, "Secret key") }
    : { credential: await ask(call, `Credential for ${name}`) };
}

async function ask(call: AddCall, what: string): Promise<string> {
  if (!call.terminal.stdinIsTty && !what.endsWith(" key")) return await readOneValue(call);
  return await askHidden(
    call,
    `${what} (will be hidden): `,
    "store the credential in a secret and pass source=PATH",
  );
}

async function enable(call: AddCall, path: string, body: JsonObject): Promise<void> {
  const mounts = await call.readExisting("Error listing secrets engines", "sys/mounts");
  if (isJsonObject(mounts?.data?.[`${path}/`])) return;
  await call.post(`Error enabling ${path}/`, `sys/mounts/${path}`, body);
  call.say(`Enabled ${path}/`);
}

/** @returns `undefined` for an API of one's own */
async function knownTemplate(call: AddCall, mount: string, name: string): Promise<string | undefined> {
  const { data } = (await call.list("Error listing service templates", `${mount}/templates`)) ?? {};
  return Array.isArray(data?.keys) && data.keys.includes(name) ? name : undefined;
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
