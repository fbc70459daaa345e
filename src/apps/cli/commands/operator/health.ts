// `operator health`: what is wrong with a running cluster, and what to do.
import { groupOf } from "#lib/base/check.ts";
import { parseDurationMs } from "#lib/base/duration.ts";
import { durationFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { isFailure } from "../../describe-failure.ts";
import { printValue } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import { CONDITIONS_PATH, checksOfConditions, conditionsIn, verdictText } from "./conditions.ts";
import { exitCodeOf, linesOf } from "./diagnose.ts";

/** Leaves time for the program's start within two seconds. */
const DEFAULT_TIMEOUT = "1.7s";
const SCAN_ATTEMPTS = 10;

interface Report {
  /** The nodes that have reported. */
  readonly nodes: readonly string[];
  readonly conditions: readonly JsonObject[];
  /** `null` if the node does not know all members. */
  readonly verdict: JsonObject | null;
  /** Why the report has only what one node tells without a token; "": it is that of the cluster. */
  readonly incomplete: string;
}

export const health = defineCommand({
  summary: "Show what is wrong with the cluster, and what to do",
  description: [
    "Shows whether the cluster can read and write, and which nodes it could not lose. Then lists every state in which it serves less, or less safely, than configured, with its cause and remedy. The command works through any node, and changes nothing.",
    `The full list requires the read capability on ${CONDITIONS_PATH}. Without it, or if the node is sealed, cannot check tokens or cannot audit, the command shows only what keeps that node from serving.`,
    "The exit code is 0 without conditions, 1 for failures or if the node does not respond, and 2 for warnings or an incomplete list.",
  ],
  examples: [
    ["Check the cluster:", "operator health"],
    ["Print the list for a script:", "operator health -format=json"],
  ],
  flags: {
    timeout: durationFlag(`How long to wait for the node. The default is ${DEFAULT_TIMEOUT}.`),
  },
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const timeoutMs = Number(parseDurationMs(call.flags.timeout ?? DEFAULT_TIMEOUT));
    const { nodes, conditions, verdict, incomplete } = await call
      .request("Error checking the cluster", (client) =>
        // Conditions belong to the cluster, whichever namespace the caller works in.
        readWholeReport(client.with({ timeoutMs, retries: 0, namespace: undefined })),
      )
      .catch(asOutage);
    const checks = checksOfConditions(conditions);
    const own = verdict?.can_write === false ? "fail" : incomplete ? "warn" : "ok";
    const { status } = groupOf("", [...checks, { name: "", status: own }]);
    if (call.format !== "table") {
      await printValue(call, { status, verdict, nodes: [...nodes], conditions: [...conditions], incomplete });
      return exitCodeOf(status);
    }
    if (status === "ok") {
      // Scripts compare the standard output with this one line.
      call.say(`No problems found on ${nodes.join(", ")}.`);
      if (Array.isArray(verdict?.needed_nodes) && verdict.needed_nodes.length > 0)
        call.warn(verdictText(verdict));
    } else if (verdict) call.say(verdictText(verdict));
    for (const check of checks) for (const line of linesOf(check, call.terminal, 0)) call.say(line);
    if (incomplete)
      call.warn(`WARNING! Only this node's ability to serve was checked, because ${incomplete}.`);
    return exitCodeOf(status);
  },
});

/** A new leader needs a moment to read many mounts. Each request waits half a second for that. */
async function readWholeReport(client: VaultClient): Promise<Report> {
  for (let left = SCAN_ATTEMPTS; ; left--) {
    const report = await readReport(client);
    const isScanning = report.conditions.some(
      ({ name, node }) => name === "node-unchecked" && report.nodes.includes(plainText(node ?? "")),
    );
    if (!isScanning || left === 1) return report;
  }
}

/** Asks both questions at once, so that the second costs no time if the first fails late. */
async function readReport(client: VaultClient): Promise<Report> {
  const whole = client.envelope({ method: "GET", path: CONDITIONS_PATH });
  const own = client.json({
    method: "GET",
    path: "sys/health",
    query: [["conditions", "true"]],
    expected: () => true,
  });
  own.catch(() => {});
  try {
    const { nodes, conditions, verdict } = (await whole)?.data ?? {};
    if (!Array.isArray(nodes)) throw new CliError("The server's response has no list of conditions.", 1);
    return {
      nodes: nodes.map((node) => plainText(node)),
      conditions: conditionsIn(conditions),
      verdict: isJsonObject(verdict) ? verdict : null,
      incomplete: "",
    };
  } catch (error) {
    if (!isFailure(error)) throw error;
    const node = await own.catch(() => undefined);
    if (!isJsonObject(node) || typeof node.sealed !== "boolean") throw withOwnAdvice(error);
    return {
      nodes: [],
      conditions: conditionsIn(node.conditions),
      verdict: null,
      incomplete: whyIncomplete(error),
    };
  }
}

/** A node that gives no list serves nothing. The CLI's usual code for that would mean a warning here. */
function asOutage(error: unknown): never {
  throw error instanceof CliError && isFailure(error.cause)
    ? new CliError(error.message, 1, error.cause)
    : error;
}

/** The usual advice names VAULT_CLIENT_TIMEOUT, which this command's limit replaces. */
function withOwnAdvice(error: Error): Error {
  if (!(error instanceof TransportError) || error.code !== "TIMEOUT") return error;
  return new CliError(`${error.url}: ${error.reason}. Try another node, or a longer -timeout.`, 1);
}

function whyIncomplete(error: Error): string {
  if (!(error instanceof ApiError)) return "the full list did not arrive in time (see -timeout)";
  if (error.status === 403) return `the full list requires a valid token that may read ${CONDITIONS_PATH}`;
  return `it rejected the request for the full list (${plainText(error.errors.join("; "))}); try another node`;
}
