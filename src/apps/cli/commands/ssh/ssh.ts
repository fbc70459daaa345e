// vault ssh: logs in to a host with a new certificate or one-time password.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { setting } from "#lib/client/environment.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { readTextFile } from "../../input/text.ts";
import { printEnvelope } from "../../output/print.ts";
import { runProgram } from "../../run-program.ts";

/** Each has a variable: -strict-host-key-checking has VAULT_SSH_STRICT_HOST_KEY_CHECKING. */
const connectionFlags = {
  "host-key-mount-point": textFlag(
    "Path of the mount whose default issuer signs host keys. Other hosts are rejected. Environment: " +
      "VAULT_SSH_HOST_KEY_MOUNT_POINT.",
  ),
  "host-key-hostnames": textFlag(
    "Hosts whose keys are signed by that mount, separated by commas. The default is *. Environment: VAULT_SSH_HOST_KEY_HOSTNAMES.",
  ),
  "ssh-executable": textFlag(
    "Path of the ssh executable. The default is ssh. Environment: VAULT_SSH_EXECUTABLE.",
  ),
  "strict-host-key-checking": textFlag(
    "ssh's option StrictHostKeyChecking: ask, yes or no. Environment: VAULT_SSH_STRICT_HOST_KEY_CHECKING.",
  ),
  "user-known-hosts-file": textFlag(
    "ssh's option UserKnownHostsFile. Environment: VAULT_SSH_USER_KNOWN_HOSTS_FILE.",
  ),
};

const flags = {
  ...connectionFlags,
  mode: textFlag("ca: use a certificate; otp: use a one-time password. The default is ca.", {
    choices: ["ca", "otp"],
  }),
  role: textFlag("Name of the role in the mount."),
  "mount-point": textFlag("Path of the mount. The default is ssh."),
  "no-exec": switchFlag("Print the certificate or password without connecting."),
  "valid-principals": textFlag(
    "ca: users in the certificate, separated by commas. The default is the login user.",
  ),
  "public-key-path": textFlag(
    "ca: public key to sign. The default is the first of id_ed25519, id_ecdsa and id_rsa in ~/.ssh.",
  ),
  "private-key-path": textFlag("ca: private key. The default is the file of the public key without .pub."),
};
type SshCall = Call<typeof flags>;

export const ssh = defineCommand({
  summary: "Log in to a host with a certificate or a one-time password",
  usage: "[options] [USER@]HOST [SSH OPTIONS AND COMMAND...]",
  description: [
    "Gets a signed certificate or a one-time password from an ssh mount and starts ssh with it. All arguments after the first are passed to ssh.",
    "sshpass enters the password if it is installed. Otherwise the password is shown.",
  ],
  examples: [
    ["Log in with a certificate:", "ssh -role=dev ann@db.example.org"],
    ["Log in with a one-time password:", "ssh -mode=otp -role=otp ann@10.1.2.3"],
    [
      "Trust only hosts whose keys are signed by a mount:",
      "ssh -role=dev -host-key-mount-point=ssh ann@db.example.org",
    ],
  ],
  flags,
  takesData: true,
  startsProgram: true,
  async run(call) {
    const { role, mode = "ca" } = call.flags;
    if (!role) throw new CliError("The role is missing: specify it with -role");
    const place = destinationOf(call.args);
    if (mode === "ca") return withCertificate(call, role, place);
    if (mode === "otp") return withPassword(call, role, place);
    throw new CliError(`Invalid -mode: ${mode} (ca or otp)`);
  },
});

const mountOf = ({ flags: { "mount-point": mount = "ssh" } }: SshCall): string => cleanPath(mount);

function connectionSetting(call: SshCall, name: keyof typeof connectionFlags): string | undefined {
  const variable = name.replace(/^ssh-/, "").replaceAll("-", "_").toUpperCase();
  return call.flags[name] || setting(call.terminal.environment, `SSH_${variable}`);
}

