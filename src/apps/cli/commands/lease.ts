import { parseDurationSeconds } from "#lib/base/duration.ts";
import { durationFlag, type FlagSet, switchFlag } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath } from "../input/paths.ts";
import { printEnvelope, printWarnings } from "../output/print.ts";

const lookup = defineCommand({
  summary: "Show a lease",
  usage: "[options] ID",
  description: "Shows when a lease was issued, when it expires and whether it can be renewed.",
  examples: [["Look up a lease:", "lease lookup database/creds/readonly/2f6a614c"]],
  async run(call) {
    const id = call.argument(0).trim();
    const what = `error looking up lease id ${id}`;
    const envelope = await call.requestResponse(what, (client) =>
      client.write("sys/leases/lookup", { lease_id: id }),
    );
    return await printEnvelope(call, envelope);
  },
});

const renew = defineCommand({
  summary: "Renew a lease",
  usage: "[options] ID",
  description:
    "Extends the TTL of a secret without changing the secret. Fails if the secret is not renewable, was revoked or has reached its maximum TTL.",
  examples: [["Renew a lease:", "lease renew -increment=1h database/creds/readonly/2f6a614c"]],
  flags: { increment: durationFlag("Requested extension. The server can grant less.", { aliases: ["i"] }) },
  async run(call) {
    const id = call.argument(0).trim();
    const increment = Number(parseDurationSeconds(call.flags.increment ?? ""));
    const envelope = await call.requestResponse(`Error renewing ${id}`, (client) =>
      client.write("sys/leases/renew", { lease_id: id, increment }),
    );
    return await printEnvelope(call, envelope);
  },
});

const QUEUED = "All revocation operations queued successfully!";

const revoke = defineCommand({
  summary: "Revoke leases and their secrets",
  usage: "[options] ID",
  description:
    "Revokes a lease, or with -prefix all leases whose ID has this prefix. The server revokes in the background and retries failures; with -sync the command waits and reports failures.",
  examples: [
    ["Revoke one lease:", "lease revoke database/creds/readonly/2f6a614c"],
    ["Revoke all leases of a role:", "lease revoke -prefix aws/creds/deploy"],
    ["Remove leases whose secrets can no longer be revoked:", "lease revoke -force -prefix consul/creds"],
  ],
  flags: {
    force: switchFlag("Remove the leases even if revoking their secrets fails. Requires -prefix.", {
      aliases: ["f"],
    }),
    prefix: switchFlag("The argument is a prefix of lease IDs."),
    sync: switchFlag("Wait until the revocation is finished."),
  },
  output: "plain",
  async run(call) {
    const { force, prefix, sync } = call.flags;
    const id = cleanPath(call.argument(0));
    if (force && !prefix) throw new CliError("Specifying -force requires also specifying -prefix");
    if (force) {
      call.warn(
        "Warning! Force-removing leases can cause the server to become out of sync with secret engines!",
      );
      const response = await call.write(
        `Error force revoking leases with prefix ${id}`,
        `sys/leases/revoke-force/${id}`,
      );
      printOutcome(call, response, `Success! Force revoked any leases with prefix: ${id}`);
    } else if (prefix) {
      const response = await call.write(
        `Error revoking leases with prefix ${id}`,
        `sys/leases/revoke-prefix/${id}`,
        { sync },
      );
      printOutcome(call, response, sync ? `Success! Revoked any leases with prefix: ${id}` : QUEUED);
    } else {
      const response = await call.write(`Error revoking lease ${id}`, "sys/leases/revoke", {
        lease_id: id,
        sync,
      });
      printOutcome(call, response, sync ? `Success! Revoked lease: ${id}` : QUEUED);
    }
  },
});

/** The server may respond before it is finished. It then says so in a warning. */
function printOutcome(call: Call<FlagSet>, response: Envelope | undefined, done: string): void {
  if (response?.warnings?.length) printWarnings(call, response.warnings);
  else call.say(done);
}

export const group: CommandGroup = {
  description: "Looks up, renews and revokes the leases of generated secrets.",
  examples: [
    ["Renew a lease:", "lease renew database/creds/readonly/2f6a614c"],
    ["Revoke all leases of a role:", "lease revoke -prefix aws/creds/deploy"],
  ],
  entries: {
    lookup,
    renew,
    revoke,
  },
};
