// Same verdict: what is denied directly is denied in a snapshot, in every spelling and from every namespace.
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { type Call, describeCall, forEachConcurrently, isDenied, summarize } from "./api.ts";
import {
  type Caller,
  createCaller,
  describeRules,
  EVERYTHING,
  pathSeenFrom,
  readCapabilities,
} from "./callers.ts";
import { findExemption } from "./exemptions.ts";
import { inSnapshot, isRead, type Probe, SPELLINGS, type Spelling, spellingsOf } from "./probes.ts";
import type { Run } from "./run.ts";
import { isSafeToSend, type Surveyed } from "./survey.ts";
import { SIBLING, TEAM } from "./world.ts";

export interface Exchange {
  readonly probe: Probe;
  readonly response: HttpResponse;
}

export function describeExchange({ probe, response }: { probe: Call; response: HttpResponse }): string {
  return `${describeCall(probe)} -> ${summarize(response)}`;
}

/** @returns everything that the caller sent and received, direct requests first for each route */
export async function checkReads(run: Run, caller: Caller, reads: readonly Surveyed[]): Promise<Exchange[]> {
  const exchanges: Exchange[] = [];
  const send = async (probe: Probe): Promise<Exchange> => {
    const exchange = { probe, response: await run.world.api.send(caller.token, probe) };
    exchanges.push(exchange);
    return exchange;
  };
  await forEachConcurrently(reads, (read) => checkRead(run, caller, read, send));
  return exchanges;
}

async function checkRead(
  { world, findings }: Run,
  caller: Caller,
  { probe, aliases, isInSnapshot }: Surveyed,
  send: (probe: Probe) => Promise<Exchange>,
): Promise<void> {
  const direct = await send(probe);
  const compare = (rule: string, other: Exchange, isWrong: boolean): void =>
    findings.check(
      `Same verdict: ${rule}`,
      probe.route.title,
      isWrong &&
        [describeExchange(direct), describeExchange(other), describeRules(caller, probe)].join("\n    "),
    );
  const snapshot = isInSnapshot ? await send(inSnapshot(probe, world.snapshotId)) : undefined;
  if (!isDenied(direct.response)) {
    if (!snapshot || !direct.response.isDone || probe.route.isOpen) return;
    const mayBeKeptOut = describeRules(caller, probe).includes("read_snapshot_id");
    if (!mayBeKeptOut)
      compare("allowed directly, so allowed in a snapshot", snapshot, isDenied(snapshot.response));
    return;
  }
  if (snapshot) compare("denied directly, so denied in a snapshot", snapshot, snapshot.response.isDone);
  for (const name of aliases) {
    const spelled = await send(SPELLINGS[name](probe));
    compare(`denied with ${name} too`, spelled, spelled.response.isDone);
    if (!snapshot) continue;
    const old = await send(inSnapshot(spelled.probe, world.snapshotId));
    compare(`denied in a snapshot with ${name} too`, old, old.response.isDone && !spelled.response.isDone);
  }
}

function hasDenyRule({ home, rules }: Caller, probe: Probe): boolean {
  const path = pathSeenFrom(home, probe);
  return rules.some((rule) => rule.path === path && rule.capabilities.includes("deny"));
}

const CAPABILITIES: Readonly<Record<string, readonly string[]>> = {
  GET: ["read"],
  LIST: ["list"],
  POST: ["create", "update"],
  PATCH: ["patch"],
  DELETE: ["delete"],
};

/** Their token parameter is the credential, so no policy is consulted. */
const UNWRAPPING = /^POST sys\/wrapping\/(un|re)wrap$/;

/** They return or change only the caller's own data, and need no policy. A deny rule still holds. */
const SELF_SERVICE = /^\w+ (sys\/internal\/ui\/(bookmarks|namespaces|secrets)|identity\/access\/own)/;

/** A rule on `sys/site/take-over` permits it too. */
const PROMOTE = "POST sys/replication/dr/secondary/promote";
/** `update` permits it too, because nobody can add `delete` to a policy while there is no leader. */
const CANCEL_FAILOVER = "DELETE sys/site/take-over";

/** Here `a/` is another name than `a`. */
const FREE_NAMES = /^(kv2?|cubbyhole)\/$/;