const programOf = (call: SshCall): string => connectionSetting(call, "ssh-executable") ?? "ssh";

async function withCertificate(
  call: SshCall,
  role: string,
  { user }: Destination,
): Promise<number | undefined> {
  const key = findKey(call);
  const body: JsonObject = {
    public_key: await readTextFile(call.terminal, key.publicPath, "the public key"),
    valid_principals: call.flags["valid-principals"] ?? user,
  };
  const signed = await call.requestResponse("Error signing the key", (client) =>
    client.write(`${mountOf(call)}/sign/${role}`, body),
  );
  if (call.flags["no-exec"]) return await printEnvelope(call, signed);
  return runSsh(call.args, {
    program: programOf(call),
    environment: call.terminal.environment,
    options: { ...optionsOf(call), IdentityFile: key.privatePath },
    files: { CertificateFile: textIn(signed, "signed_key"), ...(await knownHosts(call)) },
  });
}

async function withPassword(call: SshCall, role: string, place: Destination): Promise<number | undefined> {
  const { lookup } = await import("node:dns/promises");
  const ip = await lookup(place.host).then(
    ({ address }) => address,
    () => {
      throw new CliError(`${place.host} cannot be resolved to an IP address`);
    },
  );
  const given = await call.requestResponse("Error getting a password", (client) =>
    client.write(`${mountOf(call)}/creds/${role}`, { ip, username: place.user }),
  );
  if (call.flags["no-exec"]) return await printEnvelope(call, given);
  const port = place.hasPort ? {} : { Port: String(given.data?.port) };
  try {
    return await runSsh(call.args, {
      program: programOf(call),
      environment: call.terminal.environment,
      options: { ...optionsOf(call), ...port },
      files: await knownHosts(call),
      password: textIn(given, "key"),
      showPassword: (password) =>
        call.warn(`The one-time password is ${password} (install sshpass to enter it automatically)`),
    });
  } finally {
    const { leaseId } = given;
    if (leaseId) {
      await call.write("Error revoking the password", "sys/leases/revoke", { lease_id: leaseId });
    }
  }
}

function textIn({ data }: Envelope, field: string): string {
  const value: Json | undefined = data?.[field];
  if (typeof value === "string" && value !== "") return value;
  throw new CliError(`The server's response does not contain ${field}`, 2);
}

function optionsOf(call: SshCall): Readonly<Record<string, string>> {
  const strict = connectionSetting(call, "strict-host-key-checking");
  const file = connectionSetting(call, "user-known-hosts-file");
  return { ...(strict && { StrictHostKeyChecking: strict }), ...(file && { UserKnownHostsFile: file }) };
}

/** A known_hosts file that trusts the CA of host keys, instead of the user's own file. */
async function knownHosts(call: SshCall): Promise<Readonly<Record<string, string>>> {
  const mount = connectionSetting(call, "host-key-mount-point");
  const hosts = connectionSetting(call, "host-key-hostnames") ?? "*";
  if (!mount) return {};
  const path = `${cleanPath(mount)}/config/ca`;
  const issuer = await call.requestResponse(`Error reading ${path}`, (client) => client.read(path));
  return { UserKnownHostsFile: `@cert-authority ${hosts} ${textIn(issuer, "public_key").trim()}\n` };
}

interface KeyFiles {
  readonly publicPath: string;
  readonly privatePath: string;
}

/** ssh tries these keys in this order. */
const USUAL = ["id_ed25519", "id_ecdsa", "id_rsa"];

