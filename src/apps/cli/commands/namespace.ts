import { pairsFlag, switchFlag, textsFlag } from "#lib/base/flags/flag.ts";
import type { Json } from "#lib/client/json-text.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath } from "../input/paths.ts";
import { nothingListed, printData, printListing, printSuccess, printWarnings } from "../output/print.ts";
import { plainText } from "../output/text.ts";

const create = defineCommand({
  summary: "Create a namespace",
  usage: "[options] PATH",
  description: "Creates a child of the current namespace.",
  examples: [
    ["Create a namespace with custom metadata:", "namespace create -custom-metadata=owner=payments team-a"],
  ],
  flags: { "custom-metadata": pairsFlag("Custom metadata of the namespace. Can be given multiple times.") },
  async run(call) {
    const path = cleanPath(call.argument(0));
    const body = { custom_metadata: call.flags["custom-metadata"] };
    const response = await call.post("Error creating namespace", `sys/namespaces/${path}`, body);
    if (response?.data === undefined)
      throw new CliError("Error creating namespace: the server's response is empty", 2);
    return await printData(call, response.data);
  },
});

export const list = defineCommand({
  summary: "List child namespaces",
  description: "Lists the children of the current namespace.",
  examples: [
    ["List the children:", "namespace list"],
    ["List them with details:", "namespace list -detailed"],
  ],
  flags: { detailed: switchFlag("Show IDs and metadata.") },
  output: "format",
  async run(call) {
    const path = "sys/namespaces";
    const envelope = await call.list("Error listing namespaces", path);
    if (envelope?.data === undefined) {
      throw nothingListed(call, "No namespaces found");
    }
    return await printListing(call, envelope, { path, detailed: call.flags.detailed });
  },
});

const lookup = defineCommand({
  summary: "Show a namespace",
  usage: "[options] PATH",
  description: "Shows the ID and metadata of a child namespace.",
  examples: [["Look up a namespace:", "namespace lookup team-a"]],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const response = await call.read("Error looking up namespace", `sys/namespaces/${path}`);
    if (response?.data === undefined) throw new CliError("Namespace not found", 2);
    printWarnings(call, response.warnings);
    return await printData(call, response.data);
  },
});

export const patch = defineCommand({
  summary: "Change the metadata of a namespace",
  usage: "[options] PATH",
  description: "Adds, changes and removes custom metadata of a child namespace.",
  examples: [
    [
      "Change one key and remove another:",
      "namespace patch -custom-metadata=owner=web -remove-custom-metadata=old team-a",
    ],
  ],
  flags: {
    "custom-metadata": pairsFlag("Custom metadata to add or change. Can be given multiple times."),
    "remove-custom-metadata": textsFlag("Custom metadata key to remove. Can be given multiple times."),
  },
  async run(call) {
    const path = cleanPath(call.argument(0));
    const removed = call.flags["remove-custom-metadata"].map((key): [string, Json] => [key, null]);
    const changes = { ...call.flags["custom-metadata"], ...Object.fromEntries(removed) };
    if (Object.keys(changes).length === 0)
      throw new CliError("Must supply -custom-metadata or -remove-custom-metadata");
    const response = await call.patch("Error patching namespace", `sys/namespaces/${path}`, {
      custom_metadata: changes,
    });
    if (response?.data === undefined) throw new CliError("Namespace not found", 2);
    return await printData(call, response.data);
  },
});

const deleteNamespace = defineCommand({
  summary: "Delete a namespace",
  usage: "[options] PATH",
  description: "Deletes a child namespace with everything in it. The server deletes it in the background.",
  examples: [["Delete a namespace:", "namespace delete team-a"]],
  flags: {
    force: switchFlag(
      "Discard leases that cannot be revoked. Their credentials may remain valid in external systems.",
    ),
  },
  output: "plain",
  async run(call) {
    const path = cleanPath(call.argument(0));
    const response = await call.delete(
      "Error deleting namespace",
      `sys/namespaces/${path}`,
      call.flags.force ? [["force", "true"]] : [],
    );
    if (response?.data === undefined) call.say(`Success! Namespace deleted at: ${path}/`);
    else call.say(`Success! Namespace deletion scheduled: ${path}/`);
    printWarnings(call, response?.warnings);
  },
});

const lock = defineCommand({
  summary: "Lock the API of a namespace",
  usage: "[options] [PATH]",
  description: "Blocks all requests to a namespace and its children. The default is the current namespace.",
  examples: [["Lock a namespace:", "namespace lock team-a"]],
  async run(call) {
    const path = cleanPath(call.args[0] ?? "");
    const target = `sys/namespaces/api-lock/lock${path === "" ? "" : `/${path}`}`;
    const response = await call.write("Error locking namespace", target);
    if (response?.data === undefined)
      throw new CliError("Error locking namespace: the server's response is empty", 2);
    if (!call.isHumanReadable) return await printData(call, response.data);
    call.say(`Unlock Key: ${plainText(response.data.unlock_key)}

Namespace is now locked. Please securely store the unlock key printed above.
You must supply it to re-enable access to the namespace; without it, only a
token with sudo can unlock it.`);
  },
});

const unlock = defineCommand({
  summary: "Unlock the API of a namespace",
  usage: "[options] [PATH]",
  description:
    "Allows requests to a locked namespace again. Requires -unlock-key, or a token with sudo. The default is the current namespace.",
  examples: [["Unlock a namespace:", "namespace unlock -unlock-key=… team-a"]],
  output: "format",
  async run(call) {
    const path = cleanPath(call.args[0] ?? "");
    const key = call.shared["unlock-key"];
    const target = `sys/namespaces/api-lock/unlock${path === "" ? "" : `/${path}`}`;
    const response = await call.write(
      "Error unlocking namespace",
      target,
      key === undefined ? {} : { unlock_key: key },
    );
    printSuccess(call, response, "Success! Unlocked the namespace");
  },
});

export const group: CommandGroup = {
  description: "Manages namespaces. Names are relative to the namespace of -namespace or VAULT_NAMESPACE.",
  examples: [
    ["List the children of the current namespace:", "namespace list"],
    ["Create a namespace:", "namespace create team-a"],
    ["Create a child of it:", "namespace create -namespace=team-a staging"],
  ],
  entries: {
    create,
    delete: deleteNamespace,
    list,
    lock,
    lookup,
    patch,
    unlock,
  },
};
