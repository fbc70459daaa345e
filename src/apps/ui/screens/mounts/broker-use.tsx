// The last step of setting up a brokered service: its policies, and the command that uses it.

import { shellWord } from "#lib/base/shell-word.ts";
import { brokerPolicies, DEFAULT_MOUNT, usePolicyOf } from "#lib/broker/broker-policies.ts";
import { namespaceFor, send } from "../../api/client.ts";
import { textOf } from "../../api/json.ts";
import { dataAt, hasStatus, unless } from "../../api/read.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { useMay } from "../../parts/may.tsx";
import { Failure } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { PolicyLinks } from "../../parts/policy-links.tsx";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import type { PartProps } from "./part-props.ts";

const POLICIES = "sys/policies/acl/";

async function readPolicy(name: string): Promise<string | undefined> {
  const data = await unless([404], dataAt(POLICIES + name));
  return data && textOf(data.policy);
}

export function ServiceUse({ mount, name }: PartProps) {
  const at = mount.slice(0, -1);
  const mayRead = useMay(["read"], POLICIES + usePolicyOf(name));
  const {
    value: policies,
    error,
    reload,
  } = useLoaded(
    async () => (mayRead ? brokerPolicies(at, name, readPolicy) : undefined),
    [mount, name, mayRead],
  );
  const missing = policies?.filter(({ isMissing }) => isMissing) ?? [];
  const create = async (): Promise<void> => {
    // With cas, a policy that was created in the meantime is not replaced.
    for (const { name, text } of missing)
      await send({ method: "POST", path: POLICIES + name, body: { policy: text, cas: -1 } }).finally(reload);
  };
  const namespace = namespaceFor(mount);
  const flags = [
    namespace && `-namespace=${namespace}`,
    at !== DEFAULT_MOUNT && `-mount=${at}`,
    `-service=${name}`,
  ];
  const command = `coffer broker run ${flags.flatMap((flag) => (flag ? shellWord(flag) : [])).join(" ")} -- PROGRAM`;
  const [use = usePolicyOf(name), , run = "broker-run"] = policies?.map((one) => one.name) ?? [];
  return (
    <Panel title={t.brokerUse}>
      {!hasStatus(error, 403) && <Failure error={error} />}
      {policies && <p>{t.brokerPolicies}</p>}
      {policies && missing.length === 0 && <PolicyLinks policies={policies.map((one) => one.name)} />}
      {missing.map((one) => (
        <div key={one.name}>
          <h3 class="code">{one.name}</h3>
          <div class="command">
            <code class="value">{one.text.trim()}</code>
          </div>
        </div>
      ))}
      {missing.length > 0 && <ActionButton class="primary" text={t.brokerCreate} act={create} />}
      <div class="command">
        <code>{command}</code>
        <CopyButton text={command} label={command} />
      </div>
      <p class="hint">{fill(t.brokerRun, { names: `${run}, ${use}` })}</p>
    </Panel>
  );
}