/** If only one path is given, the other one is derived from it. @throws CliError when there is no pair */
function findKey(call: SshCall): KeyFiles {
  const { homeDirectory } = call.terminal;
  const { "public-key-path": publicKey, "private-key-path": privateKey } = call.flags;
  const inHome = (path: string) => path.replace(/^~(?=\/)/, homeDirectory);
  if (publicKey || privateKey) {
    const privatePath = inHome(privateKey ?? (publicKey ?? "").replace(/\.pub$/, ""));
    return { publicPath: inHome(publicKey ?? `${privatePath}.pub`), privatePath };
  }
  const paths = USUAL.map((name) => join(homeDirectory, ".ssh", name));
  const privatePath = paths.find((path) => existsSync(path) && existsSync(`${path}.pub`));
  if (privatePath) return { publicPath: `${privatePath}.pub`, privatePath };
  throw new CliError(
    "There is no key in ~/.ssh: create one with ssh-keygen, or specify one with -public-key-path",
  );
}

type Environment = Readonly<Record<string, string | undefined>>;

interface SshRun {
  /** ssh, or the path of another client with its options. */
  readonly program: string;
  readonly environment: Environment;
  /** Options of ssh, by their names. */
  readonly options: Readonly<Record<string, string>>;
  /** Contents of files, by the options that name them. */
  readonly files: Readonly<Record<string, string>>;
  readonly password?: string;
  /** Called if sshpass is not installed. */
  showPassword?(password: string): void;
}

/** @returns ssh's exit code. @throws CliError when it cannot be started */
async function runSsh(args: readonly string[], run: SshRun): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "vault-ssh-"));
  try {
    const paths = Object.entries(run.files).map(([option, content]) => {
      const path = join(folder, option);
      writeFileSync(path, content, { mode: 0o600 });
      return [option, path];
    });
    // With a CA for host keys, all other hosts are rejected.
    const strict = run.files.UserKnownHostsFile ? { StrictHostKeyChecking: "yes" } : {};
    const options = { ...run.options, ...Object.fromEntries(paths), ...strict };
    const all = [...Object.entries(options).flatMap(([name, value]) => ["-o", `${name}=${value}`]), ...args];
    const { program, password, environment } = run;
    if (password === undefined) return await runProgram([program, ...all], { environment });
    try {
      return await runProgram(["sshpass", "-e", program, ...all], {
        environment: { ...environment, SSHPASS: password },
      });
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      run.showPassword?.(password);
      return await runProgram([program, ...all], { environment });
    }
  } catch (error) {
    // Vault exits with 2 if ssh cannot be started.
    throw error instanceof CliError ? new CliError(error.message, 2) : error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

interface Destination {
  readonly user: string;
  readonly host: string;
  readonly hasPort: boolean;
}

/** Options of ssh that take a value, either directly after the letter or as the next argument. */
const WITH_VALUE = "BbcDEeFIiJLlmOoPpQRSWw";

/**
 * Parses `[user@]host` or `ssh://[user@]host[:port]` in ssh's arguments. What follows is the remote command.
 * @throws CliError
 */
export function destinationOf(args: readonly string[]): Destination {
  const options = new Map<string, string>();
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? "";
    if (!arg.startsWith("-")) return destination(arg, { options, later: args.slice(at + 1) });
    const letter = [...arg.slice(1)].findIndex((one) => WITH_VALUE.includes(one));
    if (letter < 0) continue;
    const value = arg.slice(letter + 2);
    options.set(arg.charAt(letter + 1), value === "" ? (args[++at] ?? "") : value);
  }
  throw new CliError("The host is missing: specify it as user@host");
}

interface Rest {
  readonly options: ReadonlyMap<string, string>;
  readonly later: readonly string[];
}

function destination(text: string, { options, later }: Rest): Destination {
  const url = text.startsWith("ssh://") && URL.canParse(text) ? new URL(text) : undefined;
  const at = text.lastIndexOf("@");
  const [user, host] = url
    ? [decodeURIComponent(url.username), url.hostname.replace(/^\[|\]$/g, "")]
    : [text.slice(0, Math.max(0, at)), text.slice(at + 1)];
  const hasPort = options.has("p") || (url?.port ?? "") !== "" || later[0]?.startsWith("-p") === true;
  return { user: user || options.get("l") || userInfo().username, host, hasPort };
}
