// Fails over to this DR secondary after the primary is lost. Logins need a leader, so the form is also on the
// login screen and takes a DR operation token or key shares.
import { useState } from "preact/hooks";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { type ApiResponse, send } from "../../api/client.ts";
import { isObject, type JsonObject, numberOf, textOf } from "../../api/json.ts";
import { currentAddress } from "../../api/nodes.ts";
import { session } from "../../api/session.ts";
import { Check, Field, Switch } from "../../parts/field.tsx";
import { Notice } from "../../parts/notice.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useStore } from "../../state/store.ts";
import { useEvery } from "../../state/use-every.ts";
import { agoText, fill, momentText, t } from "../../texts/texts.ts";
import { nodeState } from "../start/node-state.ts";

const PATH = "sys/site/take-over";
const COMMAND = "coffer operator site failover";
const POLL_MS = 2000;
/** Longer than an election. */
const SILENCE_MS = 3000;

/** Inspects the site, or fails over without the `lost` nodes. */
type Caller = (lost?: readonly string[]) => Promise<ApiResponse>;

export function Failover() {
  const [isLost, setLost] = useState(false);
  const [site, setSite] = useState<{ data: JsonObject; call: Caller } | undefined>(undefined);
  useEvery(POLL_MS, async () => {
    // A poll can reach a node that is down. Hiding the form would discard its input and its error.
    await hearsNoLeader().then(setLost, () => {});
    return true;
  });
  if (!isLost) return null;
  const look = async (call: Caller): Promise<void> => setSite({ data: (await call()).data, call });
  return (
    <section class="panel" aria-label={t.takeOver}>
      <Notice kind="bad">{t.mainSiteLost}</Notice>
      {site ? <Decision {...site} onDone={() => setSite(undefined)} /> : <Identification onCaller={look} />}
    </section>
  );
}

/** Whether the current node is in a DR secondary that has lost contact with the primary. */
async function hearsNoLeader(): Promise<boolean> {
  const query = { drsecondarycode: "200", haunhealthycode: "200", standbycode: "200", sealedcode: "200" };
  const { data } = await send({
    method: "GET",
    path: "sys/health",
    query,
    at: "",
    token: "",
    isQuiet: true,
    limitMs: POLL_MS,
  });
  const silentMs = data.last_request_forwarding_heartbeat_ms ?? SILENCE_MS;
  const isSilent = data.ha_connection_healthy === false && numberOf(silentMs) >= SILENCE_MS;
  return isSilent && data.replication_dr_mode === "secondary";
}

/** Sends all requests to one node, whose site is the one that the user sees. */
function callerWith(token: string): Caller {
  const here = { path: PATH, address: currentAddress(), at: "", token };
  return (lost) =>
    send(lost ? { ...here, method: "POST", body: { lost }, command: COMMAND } : { ...here, method: "GET" });
}

function callerWithKeys(keys: readonly string[]): Caller {
  const here = { path: `${PATH}/with-keys`, address: currentAddress(), at: "", token: "" };
  const command = `${COMMAND} -keys`;
  return (lost) =>
    send({ ...here, method: "POST", body: { keys, ...(lost ? { lost } : { look: true }) }, command });
}

function Identification({ onCaller }: { onCaller(call: Caller): Promise<void> }) {
  const person = useStore(session);
  const node = useStore(nodeState);
  const [way, setWay] = useState<"token" | "keys">("token");
  const [token, setToken] = useState("");
  const [keys, setKeys] = useState<readonly string[]>([]);
  const numbers = Array.from({ length: node?.threshold ?? 1 }, (_, at) => at);
  const keyText = node?.hasAutoUnseal ? t.recoveryKeyNumber : t.keyNumber;
  const call = () =>
    way === "token" ? callerWith(person?.token ?? token.trim()) : callerWithKeys(keys.map(pastedKey));
  return (
    <SubmitForm submit={t.showSite} onSubmit={() => onCaller(call())}>
      <Switch
        label={t.method}
        value={way}
        options={[
          { value: "token", text: person?.name ?? t.token },
          { value: "keys", text: t.keysOfHolders },
        ]}
        onValue={setWay}
      />
      {way === "token" && !person && (
        <Field label={t.takeOverToken} type="password" value={token} onValue={setToken} required />
      )}
      {way === "keys" &&
        numbers.map((at) => (
          <Field
            key={at}
            label={fill(keyText, { number: at + 1 })}
            type="password"
            value={keys[at] ?? ""}
            onValue={(key) => setKeys(numbers.map((number) => (number === at ? key : (keys[number] ?? ""))))}
            required
          />
        ))}
    </SubmitForm>
  );
}

/** Shows what this site has and may be missing. The user confirms by typing its name. */
function Decision({ data, call, onDone }: { data: JsonObject; call: Caller; onDone(): void }) {
  const [lost, setLost] = useState<readonly string[]>([]);
  const [typed, setTyped] = useState("");
  const site = textOf(data.site);
  const heard = textOf(data.other_sites_last_heard);
  const nodes = Array.isArray(data.nodes) ? data.nodes.filter(isObject) : [];
  const failover = async (): Promise<void> => {
    if (typed !== site) throw new Error(fill(t.typeName, { name: site }));
    await call(lost);
    onDone();
  };
  return (
    <SubmitForm submit={t.takeOver} onSubmit={failover} onCancel={onDone} isOpened>
      <ul class="rows" aria-label={t.nodes}>
        {nodes.map((node) => {
          const id = textOf(node.node_id);
          const others = lost.filter((one) => one !== id);
          return (
            <li key={id}>
              <strong>{id}</strong>
              {node.answers === true ? (
                <span>
                  {fill(t.hasEntry, { index: numberOf(node.last_index), term: numberOf(node.last_term) })}
                </span>
              ) : (
                <Check
                  label={t.isLostForGood}
                  isOn={lost.includes(id)}
                  onChange={(isOn) => setLost(isOn ? [...others, id] : others)}
                />
              )}
            </li>
          );
        })}
      </ul>
      <p>
        {heard === ""
          ? t.otherNotHeard
          : fill(t.otherHeard, { ago: agoText(heard), time: momentText(heard) })}
      </p>
      <p>{t.otherMayRun}</p>
      <Field label={fill(t.typeName, { name: site })} value={typed} onValue={setTyped} isCode required />
    </SubmitForm>
  );
}
