// `coffer local`: runs a durable three-node test cluster from one directory, and stops its nodes on exit.

import { dirname, relative, resolve } from "node:path";
import { createDataDirectory } from "#apps/server/disk/data-directory.ts";
import { whyUnsafe } from "#apps/server/main/unsafe-installation.ts";
import { shellCommand } from "#config/installation.ts";
import { flagSection } from "#lib/base/flags/describe-flags.ts";
import { integerFlag, textFlag } from "#lib/base/flags/flag.ts";
import { parseOnlyFlags } from "#lib/base/flags/parse-flags.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { processStat } from "#lib/process/platform.ts";
import { LocalServer } from "./local-server.ts";
import {
  type LocalNode,
  type LocalSettings,
  localSettings,
  prepareFiles,
  readLine,
} from "./local-settings.ts";
import { ensureRootToken, initialize } from "./root-token.ts";
import { claimDirectoryAndPorts } from "./single-instance.ts";

const FLAGS = {
  data: textFlag("Directory for all data. The default is ./data."),
  port: integerFlag("Port of the first node; the others use this port + 10 and + 20. The default is 8200."),
};

const HELP = `Usage: coffer local [options]

  Runs a durable cluster of three nodes on this machine, initialized and unsealed:

      $ coffer local
      $ coffer local -data=/tmp/try -port=9200

${flagSection("Options", FLAGS)}`;

const NODES = 3;
const RESTART_MS = 5000;
/** Leaves room for the ports of the other nodes. */
const MAX_PORT = 65_500;

export async function run(words: readonly string[]): Promise<number> {
  try {
    const { values, wantsHelp } = parseOnlyFlags(FLAGS, words);
    if (wantsHelp) {
      process.stdout.write(HELP);
      return 0;
    }
    const settings = localSettings({
      data: resolve(values.data ?? "data"),
      nodes: NODES,
      port: checkPort(values.port),
    });
    createDataDirectory(settings.directory);
    await using _place = await claimDirectoryAndPorts(settings);
    return await runCluster(settings);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    return 1;
  }
}

function checkPort(port = 8200): number {
  if (port < 1 || port > MAX_PORT)
    throw new Error(`-port: expected a port from 1 to ${MAX_PORT}, not ${port}`);
  return port;
}

async function runCluster(settings: LocalSettings): Promise<number> {
  const hasNewKey = prepareFiles(settings);
  if (hasNewKey) say(`created the seal's key: ${settings.sealKeyPath}`);
  const servers = settings.nodes.map((node) => LocalServer.start(node));
  let isStopping = false;
  const stop = (): void => {
    isStopping = true;
    for (const server of servers) server.stop();
  };
  process.once("SIGINT", stop);
  process.once("SIGTERM", stop);
  stopWithNpm(stop);
  try {
    const { leader, isNew } = await startCluster(settings, servers);
    const rootToken = await ensureRootToken(settings, leader.setupClient);
    if (rootToken === "made") say("the root token was revoked; created a new one with the recovery key");
    const unsafe = whyUnsafe();
    if (unsafe) say(`warning: ${unsafe}`);
    const running = { leader: leader.node, isNew, hasRootToken: rootToken !== undefined };
    process.stdout.write(welcome(settings, running));
  } catch (error) {
    // Nodes that were asked to stop have not failed.
    const wasStopped = isStopping;
    if (!wasStopped) process.stderr.write(`${(error as Error).message}\n`);
    stop();
    await Promise.all(servers.map((server) => server.ended));
    return wasStopped ? 0 : 1;
  }
  await Promise.all(servers.map((server) => keepRunning(server, () => isStopping)));
  return 0;
}

/** Restarts a node that has exited, so that users can kill one and watch. */
async function keepRunning(server: LocalServer, isStopping: () => boolean): Promise<void> {
  for (;;) {
    await server.ended;
    if (isStopping()) return;
    say(`${server.node.name} has stopped; restarting it in ${RESTART_MS / 1000} s`);
    await new Promise((resolve) => setTimeout(resolve, RESTART_MS));
    if (isStopping()) return;
    server.restart();
    say(`${server.node.name} is running again (pid ${server.pid})`);
  }
}

