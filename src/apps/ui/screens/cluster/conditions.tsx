// The cluster's live conditions, as `coffer operator health` prints them.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, textOf } from "../../api/json.ts";
import { ShowAll } from "../../parts/name-list.tsx";
import { isAllowed } from "../../state/capabilities.ts";
import { useEvery } from "../../state/use-every.ts";
import { agoText, instantText } from "../../texts/texts.ts";

const PATH = "sys/conditions";
const POLL_MS = 3000;
const MANNER = { method: "GET", isQuiet: true, limitMs: 4000 } as const;
const MAX_SHOWN = 5;
/** Makes every state of the node a response rather than an error. */
const ANY_STATE = Object.fromEntries(
  ["standby", "drsecondary", "sealed", "uninit", "haunhealthy", "removed"].map((of) => [`${of}code`, "200"]),
);

interface ConditionList {
  /** `node`: only what keeps one node from serving. */
  readonly scope: "cluster" | "node";
  readonly conditions: readonly JsonObject[];
}

/** @returns `undefined` if the user may not read them */
export async function readConditions(): Promise<ConditionList | undefined> {
  if (!(await isAllowed(PATH, ["read"]))) return undefined;
  const whole = await send({ ...MANNER, path: PATH }).catch(() => undefined);
  // A node that cannot check a token or audit still tells why.
  const { data } =
    whole ?? (await send({ ...MANNER, path: "sys/health", query: { ...ANY_STATE, conditions: "true" } }));
  return { scope: whole ? "cluster" : "node", conditions: listOf(data.conditions).map(objectOf) };
}

export function LiveConditions() {
  const [conditions, setConditions] = useState<readonly JsonObject[] | undefined>(undefined);
  useEvery(POLL_MS, async () => {
    // The rest of the page reports a lost connection.
    const found = await readConditions().catch(() => ({ conditions: [] }));
    setConditions(found?.conditions);
    return found !== undefined;
  });
  return <Conditions conditions={conditions ?? []} />;
}

export function Conditions({ conditions }: { conditions: readonly JsonObject[] }) {
  const [isWhole, setWhole] = useState(false);
  const shown = isWhole ? conditions : conditions.slice(0, MAX_SHOWN);
  return (
    <>
      {shown.map((condition) => {
        const place = [condition.node, condition.mount, condition.subject].map(textOf).filter(Boolean);
        const title = [textOf(condition.name), ...place].join(" · ");
        return <Condition key={title} title={title} condition={condition} />;
      })}
      {shown.length < conditions.length && (
        <ShowAll count={conditions.length} onShow={() => setWhole(true)} />
      )}
    </>
  );
}

function Condition({ title, condition }: { title: string; condition: JsonObject }) {
  const start = textOf(condition.start_time);
  // Odd parts were between backticks.
  const remedy = textOf(condition.remedy)
    .split("`")
    .map((part, at) => (at % 2 === 1 ? <code key={part}>{part}</code> : part));
  return (
    <div class={`notice condition ${condition.severity === "warn" ? "warn" : "bad"}`} role="status">
      <p>
        <strong>{title}</strong>
        {" · "}
        <time dateTime={start} title={instantText(start)}>
          {agoText(start)}
        </time>
      </p>
      <p lang="en">
        {textOf(condition.cause)} {remedy}
      </p>
    </div>
  );
}
