// The commands `move` and `disable`, the same for secrets engines and auth methods except for their paths.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { type Command, defineCommand } from "../command.ts";
import { cleanPath, mountPath } from "../input/paths.ts";
import { printSuccess } from "../output/print.ts";

interface MountKind {
  /** In messages. */
  readonly name: string;
  /** The API path that lists the mounts of this kind. */
  readonly listPath: string;
  /** Prefix of the mount's path in requests to `sys/remount`. */
  readonly prefix: string;
  readonly prediction: "secret mount" | "auth mount";
}

export const SECRETS_ENGINE: MountKind = {
  name: "secrets engine",
  listPath: "sys/mounts",
  prefix: "",
  prediction: "secret mount",
};

export const AUTH_METHOD: MountKind = {
  name: "auth method",
  listPath: "sys/auth",
  prefix: "auth/",
  prediction: "auth mount",
};

type Texts = Pick<Command, "summary" | "description" | "examples">;

export function disableCommand({ name, listPath, prediction }: MountKind, texts: Texts): Command {
  return defineCommand({
    ...texts,
    usage: "[options] PATH",
    output: "plain",
    predict: [prediction],
    async run(call) {
      const path = cleanPath(call.argument(0));
      const response = await call.delete(`Error disabling ${name} at ${path}/`, `${listPath}/${path}`);
      printSuccess(call, response, `Success! Disabled the ${name} (if it existed) at: ${path}/`);
    },
  });
}

export function moveCommand(kind: MountKind, texts: Texts): Command {
  return defineCommand({
    ...texts,
    usage: "[options] SOURCE DESTINATION",
    output: "plain",
    predict: [kind.prediction, "nothing"],
    run: (call) => moveMount(call, kind),
  });
}

const STATUS_INTERVAL_MS = 1000;

/** Starts the move, then waits until the server has finished it. */
async function moveMount(call: Call<FlagSet>, { name, prefix }: MountKind): Promise<undefined> {
  const [from, to] = [mountPath(call.argument(0)), mountPath(call.argument(1))];
  const failure = `Error moving ${name} ${from} to ${to}`;
  const body = { from: prefix + from, to: prefix + to };
  const started = await call.post(failure, "sys/remount", body);
  const id = started?.data?.migration_id;
  if (typeof id !== "string") {
    call.say(`Success! Moved ${name} ${from} to: ${to}`);
    return;
  }
  call.say(`Started moving ${name} ${from} to ${to}, with migration ID ${id}`);
  for (;;) {
    const { status, error } = await moveStatus(call, id, failure);
    if (status === "success") break;
    if (status === "failure")
      throw new CliError(
        `Failure! Error encountered moving ${name} ${from} to ${to}, with migration ID ${id}: ${typeof error === "string" ? error : "see the server's log for the reason"}`,
        2,
      );
    await new Promise((resolve) => setTimeout(resolve, STATUS_INTERVAL_MS));
  }
  call.say(`Success! Finished moving ${name} ${from} to ${to}, with migration ID ${id}`);
}

async function moveStatus(call: Call<FlagSet>, id: string, failure: string): Promise<JsonObject> {
  const response = await call.read(failure, `sys/remount/status/${id}`);
  const info = response?.data?.migration_info;
  if (!isJsonObject(info)) throw new CliError(`the server has no record of migration ${id}`, 2);
  return info;
}