interface StartedCluster {
  leader: LocalServer;
  isNew: boolean;
}

async function startCluster(
  settings: LocalSettings,
  servers: readonly LocalServer[],
): Promise<StartedCluster> {
  const [first] = servers;
  if (!first) throw new TypeError("a cluster has nodes");
  say(`starting ${servers.map(({ node }) => node.name).join(", ")} …`);
  const healths = await Promise.all(servers.map((server) => server.waitFor(() => true)));
  // If any node has data, the cluster exists, and nodes without data join it.
  const isNew = healths.every(({ initialized }) => !initialized);
  if (isNew) {
    await initialize(settings, first.setupClient);
    say(
      `initialized; the root token is in ${settings.rootTokenPath}, with the recovery key in the same ` +
        "directory",
    );
  }
  for (const server of servers) await server.waitFor(({ sealed }) => !sealed);
  const [leader] = await Promise.all(servers.map((server) => server.waitForLeader()));
  return { leader: servers.find(({ node }) => node.apiAddress === leader) ?? first, isNew };
}

function say(text: string): void {
  process.stdout.write(`coffer: ${text}\n`);
}

const PARENT_CHECK_MS = 1000;

/**
 * Calls `end` when the parent npm exits: npm does not stop its children, which would keep the ports in use.
 * Without npm the cluster may outlive its parent, as with `nohup`.
 */
function stopWithNpm(end: () => void): void {
  if (process.env.npm_lifecycle_event === undefined) return;
  const before = parents();
  const timer = setInterval(() => {
    if (parents() === before) return;
    clearInterval(timer);
    end();
  }, PARENT_CHECK_MS);
  timer.unref();
}

/** The parent's id and that of its own parent: on some systems a shell stays between npm and this process. */
function parents(): string {
  const { ppid } = process;
  const [, parentOfParent = ""] = processStat(ppid) ?? [];
  return `${ppid} ${parentOfParent}`;
}

interface RunningCluster {
  readonly leader: LocalNode;
  readonly isNew: boolean;
  /** Whether the stored root token is valid. */
  readonly hasRootToken: boolean;
}

/** The text that is printed once the cluster runs: its addresses, the root token, and commands to try. */
function welcome(settings: LocalSettings, { leader, isNew, hasRootToken }: RunningCluster): string {
  const [first] = settings.nodes;
  const other = settings.nodes.find((node) => node !== leader);
  const vault = shellCommand("vault");
  const data = shellWord(dirname(settings.directory));
  const tokenFile = shellWord(settings.rootTokenPath);
  const wayIn = hasRootToken
    ? `Root token: ${readLine(settings.rootTokenPath)}`
    : `Root token: none. The one in ${tokenFile} was revoked, and there is no recovery key to create another:
log in another way, or start a new cluster with another -data.`;
  const commands = isNew
    ? ["secrets enable -path=demo -version=2 kv", "kv put demo/hello who=world"]
    : ["secrets list"];
  return `
Coffer is running at ${settings.nodes.map(({ apiAddress }) => apiAddress).join(", ")}
${wayIn}
In a browser: ${leader.apiAddress}/ui/
Logs: ${settings.nodes.map(({ logPath }) => shellWord(nearPath(logPath))).join(" ")}

Next, in another terminal:

    $ export VAULT_ADDR=${first?.apiAddress} VAULT_TOKEN=$(cat ${tokenFile})
${commands.map((command) => `    $ ${vault} ${command}\n`).join("")}
Kill the leader and watch another one take over (the killed one comes back after ${RESTART_MS / 1000} s):

    $ ${vault} operator raft list-peers
    $ kill -9 $(cat ${shellWord(leader.pidPath)}); VAULT_ADDR=${other?.apiAddress} ${vault} operator raft list-peers

Ctrl-C stops it; the data is kept in ${data}.
`;
}

/** The relative path if it is within the working directory. */
function nearPath(path: string): string {
  const near = relative(process.cwd(), path);
  return near.startsWith("..") ? path : near;
}
