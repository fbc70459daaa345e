import { CATALOG } from "#config/builtins/catalog.ts";
import { durationFlag, integerFlag, maybeFlag, switchFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { definedMembers, isJsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath, mountPath } from "../input/paths.ts";
import { printSuccess } from "../output/print.ts";
import { loginHelp, loginMethodOf } from "./login/login-methods.ts";
import { AUTH_METHOD, disableCommand, moveCommand } from "./mount-commands.ts";
import { configFlags, enableFlags, newMount, printMounts, tokenTypeFlag, tuneBody } from "./mounts.ts";

export const list = defineCommand({
  summary: "List the auth methods",
  description: 'Lists the mounted auth methods. A TTL of "system" means the system\'s default.',
  examples: [
    ["List the methods:", "auth list"],
    ["List them with all details:", "auth list -detailed"],
  ],
  flags: { detailed: switchFlag("Show TTLs, token types, versions and more.") },
  output: "format",
  async run(call) {
    const response = await call.readExisting("Error listing enabled authentications", "sys/auth");
    if (response?.data === undefined) throw new CliError("the server returned no auth methods", 2);
    return await printMounts(call, response.data, { detailed: call.flags.detailed, kind: "auth" });
  },
});

const enable = defineCommand({
  summary: "Enable an auth method",
  usage: "[options] TYPE",
  description: "Enables an auth method of the given type at auth/PATH. The path defaults to the type.",
  examples: [
    ["Enable login with username and password:", "auth enable userpass"],
    ["Enable it at another path:", "auth enable -path=staff ldap"],
  ],
  flags: { ...enableFlags, ...tokenTypeFlag },
  output: "plain",
  predict: [CATALOG.flatMap(({ kind, type }) => (kind === "auth" ? [type] : []))],
  async run(call) {
    const mount = newMount(call.argument(0).trim(), call.flags);
    const response = await call.post(
      `Error enabling ${mount.type} auth`,
      `sys/auth/${mount.path}`,
      mount.body,
    );
    printSuccess(call, response, `Success! Enabled ${mount.type} auth method at: ${mount.path}/`);
  },
});

const tune = defineCommand({
  summary: "Tune an auth method",
  usage: "[options] PATH",
  description:
    "Changes the given settings of the auth method at the given path. The argument is the path, not the type.",
  examples: [["Change the default TTL:", "auth tune -default-lease-ttl=72h userpass/"]],
  flags: {
    ...configFlags,
    ...tokenTypeFlag,
    "user-lockout-counter-reset-duration": durationFlag(
      "Time after which the count of failed logins is reset.",
    ),
    "user-lockout-disable": maybeFlag("Disable the user lockout."),
    "user-lockout-duration": durationFlag("Duration of a lockout."),
    "user-lockout-threshold": integerFlag("Number of failed logins after which a user is locked out."),
  },
  output: "plain",
  predict: ["auth mount"],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const { flags } = call;
    const threshold = flags["user-lockout-threshold"];
    const lockout = definedMembers({
      lockout_threshold: threshold === undefined ? undefined : String(threshold),
      lockout_duration: flags["user-lockout-duration"],
      lockout_counter_reset_duration: flags["user-lockout-counter-reset-duration"],
      lockout_disable: flags["user-lockout-disable"],
    });
    const body = {
      ...tuneBody(flags),
      ...(Object.keys(lockout).length === 0 ? {} : { user_lockout_config: lockout }),
    };
    const response = await call.post(
      `Error tuning auth method ${path}/`,
      `sys/mounts/auth/${path}/tune`,
      body,
    );
    printSuccess(call, response, `Success! Tuned the auth method at: ${path}/`);
  },
});

const move = moveCommand(AUTH_METHOD, {
  summary: "Move an auth method to another path",
  description:
    "Moves an auth method with its data and settings, and waits until it is finished. WARNING! Its existing leases are revoked.",
  examples: [["Move approle/ to machines/:", "auth move approle/ machines/"]],
});

const disable = disableCommand(AUTH_METHOD, {
  summary: "Disable an auth method",
  description:
    "Disables the auth method at the given path. The argument is the path, not the type. All tokens issued by it are revoked.",
  examples: [["Disable the method at userpass/:", "auth disable userpass/"]],
});

const help = defineCommand({
  summary: "Show help on logging in with an auth method",
  usage: "[options] TYPE | PATH",
  description:
    "Shows the parameters of a login, for a type of auth method or for the method mounted at a path.",
  examples: [
    ["Show help on a type:", "auth help userpass"],
    ["Show help on a mounted method:", "auth help staff/"],
  ],
  output: "plain",
  predict: ["auth mount"],
  async run(call) {
    const name = call.argument(0);
    const known = loginMethodOf(withoutLastSlashes(name.trim()));
    if (known !== undefined) {
      call.terminal.out(loginHelp(call.program, known));
      return;
    }
    const path = mountPath(name);
    const mounts = (await call.readExisting("Error listing auth methods", "sys/auth"))?.data ?? {};
    const mount = mounts[path];
    if (!isJsonObject(mount)) throw new CliError(`No auth method available on the server at "${path}"`);
    const method = loginMethodOf(String(mount.type));
    if (method === undefined)
      throw new CliError(
        `no help for auth methods of type ${String(mount.type)}: see "${commandLine(`${call.program} path-help`, call.target, `auth/${path}login`)}"`,
      );
    call.terminal.out(loginHelp(call.program, method));
  },
});

export const group: CommandGroup = {
  description: "Manages auth methods. To log in, use the login command.",
  examples: [
    ["List the methods:", "auth list"],
    ["Enable login with username and password:", "auth enable userpass"],
    ["Show how to log in with a method:", "auth help userpass"],
  ],
  entries: {
    disable,
    enable,
    help,
    list,
    move,
    tune,
  },
};
