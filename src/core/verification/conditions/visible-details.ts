// What a caller may see of a condition: a mount if the caller has access to it, and the name of an object if
// the caller may read that object.
import type { Requests } from "../../model/dispatcher.ts";
import { kindOf } from "./catalog.ts";
import type { Condition, NamedObject } from "./condition.ts";

export interface Viewer {
  readonly isRoot: boolean;
  readonly requests: Pick<Requests, "check" | "reaches">;
}

const HIDDEN = "this token may not see the details";

export function visibleTo({ isRoot, requests }: Viewer, condition: Condition): Condition {
  const { mount, node } = condition;
  const object = objectOf(condition);
  const seesMount = mount === undefined || requests.reaches(mount);
  if (isRoot || (seesMount && (!object || mayRead(requests, object)))) return condition;
  const bare = withoutDetails(condition);
  return { ...bare, node, ...(seesMount && { mount }), cause: `${bare.cause}; ${HIDDEN}` };
}

export function withoutDetails({ name, severity, remedy, sinceMs }: Condition): Condition {
  return { name, severity, remedy, sinceMs, cause: kindOf(name)?.meaning ?? "the details are hidden" };
}

function objectOf(condition: Condition): NamedObject | undefined {
  const paths = kindOf(condition.name)?.revealedBy?.(condition);
  return paths ? { paths } : condition.object;
}

function mayRead(requests: Viewer["requests"], { paths, namespace }: NamedObject): boolean {
  return paths.some((path) =>
    requests.check({
      operation: path.endsWith("/") ? "list" : "read",
      path,
      ...(namespace && { namespace }),
    }),
  );
}