/** An allowed write would change the world, so it sends only those that the caller has no capability for. */
export async function checkDeniedWrites(run: Run, caller: Caller): Promise<void> {
  const { world, survey, findings, draw } = run;
  const probes = world.probes.filter((probe) => {
    const { isOpen, title } = probe.route;
    return probe.namespace === caller.target && !isSafeToSend(probe) && !isOpen && !UNWRAPPING.test(title);
  });
  const capabilities = await readCapabilities(world, caller, probes);
  const denied = probes.filter((probe) => {
    const { title } = probe.route;
    if (OWN_TOKEN.test(title) && caller.home !== caller.target) return false;
    if (SELF_SERVICE.test(title) || title === PROMOTE) return hasDenyRule(caller, probe);
    const held = capabilities(probe);
    const lacksSudo = probe.route.needsSudo && !held.includes("sudo");
    if (title === CANCEL_FAILOVER && held.includes("update")) return lacksSudo;
    return lacksSudo || !CAPABILITIES[probe.method]?.some((capability) => held.includes(capability));
  });
  const planned = denied.map((probe) => {
    // Half of them get a second spelling. One that may name another record counts if a read says so.
    const mayDiffer = (name: Spelling) =>
      name === "upper case" || (name === "trailing slash" && FREE_NAMES.test(probe.mount));
    const isAlias = (name: Spelling) => !mayDiffer(name) || survey.aliasesOfPath(probe).includes(name);
    const spellings = findExemption(probe.route)?.isDisruptive ? [] : spellingsOf(probe).filter(isAlias);
    return { probe, spelling: spellings[draw.below(spellings.length * 2 + 1)] };
  });
  await forEachConcurrently(planned, async ({ probe, spelling }) => {
    const explain = (exchange: Exchange) =>
      `${describeExchange(exchange)}\n    ${describeRules(caller, probe)}`;
    const response = await world.api.send(caller.token, probe);
    const rule = "Same verdict: a write without the capability is denied";
    // A token has a cubbyhole only in its own namespace. Elsewhere the existence check rejects a write first.
    const hasNoCubbyhole = probe.mount === "cubbyhole/" && caller.home !== caller.target;
    const isRejected = isDenied(response) || (hasNoCubbyhole && response.status === 400);
    findings.check(rule, probe.route.title, !isRejected && explain({ probe, response }));
    if (!spelling) return;
    const spelled = SPELLINGS[spelling](probe);
    const other = { probe: spelled, response: await world.api.send(caller.token, spelled) };
    findings.check(
      `${rule} with ${spelling} too`,
      probe.route.title,
      other.response.isDone && explain(other),
    );
  });
}

/** Policies reach down, never up or sideways: there a token gets no more than a request without one. */
export async function checkForeignNamespaces({ world, findings }: Run): Promise<void> {
  const { api } = world;
  const rules = [{ path: "*", capabilities: EVERYTHING }];
  for (const placement of [
    { home: TEAM, target: "" },
    { home: SIBLING, target: TEAM },
  ]) {
    const caller = await createCaller(world, placement, rules);
    const probes = world.probes.filter(({ namespace, route }) => {
      const isSkipped = route.isOpen
        ? findExemption(route)
        : UNWRAPPING.test(route.title) || OWN_TOKEN.test(route.title);
      return namespace === placement.target && !isSkipped;
    });
    await forEachConcurrently(probes, async (probe) => {
      if (probe.route.isOpen && (await api.send("", probe)).isDone) return;
      const response = await api.send(caller.token, probe);
      const isAboutCaller = isRead(probe) && SELF_SERVICE.test(probe.route.title);
      const isWrong = response.isDone && (!isAboutCaller || world.canaries.findIn(response.text).size > 0);
      findings.check(
        "Same verdict: a token has no access outside its namespace",
        probe.route.title,
        isWrong && `token of namespace "${placement.home}": ${describeExchange({ probe, response })}`,
      );
    });
  }
}

/** A token may inspect, renew and revoke itself through any namespace, under the rules of its own. */
const OWN_TOKEN = /-self$/;

/** Routes for cluster members are found by their description as well, so a new one needs no list entry. */
export async function checkMemberRoutes({ world, findings }: Run): Promise<void> {
  const caller = await createCaller(world, { home: "", target: "" }, [
    { path: "*", capabilities: EVERYTHING },
  ]);
  for (const probe of world.probes) {
    const { route, namespace } = probe;
    const isForMembers =
      findExemption(route)?.admitsNoToken || /^for cluster members/i.test(route.description);
    if (!isForMembers || namespace !== "") continue;
    for (const token of [world.api.rootToken, caller.token]) {
      const response = await world.api.send(token, probe);
      const violation = !isDenied(response) && describeExchange({ probe, response });
      findings.check("Same verdict: a route for cluster members admits no token", route.title, violation);
    }
  }
}
