import { realpath, rename, rm, stat, writeFile } from "node:fs/promises";
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { allPages } from "#lib/base/list-pages.ts";
import { decodeText, placeOfFault, withLineFeeds } from "#lib/base/text-file.ts";
import type { Query } from "#lib/client/server-address.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand, lazyCommand } from "../../command.ts";
import { readFileOr, readTextFile } from "../../input/text.ts";
import { printSuccess, printValue } from "../../output/print.ts";
import { escapeControls, plainText } from "../../output/text.ts";
import { temporaryPath } from "../../temporary-path.ts";

export const list = defineCommand({
  summary: "List the policies",
  description: "Lists the names of the policies.",
  examples: [["List the policies:", "policy list"]],
  output: "format",
  async run(call) {
    // Every server has policies, so a 404 is an error here, unlike with client.list.
    const pages = await call.request("Error listing policies", (client) =>
      allPages((after) => {
        const query: Query = [...(after === undefined ? [] : [["after", after] as const]), ["list", "true"]];
        return client.envelope({ method: "GET", path: "sys/policies/acl", query });
      }),
    );
    const names = pages.flatMap(({ data }) =>
      Array.isArray(data?.keys) ? data.keys.map((key) => plainText(key)) : [],
    );
    if (call.format !== "table") return await printValue(call, names);
    for (const name of names) call.say(name);
  },
});

export const read = defineCommand({
  summary: "Print a policy",
  usage: "[options] NAME",
  description: "Prints the text of a policy.",
  examples: [["Print the default policy:", "policy read default"]],
  output: "format",
  predict: ["policy"],
  async run(call) {
    const name = policyName(call);
    const response = await call.read(`Error reading policy named ${name}`, `sys/policies/acl/${name}`);
    const policy = response?.data?.policy;
    // The root policy has no text.
    if (policy === undefined || policy === "") throw new CliError(`No policy named: ${name}`, 2);
    if (call.format !== "table") return await printValue(call, { policy });
    call.say(escapeControls(plainText(policy).trim()));
  },
});

export const write = defineCommand({
  summary: "Write a policy from a file",
  usage: "[options] NAME PATH",
  description: 'Creates or replaces a policy with the text of a file, or of standard input when PATH is "-".',
  examples: [
    ["From a file:", "policy write app app.hcl"],
    ["From standard input:", "{program} policy write app - < app.hcl"],
  ],
  output: "plain",
  predict: ["policy", "file"],
  async run(call) {
    // Vault's command has this exit code.
    const text = await readTextFile(call.terminal, call.argument(1).trim(), "policy file", 2);
    const policy = withLineFeeds(text);
    const name = policyName(call);
    const response = await call.write("Error uploading policy", `sys/policies/acl/${name}`, { policy });
    printSuccess(call, response, `Success! Uploaded policy: ${name}`);
  },
});

const deletePolicy = defineCommand({
  summary: "Delete a policy",
  usage: "[options] NAME",
  description:
    'Deletes a policy. Tokens with this policy lose its permissions immediately. "root" and "default" cannot be deleted.',
  examples: [["Delete the policy app:", "policy delete app"]],
  output: "plain",
  predict: ["policy"],
  async run(call) {
    const name = policyName(call);
    const response = await call.delete(`Error deleting ${name}`, `sys/policies/acl/${name}`);
    printSuccess(call, response, `Success! Deleted policy: ${name}`);
  },
});

/** Policy names are lower case. */
function policyName(call: Call<FlagSet>): string {
  const given = call.argument(0).trim();
  const name = given.toLowerCase();
  if (name !== given) call.warn(`Policy name was converted from "${given}" to "${name}"`);
  return name;
}

const fmt = defineCommand({
  summary: "Format a policy file",
  usage: "[options] PATH",
  description: "Formats a local policy file with standard indentation and alignment. Comments are kept.",
  examples: [["Format a file:", "policy fmt my-policy.hcl"]],
  output: "plain",
  predict: ["file"],
  isLocal: true,
  async run(call) {
    const path = call.argument(0).trim();
    const bytes = await readFileOr(path, (reason) => new CliError(`Error reading source file: ${reason}`));
    const text = decodeText(bytes);
    if (text === undefined) {
      throw new CliError(`${path} is not UTF-8 text${placeOfFault(bytes)}: save it as UTF-8`);
    }
    const { formatPolicy } = await import("./format-hcl.ts");
    const formatted = formatPolicy(text);
    // Compared as bytes, since the encoding may also change.
    if (!bytes.equals(Buffer.from(formatted))) await replaceFile(path, formatted);
    call.say(`Success! Formatted policy: ${path}`);
  },
});

/** Replaces the file atomically: a full disk must not destroy a policy. */
async function replaceFile(path: string, text: string): Promise<void> {
  // Replaces the target of a link, not the link.
  const target = await realpath(path).catch(() => path);
  const temporary = temporaryPath(target);
  try {
    const found = await stat(target);
    if (!found.isFile()) throw new Error("it is not a file");
    await writeFile(temporary, text, { flag: "wx", mode: found.mode & 0o777, flush: true });
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true });
    throw new CliError(`Error writing ${path}: ${error instanceof Error ? error.message : error}`, 1, error);
  }
}

export const group: CommandGroup = {
  description: "Manages policies, which define the allowed operations for each path.",
  examples: [
    ["List the policies:", "policy list"],
    ["Write a policy from a file:", "policy write app app.hcl"],
    ["Read it:", "policy read app"],
  ],
  entries: {
    delete: deletePolicy,
    fmt,
    list,
    read,
    test: lazyCommand(
      "Test policy files, or replay an audit log against them",
      () => import("./test-command.ts"),
      "test",
    ),
    write,
  },
};
