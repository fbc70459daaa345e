// Commands that work on the files of a stopped node: `operator raft log` and `operator raft recover`.
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import type { StoppedNode } from "#apps/maintenance/recovery/stopped-node.ts";
import { type FlagSet, switchFlag } from "#lib/base/flags/flag.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { describeLog, LOG_REJECTED } from "#storage/log/describe-log.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { requireTyped } from "../../input/prompt.ts";
import { printTable } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { plainText } from "../../output/text.ts";

export const log = defineCommand({
  summary: "Print the contents of a node's Raft log",
  usage: "[options] DATA_DIRECTORY",
  description: [
    "Prints the records of a node's Raft log: terms, votes, entries, acknowledgments and corruption, " +
      "with file and offset. It only reads files and does not contact a server. The contents of entries " +
      "are encrypted and not printed.",
    "The exit code is 2 if the node would fail to start with this log.",
  ],
  examples: [["Inspect the log of a node that does not start:", "operator raft log /var/lib/coffer"]],
  output: "plain",
  predict: ["file"],
  isLocal: true,
  async run(call) {
    const given = call.argument(0);
    const inside = join(given, "log");
    const directory = existsSync(inside) ? inside : given;
    if (!existsSync(directory)) throw new CliError(`directory ${given} does not exist`, 1);
    let isRejected = false;
    try {
      for (const line of describeLog(new NodeDisk(), directory)) {
        isRejected = line.startsWith(LOG_REJECTED);
        call.terminal.out(`${line}\n`);
      }
    } catch (error) {
      throw new CliError(error instanceof Error ? error.message : String(error), 1, error);
    }
    return isRejected ? 2 : 0;
  },
});

interface Candidate {
  readonly directory: string;
  readonly node: StoppedNode;
}

export const recover = defineCommand({
  summary: "Recover a cluster from a single node after a permanent loss of quorum",
  usage: "[options] DATA_DIRECTORY...",
  description: [
    "Turns a stopped node into a single-node cluster with all its data. Use it when so many members are permanently lost that the others can no longer elect a leader. It works on files, and all nodes must be stopped. Run it as the server's user.",
    "Specify the data directories of all remaining nodes. The command selects the node whose log has the latest term and the highest index, since it has the most recent data. If the directories are on different machines, run the command on each, compare term and index, and confirm only on the one with the highest values.",
    "Data that only the lost nodes had is lost, and writes whose outcome was unknown can turn out to be committed. All other members are removed: they can rejoin with empty data directories.",
  ],
  examples: [
    [
      "Show the state of a node's log, and recover from it after confirmation:",
      "operator raft recover /var/lib/coffer",
    ],
    ["Select the more recent one of two nodes:", "operator raft recover /mnt/node2 /mnt/node5"],
  ],
  output: "plain",
  flags: {
    "allow-damaged": switchFlag(
      "Rebuild a damaged state from its readable records and the Raft log. Use it only if no node has an intact state.",
    ),
  },
  maxArguments: 64,
  predict: ["file"],
  isLocal: true,
  async run(call) {
    await using nodes = new AsyncDisposableStack();
    const candidates = await openAll(call, nodes);
    const best = pick(candidates);
    const name = plainText(best.node.record.nodeId);
    const allowsDamage = call.flags["allow-damaged"];
    if (best.node.isDamaged && !allowsDamage)
      call.terminal.err(
        `WARNING: ${name} has found damage in its state, and may need -allow-damaged to start.\n`,
      );
    call.terminal.out(
      `\n${name} in ${best.directory} becomes a single-node cluster. All other members are removed.\n`,
    );
    await requireTyped(call, `Type the node's name, ${name}, to confirm: `, best.node.record.nodeId, "name");
    if (allowsDamage) await salvage(call, best.node);
    else best.node.becomeSoleMember();
    call.terminal.out(
      `${name} is a single-node cluster now: start it. Empty the data directories of all other nodes before they join it.\n`,
    );
  },
});

async function salvage({ terminal }: Call<FlagSet>, node: StoppedNode): Promise<void> {
  const { isComplete, dropped } = await node.salvage().catch((error: Error) => {
    throw new CliError(
      `The state cannot be rebuilt (${error.message}), and nothing was changed: use another node, or restore a snapshot`,
      1,
      error,
    );
  });
  for (const key of dropped) terminal.out(`Dropped an unreadable record: ${plainText(key)}\n`);
  terminal.out(
    isComplete
      ? "The rebuilt state matches its hash: no data is lost.\n"
      : "WARNING: some records are missing or outdated. Review secrets, policies and tokens, or restore a snapshot.\n",
  );
}

/** Opens the given data directories and prints the last entry of each node's log. */
async function openAll(call: Call<FlagSet>, nodes: AsyncDisposableStack): Promise<readonly Candidate[]> {
  const candidates: Candidate[] = [];
  const rows = [["Directory", "Node", "Last Term", "Last Index", "Remark"]];
  for (const directory of call.args) {
    try {
      const node = nodes.use(await openNode(call, directory));
      const { record, end } = node;
      candidates.push({ directory, node });
      const remark = record.isRemoved ? "was removed from its cluster" : "-";
      rows.push([directory, record.nodeId, String(end.term), String(end.index), remark]);
    } catch (error) {
      rows.push([directory, "-", "-", "-", error instanceof Error ? error.message : String(error)]);
    }
  }
  printTable(call, rows);
  return candidates;
}

async function openNode({ terminal, flags }: Call<FlagSet>, directory: string): Promise<StoppedNode> {
  const { StoppedNode } = await import("#apps/maintenance/recovery/stopped-node.ts");
  using _progress = new Progress(terminal, () => `Reading ${directory}`);
  requireOwner(directory);
  return await StoppedNode.open(directory, { allowsDamage: flags["allow-damaged"] === true });
}

/** Files written by another user could not be read by the server. */
function requireOwner(directory: string): void {
  // The directory can be the root of a volume, which root owns on Kubernetes.
  const file = join(directory, "node.json");
  const { uid } = statSync(existsSync(file) ? file : directory);
  if (process.getuid !== undefined && process.getuid() !== uid) {
    throw new Error(`belongs to user ${uid}: run this command as that user`);
  }
}

/** Prefers nodes that are still in the cluster, since a removed node's data is old. @throws CliError */
function pick(candidates: readonly Candidate[]): Candidate {
  const clusters = new Set(candidates.map(({ node }) => node.record.cluster?.clusterId));
  if (clusters.size > 1)
    throw new CliError("These nodes belong to different clusters: nothing was changed", 1);
  const members = candidates.filter(({ node }) => !node.record.isRemoved);
  const [best] = (members.length > 0 ? members : candidates).toSorted((one, other) => {
    const [a, b] = [one.node.end, other.node.end];
    return b.term - a.term || b.index - a.index;
  });
  if (!best) throw new CliError("None of these nodes can be recovered: nothing was changed", 1);
  return best;
}
