// `access`: creates, approves and denies access requests.
import { durationFlag, type FlagSet, namesFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath } from "../input/paths.ts";
import { nothingListed, printData, printTable, printValue } from "../output/print.ts";
import { plainText } from "../output/text.ts";

const OWN = "identity/access/own";
const ALL = "identity/access/request";
const CONTROL_GROUP = "sys/control-group";
const AUTHORIZE = `${CONTROL_GROUP}/authorize`;
/** Unlike the ID of an access request, an accessor has no hyphen. */
const ACCESSOR = /^[\da-z]{24}$/i;

const LIST_FAILURE = "Error listing requests";

const request = defineCommand({
  summary: "Request temporary access",
  usage: "[options] PATH...",
  description:
    "Requests capabilities on API paths, written as in a policy; a trailing * matches everything under " +
    'the path. Another user approves or denies the request; check its status with "access list -own". ' +
    "Approved access applies to your token immediately, without a new login, until it expires.",
  examples: [
    [
      "Request read access to a secret for two hours:",
      "access request -ttl=2h -reason=payroll secret/data/finance/payroll",
    ],
    [
      "Request access to everything under a prefix:",
      "access request -capability=read -capability=list 'secret/metadata/finance/*'",
    ],
  ],
  flags: {
    capability: namesFlag(
      "Capability to request, such as read, list or update. Can be given multiple times. The default is read.",
    ),
    reason: textFlag("Reason for the request, shown to approvers."),
    ttl: durationFlag("Duration of the access. The default is 8h."),
  },
  predict: ["path"],
  isNeverWrapped: true,
  async run(call) {
    const { capability: capabilities, reason, ttl } = call.flags;
    const body = { paths: call.args.map(cleanPath), capabilities, reason, ttl };
    return await send(call, OWN, "Error requesting access", body);
  },
});

const list = defineCommand({
  summary: "List access requests",
  description: "Lists pending access requests, and requests that await the approval of your control group.",
  examples: [
    ["List the requests that await your decision:", "access list"],
    ["Check the status of your own requests:", "access list -own"],
  ],
  flags: {
    own: switchFlag("List your own requests, including closed ones."),
    all: switchFlag("Include other users' decided and closed requests."),
  },
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const { own, all } = call.flags;
    const query = own || all ? [] : [["open", "true"] as const];
    const held = (await heldRequests(call)).filter((one) => (own ? one.is_own : all || one.can_approve));
    const response = await call.list(LIST_FAILURE, own ? OWN : ALL, query).catch(async (error: unknown) => {
      // Members of a control group need no permission for access requests.
      if (!isDenial(error) || (held.length === 0 && !(await mayApprove(call)))) throw error;
      return undefined;
    });
    const requests = [...rowsOf(response), ...held];
    if (requests.length === 0) throw nothingListed(call, "No requests found");
    if (call.format !== "table") return await printValue(call, requests);
    const names = ["id", "entity_name", "capabilities", "paths", "state", "expire_time", "reason"];
    const titles = ["ID", "Who", "Capabilities", "Paths", "State", "Until", "Reason"];
    printTable(call, [titles, ...requests.map((one) => names.map((name) => textOf(one[name])))]);
  },
});

function rowsOf(response: Envelope | undefined): JsonObject[] {
  const { keys, key_info: info } = response?.data ?? {};
  return (Array.isArray(keys) ? keys : []).map((id: Json): JsonObject => {
    const one = isJsonObject(info) ? info[plainText(id)] : undefined;
    return { id, ...(isJsonObject(one) && one) };
  });
}

/** With the columns of an access request. A policy may deny this path. */
async function heldRequests(call: Call<FlagSet>): Promise<JsonObject[]> {
  const response = await call.list(LIST_FAILURE, `${CONTROL_GROUP}/request`).catch((error: unknown) => {
    if (!isDenial(error)) throw error;
    return undefined;
  });
  return rowsOf(response).map((one) => ({
    ...one,
    entity_name: (isJsonObject(one.request_entity) && one.request_entity.name) || "",
    capabilities: [one.request_operation ?? ""],
    paths: [one.request_path ?? ""],
    state: one.approved ? "approved" : "open",
    reason: "control group",
  }));
}

