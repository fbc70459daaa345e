// `operator site`: the primary and the DR secondaries of a cluster.
import { setTimeout as delay } from "node:timers/promises";
import { switchFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { plainText } from "../../output/text.ts";
import type { Terminal } from "../../terminal.ts";
import { failoverCommand, missingWrites } from "./site-failover.ts";
import { timeoutFlag, waitLimit } from "./wait-limit.ts";

const FAILURE = "Error moving the primary";
const LOOK_MS = 300;
/** A request may find no leader during the leadership transfer. */
const MAX_FAILURES = 30;

const move = defineCommand({
  summary: "Switch the primary to another site without data loss",
  usage: "[options] SITE",
  description: [
    "Moves the votes and the leadership to a DR secondary in a planned switchover. No write is lost, and requests pause only briefly. The move continues if this command exits or the leader fails.",
    "To cancel a move in progress, name the current primary.",
  ],
  examples: [
    ["Move to zurich:", "operator site move zurich"],
    ["Start the move without waiting for it:", "operator site move -detach zurich"],
  ],
  flags: { detach: switchFlag("Do not wait for the move to complete."), timeout: timeoutFlag },
  isNeverWrapped: true,
  async run(call) {
    const isOver = waitLimit(call.flags.timeout);
    const site = call.argument(0).trim();
    await call.write(FAILURE, "sys/site/move", { site });
    let shown = "";
    for (let failures = 0; !call.flags.detach; await delay(LOOK_MS)) {
      let state: JsonObject | undefined;
      try {
        state = (await call.read(FAILURE, "sys/site"))?.data;
        failures = 0;
      } catch (error) {
        if (++failures > MAX_FAILURES) throw error;
        continue;
      }
      if (!isJsonObject(state?.move)) return ended(call.terminal, site, state);
      const text = progressOf(state.move);
      if (isOver()) throw new CliError(`${FAILURE}: timed out, and the move continues. ${text}`, 2);
      if (text !== shown) call.terminal.err(`${text}\n`);
      shown = text;
    }
    call.terminal.out("Success! The move has started.\n");
    return 0;
  },
});

function ended(terminal: Terminal, site: string, state: JsonObject | undefined): number {
  if (state?.main_site !== site) throw new CliError(`${FAILURE}: the move was canceled`, 2);
  terminal.out(`Success! ${plainText(site)} is the primary.\n`);
  return 0;
}

function progressOf({ progress, waits_for: names }: JsonObject): string {
  const waiting = Array.isArray(names) && names.length > 0 ? `: ${names.map(plainText).join(", ")}` : "";
  return `The cluster ${plainText(progress ?? "")}${waiting}`;
}

export const group: CommandGroup = {
  description: "Manages disaster recovery (DR): the primary site and its DR secondaries.",
  examples: [
    ["Switch the primary to zurich:", "operator site move zurich"],
    ["Fail over to the site of the addressed node:", "operator site failover"],
  ],
  entries: { failover: failoverCommand, "missing-writes": missingWrites, move },
};
