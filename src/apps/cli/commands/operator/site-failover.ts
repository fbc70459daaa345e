// `operator site failover` and `missing-writes`: DR failover, and the writes that it lost.
import { type FlagSet, namesFlag, switchFlag } from "#lib/base/flags/flag.ts";
import {
  isJsonObject,
  type Json,
  type JsonObject,
  objectOf,
  objectsIn,
  textsOf,
} from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { promptKeys, requireTyped } from "../../input/prompt.ts";
import { printData, printTable, printWarnings } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";

export const failoverCommand = defineCommand({
  summary: "Fail over to a DR secondary",
  description: [
    "Promotes the site of the addressed node to primary after the primary is lost. Shows how much data each node has and the last contact with the primary, then asks for confirmation. The node with the most data becomes the leader.",
    "Requires a token with read, update and sudo on sys/site/take-over, or with -keys the unseal or recovery keys. Name each unreachable node of this site with -lost.",
    "If both sites are running, use operator site move instead: it loses no writes.",
  ],
  examples: [
    ["Fail over to the site of node4:", "operator site failover -address=https://node4:8200"],
    ["Fail over without node5, which is lost too:", "operator site failover -lost=node5"],
    ["Cancel an interrupted failover:", "operator site failover -cancel"],
  ],
  flags: {
    cancel: switchFlag(
      "Cancel an interrupted failover and resume replication. Works until a node of this site becomes the leader.",
    ),
    force: switchFlag("Fail over although the primary is still reachable. Its newest writes are lost."),
    keys: switchFlag("Prompt for unseal or recovery keys instead of using a token."),
    lost: namesFlag("Name of a lost node of this site. Can be repeated."),
  },
  isNeverWrapped: true,
  async run(call) {
    const keys = call.flags.keys ? await readKeys(call) : undefined;
    if (call.flags.cancel) return await cancel(call, keys);
    const ask = keys ? askWithKeys(call, keys) : askWithToken(call);
    const view = (await ask(undefined)).data;
    const leader = objectsIn(view.nodes).find(({ leads }) => leads === true);
    if (leader) return alreadyPrimary(call, view, leader);
    await confirm(call, view);
    const wishes = { lost: [...(call.flags.lost ?? [])], force: call.flags.force };
    const { data, warnings } = await ask(wishes);
    printWarnings(call, warnings);
    return await printData(call, data);
  },
});

async function cancel(call: Call<FlagSet>, keys: string[] | undefined): Promise<undefined> {
  const what = "Error canceling the failover";
  let response: Json | undefined;
  if (keys) {
    const client = await call.clientWithoutToken();
    const json = { keys, cancel: true };
    response = await call.attempt(what, client.json({ method: "PUT", path: `${PATH}/with-keys`, json }));
  } else response = await call.request(what, (client) => client.json({ method: "DELETE", path: PATH }));
  printWarnings(call, textsOf(objectOf(response).warnings));
  call.terminal.out("Success! No failover is pending on the reachable nodes of this site.\n");
}

/** Succeeds only for a retry of the failover that has just completed. */
async function alreadyPrimary(call: Call<FlagSet>, view: JsonObject, leader: JsonObject) {
  const state = `this site is already the primary, led by ${plainText(leader.node_id ?? "")}`;
  if (view.recently_failed_over !== true)
    throw new CliError(`${FAILURE}: ${state}. Set -address to a node of the DR secondary.`, 2);
  printWarnings(call, [`${state}: an earlier command completed the failover`]);
  const copies = objectsIn(view.nodes).filter(
    (node) => node !== leader && node.last_term === leader.last_term,
  );
  return await printData(call, {
    leader: leader.node_id ?? "",
    copies: copies.map((node) => node.node_id ?? ""),
  });
}

const FAILURE = "Error failing over";
const PATH = "sys/site/take-over";

/** Reads the state of the site, or fails over with these options. */
type Ask = (wishes: JsonObject | undefined) => Promise<{ data: JsonObject; warnings: string[] }>;

function askWithToken(call: Call<FlagSet>): Ask {
  return async (wishes) => {
    const request = wishes ? { method: "PUT", path: PATH, json: wishes } : { method: "GET", path: PATH };
    return responseOf(await call.request(FAILURE, (client) => client.json(request)));
  };
}

