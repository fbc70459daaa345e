// The key that encrypts the data: `operator key-status` and `operator rotate`.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { type JsonObject, ownMember } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { defineCommand } from "../../command.ts";
import { printField, printValue } from "../../output/print.ts";
import { columns } from "../../output/table.ts";
import { plainText } from "../../output/text.ts";

export const keyStatus = defineCommand({
  summary: "Show the status of the encryption key",
  description:
    "Shows the term of the current encryption key, when it was installed and how many times it has " +
    "been used.",
  examples: [["Print the key status:", "operator key-status"]],
  async run(call) {
    return await printKeyStatus(call, await readKeyStatus(call));
  },
});

export const rotate = defineCommand({
  summary: "Rotate the encryption key",
  description:
    "Creates a new encryption key for all new data. Existing data stays readable. This applies to the whole cluster and causes no downtime.",
  examples: [["Rotate:", "operator rotate"]],
  async run(call) {
    await call.write("Error rotating key", "sys/rotate");
    const status = await readKeyStatus(call);
    if (call.isHumanReadable) call.say("Success! Rotated key\n");
    return await printKeyStatus(call, status);
  },
});

async function readKeyStatus(call: Call<FlagSet>): Promise<JsonObject> {
  return await call.requestResponse(
    "Error reading key status",
    async (client) => (await client.read("sys/key-status"))?.data,
  );
}

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

async function printKeyStatus(call: Call<FlagSet>, status: JsonObject): Promise<undefined> {
  const { term = 0, install_time = "", encryptions = 0 } = status;
  if (call.field !== undefined) return await printField(call, ownMember(status, call.field), call.field);
  if (call.format !== "table") return await printValue(call, { term, install_time, encryptions }, "fixed");
  call.terminal.out(
    columns([
      ["Key Term", plainText(term)],
      ["Install Time", goDate(plainText(install_time))],
      ["Encryption Count", plainText(encryptions)],
    ]),
  );
}

/** `23 Nov 26 21:15 UTC`, as Vault writes it. */
function goDate(text: string): string {
  const date = new Date(text);
  if (Number.isNaN(date.getTime())) return text;
  const two = (number: number) => String(number).padStart(2, "0");
  const day = `${two(date.getUTCDate())} ${MONTHS[date.getUTCMonth()]} ${two(date.getUTCFullYear() % 100)}`;
  return `${day} ${two(date.getUTCHours())}:${two(date.getUTCMinutes())} UTC`;
}
