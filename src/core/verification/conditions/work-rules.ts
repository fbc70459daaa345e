// The conditions of background work. Pure.
import { formatDurationShort } from "#lib/base/duration.ts";
import { type Finding, finding, type NamedObject } from "./condition.ts";

export interface WaitingWork {
  readonly subject: string;
  readonly mount: string | undefined;
  readonly object: NamedObject;
  readonly retryInMs: number;
}

export function ofSetAside({ subject, mount, object, retryInMs }: WaitingWork): Finding {
  const what = `${subject} is set aside, because a leader crashed while running it`;
  const when =
    retryInMs > 0
      ? `the next try is in ${formatDurationShort(1000 * Math.ceil(retryInMs / 1000))}`
      : "it is tried alone when the cluster can spare a node";
  return finding("work-set-aside", { subject, mount, object, cause: `${what}; ${when}` });
}

export function ofPauseByCommand(sinceMs: number): Finding {
  return finding("work-paused", {
    sinceMs,
    remedy: "Once the cause is fixed, run `vault delete sys/leases/pause`.",
  });
}

export function ofPauseAtStart(node: string): Finding {
  return finding("work-paused", {
    node,
    cause:
      "the node runs no background work while it leads, so expired credentials in external systems keep working",
  });
}
