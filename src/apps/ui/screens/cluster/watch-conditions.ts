// The cluster's verdict and live conditions, as `coffer operator health` reads them.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { listOf, objectOf, textOf } from "../../api/json.ts";
import { isAllowed } from "../../state/capabilities.ts";
import { useEvery } from "../../state/use-every.ts";

const PATH = "sys/conditions";
const POLL_MS = 3000;
const MANNER = { method: "GET", isQuiet: true, limitMs: 4000 } as const;
/** Makes every state of the node a response rather than an error. */
const ANY_STATE = Object.fromEntries(
  ["standby", "drsecondary", "sealed", "uninit", "haunhealthy", "removed"].map((of) => [`${of}code`, "200"]),
);
const TEXTS = [
  "name",
  "title",
  "node",
  "mount",
  "subject",
  "start_time",
  "cause",
  "remedy",
  "manual",
] as const;

export interface LiveCondition extends Readonly<Record<(typeof TEXTS)[number], string>> {
  readonly kind: "failure" | "warning" | "setup";
}

export interface ConditionList {
  /** `node`: only what keeps one node from serving. */
  readonly scope: "cluster" | "node";
  readonly conditions: readonly LiveCondition[];
  readonly verdict?: {
    readonly canRead: boolean;
    readonly canWrite: boolean;
    readonly needed: readonly string[];
  };
}

/** @returns `undefined` until the first response, and if the user may not read them */
export function useConditions(): ConditionList | undefined {
  const [list, setList] = useState<ConditionList | undefined>(undefined);
  useEvery(POLL_MS, async () => {
    // The rest of the page reports a lost connection.
    const found = await readConditions().catch(() => ({ scope: "node", conditions: [] }) as const);
    setList(found);
    return found !== undefined;
  });
  return list;
}

export function incidentsOf(list: ConditionList | undefined): readonly LiveCondition[] {
  return list?.conditions.filter(({ kind }) => kind !== "setup") ?? [];
}

async function readConditions(): Promise<ConditionList | undefined> {
  if (!(await isAllowed(PATH, ["read"]))) return undefined;
  const whole = await send({ ...MANNER, path: PATH }).catch(() => undefined);
  // A node that cannot check a token or audit still tells why.
  const { data } =
    whole ?? (await send({ ...MANNER, path: "sys/health", query: { ...ANY_STATE, conditions: "true" } }));
  const { can_read, can_write, needed_nodes } = objectOf(data.verdict);
  const verdict = {
    canRead: can_read === true,
    canWrite: can_write === true,
    needed: listOf(needed_nodes).map(textOf),
  };
  return {
    scope: whole ? "cluster" : "node",
    conditions: listOf(data.conditions).map(conditionOf),
    ...(can_read !== undefined && { verdict }),
  };
}

function conditionOf(given: Parameters<typeof objectOf>[0]): LiveCondition {
  const fields = objectOf(given);
  const texts = Object.fromEntries(TEXTS.map((name) => [name, textOf(fields[name])])) as Omit<
    LiveCondition,
    "kind"
  >;
  const severity = fields.severity === "warn" ? "warning" : "failure";
  return { ...texts, kind: fields.category === "setup" ? "setup" : severity };
}
