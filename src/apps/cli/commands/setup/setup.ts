// `setup`: prompts for settings, then writes each node's configuration, certificates and service.
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { isIP } from "node:net";
import { dirname, join } from "node:path";
import { programDirectory } from "#config/installation.ts";
import { readSealsOfText } from "#config/seal-text.ts";
import { type FlagSet, namesFlag, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { type AuthorityFiles, createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { fileFault } from "../../input/text.ts";
import {
  type ClusterResponses,
  installScript,
  nodeConfiguration,
  nodeNames,
  serviceUnit,
} from "./node-files.ts";

const flags = {
  machine: textsFlag(
    "Host name or address at which clients and other nodes reach a machine. Repeat for each machine.",
  ),
  "client-name": namesFlag("Additional host name for clients, such as a load balancer's."),
  unseal: textFlag(
    'How nodes unseal after a restart: "keys" (operators enter unseal keys; default), "file" (a key ' +
      "file on each machine), or the path of a file with seal stanzas.",
  ),
  metrics: switchFlag("Add a listener on port 8210 that serves metrics without a token."),
  yes: switchFlag("Write the files without asking for confirmation."),
};
type SetupCall = Call<typeof flags & FlagSet>;

const OWNER_ONLY = 0o600;
const FOLDER = "coffer-cluster";
const MAX_MACHINES = 9;

interface PlannedFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
}

export const setup = defineCommand({
  summary: "Write configuration, certificates and services for a new cluster",
  usage: "[options] [DIR]",
  description: [
    `Prompts for any setting not given as a flag, shows the configuration, and writes one directory per machine with its configuration, certificate, systemd unit and install script. The default output directory is ${FOLDER}.`,
    "The CA stays in the output directory. Run the command again to renew certificates or add machines; the CA and the seal key are reused.",
  ],
  examples: [
    ["Set up interactively:", "setup"],
    [
      "Set up three nodes behind a load balancer, without prompts:",
      "setup -machine=node1.example.com -machine=node2.example.com -machine=node3.example.com -client-name=vault.example.com -yes",
    ],
  ],
  flags,
  output: "plain",
  predict: ["file"],
  isNeverWrapped: true,
  async run(call) {
    const responses = await askAll(call);
    const folder = call.argument(0) || (await ask(call, "Output directory", FOLDER));
    const files = await planFiles(responses, folder);
    call.say(
      `\n${nodeNames(responses.machines)[0]}/coffer.hcl; the other nodes differ only in their names:\n`,
    );
    call.say(nodeConfiguration(responses, 0).replaceAll(/^(?=.)/gm, "    "));
    if (!(await isConfirmed(call, folder, files.length))) {
      call.say("Nothing was written.");
      return 1;
    }
    for (const file of files) await write(join(folder, file.path), file);
    call.say(nextSteps(responses, folder));
    return 0;
  },
});

async function askAll(call: SetupCall): Promise<ClusterResponses> {
  const { machine, "client-name": names, unseal, metrics } = call.flags;
  const machines =
    machine.length > 0 ? machine : words(await ask(call, "Names of the machines (1, 3 or 5)", ""));
  checkMachines(machines);
  // With -machine there are no prompts.
  const isAsked = machine.length === 0;
  const clientNames =
    names.length > 0 || !isAsked
      ? names
      : words(await ask(call, "Additional names for clients, such as a load balancer's", ""));
  const choice =
    unseal ??
    (isAsked ? await ask(call, 'Unsealing: "keys", "file", or a file with seal stanzas', "keys") : "keys");
  const hasMetrics =
    metrics || (isAsked && isYes(await ask(call, "Metrics for Prometheus on port 8210?", "no")));
  for (const name of clientNames) requireName(name);
  return { machines, clientNames, unsealing: await unsealingOf(call, choice), hasMetrics };
}

async function ask(call: SetupCall, question: string, otherwise: string): Promise<string> {
  if (!call.terminal.stdinIsTty || call.shared["non-interactive"] === true) {
    if (otherwise !== "") return otherwise;
    throw new CliError("the names of the machines are required: specify each with -machine");
  }
  const suffix = otherwise === "" ? "" : ` [${otherwise}]`;
  const response = await call.terminal.ask({ text: `${question}${suffix}: `, hidden: false });
  return response.trim() || otherwise;
}

function words(text: string): string[] {
  return text.split(/[\s,]+/).filter((word) => word !== "");
}

function isYes(text: string): boolean {
  return /^y(es)?$/i.test(text.trim());
}

/** @throws CliError */
function checkMachines(machines: readonly string[]): void {
  if (machines.length === 0) throw new CliError("specify at least one machine");
  if (machines.length > MAX_MACHINES)
    throw new CliError(
      `${machines.length} machines are too many: a cluster has at most ${MAX_MACHINES} voters`,
    );
  for (const machine of machines) requireName(machine);
  const twice = machines.find((machine, at) => machines.indexOf(machine) !== at);
  if (twice !== undefined) throw new CliError(`${twice} is specified twice: each node needs its own machine`);
}

/** The name is written to a configuration, a shell script and a certificate. @throws CliError */
function requireName(name: string): void {
  if (isIP(name) !== 0 || /^(?=.{1,253}$)[a-z\d]([a-z\d-]{0,62})(\.[a-z\d][a-z\d-]{0,62})*$/i.test(name))
    return;
  throw new CliError(`"${name}" is not a host name or IP address: omit the scheme and port`);
}

/** @throws CliError */
async function unsealingOf(call: SetupCall, choice: string): Promise<ClusterResponses["unsealing"]> {
  if (choice === "keys" || choice === "file") return choice;
  const blocks = await readFile(choice, "utf8").catch((error: Error) => {
    throw new CliError(`could not read the seal stanzas: open ${choice}: ${fileFault(error)}`, 1, error);
  });
  const { seals, problem } = readSealsOfText(blocks, call.terminal.environment);
  if (problem !== undefined) throw new CliError(`${choice}: ${problem}`);
  if (seals.length === 0) throw new CliError(`${choice} has no seal stanza`);
  const other = parseHcl(blocks, { source: choice }).items.find(({ keys }) => keys[0].name !== "seal");
  if (other) throw new CliError(`${choice} contains more than seal stanzas: remove "${other.keys[0].name}"`);
  return { blocks };
}

async function planFiles(responses: ClusterResponses, folder: string): Promise<PlannedFile[]> {
  const authority = await authorityIn(folder);
  const names = nodeNames(responses.machines);
  const unit = serviceUnit(await readFile(join(programDirectory(), "deploy/systemd/coffer.service"), "utf8"));
  const hasSealKey = responses.unsealing === "file";
  const sealKey = hasSealKey
    ? await keptOr(join(folder, "seal.key"), () => `${randomBytes(32).toHex()}\n`)
    : "";
  const files: PlannedFile[] = [
    { path: "ca.crt", text: authority.certificatePem, mode: 0o644 },
    { path: "ca.key", text: authority.keyPem, mode: OWNER_ONLY },
    ...(hasSealKey ? [{ path: "seal.key", text: sealKey, mode: OWNER_ONLY }] : []),
  ];
  for (const [at, machine] of responses.machines.entries()) {
    const hosts = [machine, ...responses.clientNames, "localhost", "127.0.0.1"];
    const certificate = await issueCertificate(authority, {
      names: hosts.filter((host) => isIP(host) === 0),
      addresses: hosts.filter((host) => isIP(host) !== 0),
      commonName: machine,
    });
    const contents: readonly (readonly [name: string, text: string, mode: number])[] = [
      ["coffer.hcl", nodeConfiguration(responses, at), 0o644],
      ["ca.crt", authority.certificatePem, 0o644],
      ["node.crt", certificate.certificatePem, 0o644],
      ["node.key", certificate.keyPem, OWNER_ONLY],
      ["coffer.service", unit, 0o644],
      ["install.sh", installScript(machine, hasSealKey), 0o755],
      ...(hasSealKey ? [["seal.key", sealKey, OWNER_ONLY] as const] : []),
    ];
    files.push(...contents.map(([name, text, mode]) => ({ path: `${names[at]}/${name}`, text, mode })));
  }
  return files;
}

/** The CA of an earlier run, or a new one. @throws CliError if only one of its two files exists */
async function authorityIn(folder: string): Promise<AuthorityFiles> {
  const [certificate, key] = [join(folder, "ca.crt"), join(folder, "ca.key")];
  if (!existsSync(certificate) && !existsSync(key)) return await createCa("Coffer CA");
  if (!existsSync(certificate) || !existsSync(key))
    throw new CliError(
      `${folder} has only one of ca.crt and ca.key: restore the other one, or use another directory`,
    );
  return { certificatePem: await readFile(certificate, "utf8"), keyPem: await readFile(key, "utf8") };
}

async function keptOr(path: string, make: () => string): Promise<string> {
  return existsSync(path) ? await readFile(path, "utf8") : make();
}

async function isConfirmed(call: SetupCall, folder: string, count: number): Promise<boolean> {
  if (call.flags.yes) return true;
  if (!call.terminal.stdinIsTty)
    throw new CliError("cannot ask for confirmation: use -yes to write the files");
  const again = existsSync(join(folder, "ca.crt")) ? ", replacing the files of an earlier run" : "";
  const text = `Write ${count} files to ${folder}${again}? [Y/n] `;
  return !/^no?$/i.test((await call.terminal.ask({ text, hidden: false })).trim());
}

async function write(path: string, { text, mode }: PlannedFile): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(path, text, { mode });
  } catch (error) {
    throw new CliError(`could not write ${path}: ${fileFault(error as Error)}`, 2, error as Error);
  }
}