async function mayApprove(call: Call<FlagSet>): Promise<boolean> {
  const paths = [AUTHORIZE];
  const response = await call.post(LIST_FAILURE, "sys/capabilities-self", { paths }).catch(() => undefined);
  const capabilities = response?.data?.capabilities;
  return Array.isArray(capabilities) && capabilities.includes("update");
}

function isDenial(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof ApiError && cause.status === 403;
}

const grant = defineCommand({
  summary: "Approve an access request",
  usage: "[options] ID",
  description:
    "Grants the requested paths, a policy, or the policies of a group. For as long as the grant lasts, you must hold the same access yourself or have permission to write policies. With the accessor of a control group request, adds your approval.",
  examples: [
    ["Grant access for the requested duration:", "access grant 3f9c1d20a7be4410-1"],
    ["Add the user to a group permanently:", "access grant -group=accountants -ttl=0 3f9c1d20a7be4410-1"],
  ],
  flags: {
    ttl: durationFlag(
      "Duration of the grant; 0 makes it permanent and requires -policy or -group. The default is the " +
        "requested duration.",
    ),
    policy: textFlag("Policy to grant instead of the paths."),
    group: textFlag("Group whose policies to grant instead of the paths."),
    note: textFlag("Note to the requester."),
  },
  isNeverWrapped: true,
  run: (call) => decide(call, "grant", { ...call.flags }),
});

const deny = defineCommand({
  summary: "Deny a request or revoke granted access",
  usage: "[options] ID",
  description: "Denies a pending request. If temporary access was already granted, revokes it immediately.",
  examples: [["Deny a request:", "access deny -note=settled 3f9c1d20a7be4410-1"]],
  flags: { note: textFlag("Note to the requester.") },
  isNeverWrapped: true,
  run: (call) => decide(call, "deny", { ...call.flags }),
});

const withdraw = defineCommand({
  summary: "Withdraw your own request or give up granted access",
  usage: "[options] ID",
  description: "Withdraws your pending access request. If it was already granted, revokes the access.",
  examples: [["Withdraw a request:", "access withdraw 3f9c1d20a7be4410-1"]],
  output: "plain",
  isNeverWrapped: true,
  async run(call) {
    const id = call.argument(0);
    await call.delete("Error withdrawing the request", `${OWN}/${id}`);
    call.say(`Success! Withdrawn: ${id}`);
  },
});

/** Flags that are not given are left out. */
type Settings = Readonly<Record<string, Json | readonly string[] | undefined>>;

function decide(call: Call<FlagSet>, decision: string, settings: Settings): Promise<undefined> {
  const id = call.argument(0);
  if (!ACCESSOR.test(id))
    return send(call, `${ALL}/${id}`, "Error deciding the request", { decision, ...settings });
  if (decision === "deny")
    throw new CliError("A control group request cannot be denied: let it expire, or revoke its accessor", 1);
  const flag = ["ttl", "policy", "group", "note"].find((name) => settings[name] !== undefined);
  if (flag !== undefined) throw new CliError(`-${flag} does not apply to a control group request`, 1);
  return send(call, AUTHORIZE, "Error approving the request", { accessor: id });
}

async function send(call: Call<FlagSet>, path: string, failure: string, body: Settings): Promise<undefined> {
  const given = Object.fromEntries(
    Object.entries(body).filter(([, value]) => value !== undefined),
  ) as JsonObject;
  const response = await call.post(failure, path, given);
  return await printData(call, response?.data ?? {});
}

function textOf(value: Json | undefined): string {
  return Array.isArray(value) ? value.map(plainText).join(", ") : plainText(value ?? "");
}

export const group: CommandGroup = {
  description: "Requests temporary access, and approves or denies other users' requests.",
  examples: [
    ["Request read access to a secret:", "access request secret/data/finance/payroll"],
    ["List the requests that await your decision:", "access list"],
    ["Grant it for an hour:", "access grant -ttl=1h 3f9c1d20a7be4410-1"],
  ],
  entries: { deny, grant, list, request, withdraw },
};