function askWithKeys(call: Call<FlagSet>, keys: string[]): Ask {
  return async (wishes) => {
    const client = await call.clientWithoutToken();
    const json = { keys, ...(wishes ?? { look: true }) };
    return responseOf(
      await call.attempt(FAILURE, client.json({ method: "PUT", path: `${PATH}/with-keys`, json })),
    );
  };
}

function responseOf(response: Json | undefined): Awaited<ReturnType<Ask>> {
  const { data, warnings } = objectOf(response);
  if (!isJsonObject(data)) throw new CliError(`${FAILURE}: the server's response is empty`, 2);
  return { data, warnings: textsOf(warnings) };
}

/** Reads as many keys as the cluster requires. */
async function readKeys(call: Call<FlagSet>): Promise<string[]> {
  const client = await call.clientWithoutToken();
  const status = await call.attempt(
    "Error reading the seal status",
    client.json({ method: "GET", path: "sys/seal-status" }),
  );
  const count = Number(objectOf(status).t ?? 0);
  return await promptKeys(call, count, "Unseal or recovery key", "run this command on a terminal");
}

/** Shows what would be lost. @throws CliError unless the operator types the name of the site */
async function confirm(
  call: Call<FlagSet>,
  { site, nodes, other_sites_last_heard: heard }: JsonObject,
): Promise<void> {
  const { terminal } = call;
  const name = typeof site === "string" && site !== "" ? site : "yes";
  terminal.err(`Nodes of ${name === "yes" ? "this site" : plainText(name)}:\n`);
  for (const node of objectsIn(nodes)) {
    const has =
      node.answers === true ? `has entry ${node.last_index} of term ${node.last_term}` : "is unreachable";
    terminal.err(`  ${plainText(node.node_id ?? "")} ${has}\n`);
  }
  const since = typeof heard === "string" ? `at ${plainText(heard)}` : "before its nodes started";
  terminal.err(
    `The last contact with the primary was ${since}. Later writes will be lost.\nIf this site was lagging, so will earlier ones.\nIf the primary is still running, it accepts writes until it learns of this failover. Stop it if you can.\n`,
  );
  await requireTyped(call, `Type ${plainText(name)} to fail over: `, name, "answer");
}

export const missingWrites = defineCommand({
  summary: "List the writes lost in a DR failover",
  description: [
    "Lists the writes that a node of the old primary had and the new primary lacks: time, operation, path, the caller's accessor, and the affected objects, such as tokens, leases or entities. Use it to repeat lost revocations. Values are not listed; they are in the snapshot that the output names.",
    "Each node has its own list, so query the old leader, or all nodes of the old primary. Paths and IDs that your token may not see are masked.",
  ],
  examples: [
    ["Query a node of the old primary:", "operator site missing-writes -address=https://node1:8200"],
  ],
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const what = "Error reading missing writes";
    const data = (await call.read(what, "sys/site/missing-writes"))?.data ?? {};
    if (call.format !== "table") return await printData(call, data);
    const failovers = objectsIn(data.take_overs);
    if (failovers.length === 0) call.terminal.out("This node has no lost writes.\n");
    for (const failover of failovers) printLost(call, failover);
  },
});

function printLost(call: Call<FlagSet>, failover: JsonObject): void {
  const { time, writes, background_writes: others, unreadable_writes: unreadable, snapshot } = failover;
  call.terminal.out(`Lost in the failover of ${plainText(time ?? "")}:\n\n`);
  const rows = objectsIn(writes).map((write) => [
    ...[write.time, write.operation, write.path].map((value) => plainText(value || "-")),
    objectsIn(write.targets).map(targetText).join(", ") || "-",
    plainText(write.accessor || "-"),
    write.perhaps_never_answered === true ? "possibly not acknowledged" : "-",
  ]);
  printTable(call, [["Time", "Operation", "Path", "Targets", "Caller", "Remark"], ...rows]);
  call.terminal.out(`\nBackground tasks wrote ${plainText(others ?? 0)} more.\n`);
  if (unreadable) call.terminal.out(`${plainText(unreadable)} more cannot be read.\n`);
  if (failover.is_complete !== true)
    call.terminal.out("This list is incomplete: check the audit log of the old primary.\n");
  if (snapshot) call.terminal.out(`The replaced data is on that node in ${plainText(snapshot)}\n`);
}

function targetText({ type, id, role }: JsonObject): string {
  return `${plainText(type ?? "")}=${plainText(id ?? "")}${role ? ` (role ${plainText(role)})` : ""}`;
}
