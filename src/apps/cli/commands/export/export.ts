// `export`: writes data to a Vault or another cluster through its API. It shows a plan first.
import { type FileHandle, mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { concatBytes, EMPTY_BYTES, setUint32At, uint32At, utf8, utf8Text } from "#lib/base/bytes.ts";
import { type FlagSet, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { Secret } from "#lib/base/secret.ts";
import { type Json, parseJson, stringifyJson } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { open as decrypt, seal } from "#lib/crypto/aes-gcm.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { isConfirmed, promptHidden, requireSomebody } from "../../input/prompt.ts";
import { readTextFile } from "../../input/text.ts";
import { openClient } from "../../open-client.ts";
import { printTable, printValue } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { type ExportItem, rejectionOf, sendWrite, type TargetWrite } from "./export-item.ts";
import { exportedData } from "./exported-data.ts";
import { verifyWrite } from "./exported-settings.ts";

const flags = {
  "target-token": textFlag("Token for the target server, as @FILE. If omitted, the command prompts for it."),
  "target-ca-cert": textFlag("File with PEM-encoded CA certificates to verify the target server."),
  "target-namespace": textFlag(
    "Namespace on the target server; / is the root. The default is the source namespace.",
  ),
  plan: switchFlag("Show what would be exported, without changing anything."),
  yes: switchFlag("Export without asking for confirmation."),
  only: textsFlag("Path of a mount to export, such as secret/. The default is to export everything."),
};
type ExportCall = Call<typeof flags & FlagSet>;
/** Keeps each list in the plan readable. */
const MAX_LINES = 1000;

export const exportData = defineCommand({
  summary: "Export data to Vault or OpenBao",
  usage: "[options] ADDRESS",
  description: [
    "Writes policies, secrets, transit keys and certificates to the server at ADDRESS through its API. " +
      "Missing secrets engines are enabled on the target.",
    "Shows what will be exported and asks for confirmation. Nothing is deleted on either server.",
  ],
  examples: [
    ["Show what would be exported:", "export -plan https://vault.example.com:8200"],
    ["Export one secrets engine:", "export -only=secret/ https://vault.example.com:8200"],
    [
      "Copy it to a namespace of the same cluster:",
      "export -only=secret/ -target-namespace=team-a https://127.0.0.1:8200",
    ],
  ],
  flags,
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    requireSomebody(call, call.flags);
    const only = call.flags.only.map((path) => (path.endsWith("/") ? path : `${path}/`));
    const source = await call.client();
    using target = await openTarget(call);
    await using spool = await ExportSpool.open();
    const data = exportedData({ source, target }, only);
    const failure = "Error exporting the data";
    const plan = await call.attempt(failure, planOf(call, data, spool));
    await printPlan(call, plan);
    if (call.flags.plan) return;
    if (!call.flags.yes && !(await isConfirmed(call, "Export this?"))) {
      call.say("Nothing was exported.");
      return;
    }
    const undone = await call.attempt(failure, send(call, spool, target));
    if (undone.length > 0)
      throw new CliError(`The data was exported, except for these items:\n${undone.join("\n")}`, 2);
    call.say(`Success! The data was exported to ${target.origin}.`);
  },
});

async function openTarget(call: ExportCall): Promise<VaultClient> {
  const given = call.flags["target-token"];
  if (given && !given.startsWith("@"))
    throw new CliError("-target-token: pass the token in a file, as @FILE");
  const token = given
    ? (await readTextFile(call.terminal, given.slice(1), "the token")).trim()
    : await promptHidden(
        call,
        "Token for the target server (will be hidden): ",
        "specify it with -target-token",
      );
  const authority = call.flags["target-ca-cert"] || call.shared["ca-cert"];
  const namespace = call.flags["target-namespace"];
  const shared = {
    ...call.shared,
    address: call.argument(0),
    ...(authority && { "ca-cert": authority }),
    ...(namespace && { namespace }),
  };
  const client = await openClient(call.terminal, shared, "without token", (held) => call.held.add(held));
  return client.with({ token: Secret.ofText(token) });
}

interface Plan {
  readonly exported: Record<string, number>;
  readonly replaced: { what: string; what_is_there: string }[];
  readonly left_behind: { what: string; reason: string }[];
  /** The number of rows beyond `MAX_LINES`. */
  readonly not_listed: { replaced: number; left_behind: number };
}

async function planOf(
  call: ExportCall,
  data: ReturnType<typeof exportedData>,
  spool: ExportSpool,
): Promise<Plan> {
  const plan: Plan = {
    exported: {},
    replaced: [],
    left_behind: [],
    not_listed: { replaced: 0, left_behind: 0 },
  };
  const hasRoom = (list: keyof Plan["not_listed"]): boolean => {
    if (plan[list].length < MAX_LINES) return true;
    plan.not_listed[list]++;
    return false;
  };
  const add = (kind: string, count: number): void => {
    if (count > 0) plan.exported[kind] = (plan.exported[kind] ?? 0) + count;
  };
  let found = 0;
  using _progress = new Progress(call.terminal, () => `Found: ${found}`);
  for await (const { kind, what, replaces, reason, writes, enables, earlierVersions = 0 } of data) {
    if (reason !== undefined && hasRoom("left_behind")) plan.left_behind.push({ what, reason });
    if (!writes) continue;
    if (!call.flags.plan)
      await spool.add({
        kind,
        what,
        ...(enables && { enables }),
        writes: typeof writes === "function" ? await writes() : writes,
      });
    add(kind, 1);
    add("earlier versions of secrets", earlierVersions);
    if (replaces && hasRoom("replaced")) plan.replaced.push({ what, what_is_there: replaces });
    found++;
  }
  return plan;
}

interface SpooledItem extends Pick<ExportItem, "kind" | "what" | "enables"> {
  readonly writes: readonly TargetWrite[];
}

/** @returns the items that were rejected or undone, each with the reason */
async function send(call: ExportCall, spool: ExportSpool, target: VaultClient): Promise<string[]> {
  const undone: string[] = [];
  let sent = 0;
  using _progress = new Progress(call.terminal, () => `Exported: ${sent}`);
  let rejectedMount: string | undefined;
  for await (const item of spool.all()) {
    // Its data could otherwise end up in a mount above that path.
    if (rejectedMount !== undefined && item.writes[0]?.path.startsWith(rejectedMount)) continue;
    const reason = await sendItem(target, item);
    if (reason === undefined) sent++;
    else {
      undone.push(`* ${item.what}${item.enables ? " and its data" : ""}: ${reason}`);
      rejectedMount = item.enables ?? rejectedMount;
    }
  }
  return undone;
}

/** @returns why the item was not exported, if it was not */
async function sendItem(target: VaultClient, { kind, writes }: SpooledItem): Promise<string | undefined> {
  for (const write of writes) {
    const sending = sendWrite(target, write).then(() => undefined);
    // Later items depend on settings, for example to keep all their versions.
    const rejection = await (kind === "settings" ? sending : sending.catch(rejectionOf));
    const reason = rejection ?? (write.readBack && (await verifyWrite(target, write.path, write.readBack)));
    if (reason) return reason;
  }
  return undefined;
}

async function printPlan(call: ExportCall, plan: Plan): Promise<void> {
  if (call.format !== "table") {
    await printValue(call, { ...plan });
    return;
  }
  const rows = Object.entries(plan.exported).map(([kind, count]) => [kind, String(count)]);
  printTable(call, [["Exported data", "Number"], ...rows]);
  const more = [
    [
      "Replaced on the target server",
      "Current content",
      plan.replaced.map((one) => [one.what, one.what_is_there]),
      plan.not_listed.replaced,
    ],
    [
      "Not exported",
      "Reason",
      plan.left_behind.map((one) => [one.what, one.reason]),
      plan.not_listed.left_behind,
    ],
  ] as const;
  for (const [what, why, lines, notListed] of more) {
    if (lines.length === 0) continue;
    call.terminal.out("\n");
    printTable(call, [[what, why], ...lines]);
    if (notListed > 0)
      call.terminal.out(`... and ${notListed} more. Use -only to list one secrets engine at a time.\n`);
  }
}

const KEY_BYTES = 32;
const LENGTH_BYTES = 4;

/**
 * Keeps what the plan has read until it is confirmed, so that nothing is read twice. The file is encrypted
 * with a key of this process alone, and unlinked as soon as it is open.
 */
class ExportSpool implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #key = secureRandom.bytes(KEY_BYTES);
  #end = 0;

  private constructor(file: FileHandle) {
    this.#file = file;
  }

  static async open(): Promise<ExportSpool> {
    const folder = await mkdtemp(join(tmpdir(), "coffer-export-"));
    try {
      return new ExportSpool(await open(join(folder, "data"), "wx+", 0o600));
    } finally {
      await rm(folder, { recursive: true });
    }
  }

  async add(item: SpooledItem): Promise<void> {
    const sealed = seal(this.#key, utf8(stringifyJson(item as unknown as Json)), EMPTY_BYTES);
    const length = new Uint8Array(LENGTH_BYTES);
    setUint32At(length, 0, sealed.length);
    await this.#file.write(concatBytes(length, sealed), 0, LENGTH_BYTES + sealed.length, this.#end);
    this.#end += LENGTH_BYTES + sealed.length;
  }

  /** In insertion order. */
  async *all(): AsyncGenerator<SpooledItem> {
    for (let at = 0; at < this.#end;) {
      const length = uint32At(await this.#read(at, LENGTH_BYTES), 0);
      const text = decrypt(this.#key, await this.#read(at + LENGTH_BYTES, length), EMPTY_BYTES);
      if (!text) throw new Error("the temporary export file was modified");
      yield parseJson(utf8Text(text)) as unknown as SpooledItem;
      at += LENGTH_BYTES + length;
    }
  }

  async #read(at: number, length: number): Promise<Uint8Array> {
    const { buffer } = await this.#file.read(new Uint8Array(length), 0, length, at);
    return buffer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#key.fill(0);
    await this.#file.close();
  }
}
