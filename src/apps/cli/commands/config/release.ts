// `config release` and `rollback`: change the settings that applications receive.
import { integerFlag, namesFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { defineCommand } from "../../command.ts";
import { printEnvelope } from "../../output/print.ts";
import { mountFlag, placeOf } from "./place.ts";

export const release = defineCommand({
  summary: "Release the draft",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]]",
  description: "Releases the draft to all applications that read these settings, or to some instances first.",
  examples: [
    ["Release the draft:", "config release -comment=Timeouts shop"],
    ["Release it to some instances first:", "config release -ip=10.0.0.0/28 shop"],
  ],
  flags: {
    ...mountFlag,
    comment: textFlag("Description of the changes."),
    title: textFlag("Short name of the release."),
    ip: namesFlag(
      "IP address or network of instances that receive the release first. Can be given multiple times.",
    ),
    label: textsFlag("Label of instances that receive the release first. Can be given multiple times."),
    from: integerFlag("Number of an earlier release to release again, instead of the draft."),
  },
  async run(call) {
    const { mount, comment = "", title = "", ip, label, from } = call.flags;
    const path = placeOf(call.argument(0), mount).path("releases");
    const body = {
      comment,
      title,
      ...(ip.length > 0 && { addresses: [...ip] }),
      ...(label.length > 0 && { labels: [...label] }),
      ...(from !== undefined && { from }),
    };
    return await printEnvelope(
      call,
      await call.requestResponse(`Error writing ${path}`, (client) => client.write(path, body)),
    );
  },
});

export const rollback = defineCommand({
  summary: "Roll back to an earlier release",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]]",
  description: "Releases the previous release again, or the given one.",
  examples: [
    ["Roll back to the previous release:", "config rollback shop"],
    ["Roll back to a given release:", "config rollback -to=3 -comment=Database shop"],
  ],
  flags: {
    ...mountFlag,
    to: integerFlag("Number of the release. The default is the previous one."),
    comment: textFlag("Reason for the rollback."),
  },
  async run(call) {
    const { mount, to, comment = "" } = call.flags;
    const path = placeOf(call.argument(0), mount).path("rollback");
    const body = { comment, ...(to !== undefined && { to }) };
    return await printEnvelope(
      call,
      await call.requestResponse(`Error writing ${path}`, (client) => client.write(path, body)),
    );
  },
});
