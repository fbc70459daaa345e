// Enforces the egress of one namespace's NetworkPolicies with iptables, because the node's network plugin
// does not. It understands only ports and pod selectors with labels.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { run } from "./chart-release.ts";

type Labels = Readonly<Record<string, string>>;
type Selector = { readonly matchLabels?: Labels };

interface Pod {
  readonly metadata: { readonly namespace: string; readonly labels?: Labels };
  readonly status: { readonly podIP?: string };
}

interface Policy {
  readonly spec: {
    readonly podSelector: Selector;
    readonly egress?: readonly {
      readonly to?: readonly { readonly podSelector: Selector }[];
      readonly ports: readonly { readonly port: number; readonly protocol: string }[];
    }[];
  };
}

const JUMP = "-s 10.244.0.0/16 -j EGRESS";
const POLL_MS = 500;

/** Drops the packets of a pod until it is known, so that a short-lived one cannot slip through. */
export async function withEgressRules(namespace: string, work: () => Promise<void>): Promise<void> {
  await applyRules(namespace);
  await run(`iptables -w -I INPUT ${JUMP}\niptables -w -I FORWARD ${JUMP}`);
  let isRunning = true;
  const follow = async (): Promise<void> => {
    for (; isRunning; await delay(POLL_MS)) await applyRules(namespace);
  };
  try {
    await Promise.all([follow(), work().finally(() => (isRunning = false))]);
  } finally {
    await run(`iptables -w -D INPUT ${JUMP}\niptables -w -D FORWARD ${JUMP}`);
  }
}

async function applyRules(namespace: string): Promise<void> {
  const list = async (words: string) => JSON.parse(await run(`kubectl get ${words} -o json`)).items;
  const pods: Pod[] = await list(
    "pods --all-namespaces --field-selector=status.phase!=Succeeded,status.phase!=Failed",
  );
  const policies: Policy[] = await list(`networkpolicies -n ${namespace}`);
  const addresses = (some: readonly Pod[]) => some.flatMap(({ status }) => status.podIP ?? []);
  const selected = ({ matchLabels = {}, ...rest }: Selector): string[] => {
    assert.deepEqual(rest, {});
    const matches = ({ metadata }: Pod) =>
      metadata.namespace === namespace &&
      Object.entries(matchLabels).every(([name, value]) => metadata.labels?.[name] === value);
    return addresses(pods.filter(matches));
  };
  const allowed = [
    "-m conntrack --ctstate ESTABLISHED,RELATED",
    ...addresses(pods.filter(({ metadata }) => metadata.namespace !== namespace)).map((from) => `-s ${from}`),
  ];
  for (const { spec } of policies)
    for (const { to, ports } of spec.egress ?? [])
      for (const from of selected(spec.podSelector))
        for (const target of to?.flatMap(({ podSelector }) => selected(podSelector)) ?? ["0.0.0.0/0"])
          allowed.push(
            ...ports.map(({ protocol, port }) => `-s ${from} -d ${target} -p ${protocol} --dport ${port}`),
          );
  const rules = allowed.map((match) => `-A EGRESS ${match} -j RETURN\n`).join("");
  await run(
    `iptables-restore -w --noflush <<RULES\n*filter\n:EGRESS - [0:0]\n${rules}-A EGRESS -j DROP\nCOMMIT\nRULES`,
  );
}