/** Without `./`, scp reads a leading dash as an option, and the text before a colon as a host. */
function scpSource(path: string): string {
  return shellWord(/^(?:-|[^/]*:)/.test(path) ? `./${path}` : path);
}

/** Without brackets, scp ends an IPv6 address at its first colon. */
function scpTarget(machine: string): string {
  return shellWord(`root@${isIP(machine) === 6 ? `[${machine}]` : machine}:coffer/`);
}

function nextSteps({ machines }: ClusterResponses, folder: string): string {
  const names = nodeNames(machines);
  // OpenSSH before 9.0 rejects `scp -r DIR/.`.
  const copies = machines.flatMap((machine, at) => [
    `    $ ssh root@${machine} mkdir -p -m 700 coffer`,
    `    $ scp ${scpSource(join(folder, names[at] ?? ""))}/* ${scpTarget(machine)}`,
  ]);
  return (
    `The files are in ${folder}. Do not copy ca.key to the nodes: they do not need it.\n\nNext, put the ` +
    "package or archive for each machine in its directory (see docs/get-started/install.md), then " +
    `run:\n\n${copies.join("\n")}\n    $ ssh root@MACHINE sh coffer/install.sh          # on each ` +
    "machine\n\nTo a machine that already runs Coffer, copy only node.crt and node.key. The other files would " +
    "overwrite later changes, such as a new seal key.\n\nContinue with docs/get-started/production-cluster.md."
  );
}
