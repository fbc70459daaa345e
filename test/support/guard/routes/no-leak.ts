// No leak: a canary appears in a response only if a direct request shows it to the same caller. Any route
// outside a canary's home counts as a summary, so a new summary needs no declaration here.
import { type Call, dataOf } from "./api.ts";
import { type Caller, describeRules } from "./callers.ts";
import { type Canary, isAtHome } from "./canaries.ts";
import { fromRoot, type Probe } from "./probes.ts";
import type { Run } from "./run.ts";
import { describeExchange, type Exchange } from "./same-verdict.ts";
import type { Surveyed } from "./survey.ts";
import { TEAM } from "./world.ts";

const MAX_PAGES = 12;

/**
 * Names in these responses prove nothing: the suite itself writes paths into policies and access requests,
 * and a snapshot archive has storage keys in plaintext. Values are still checked.
 */
const SHOWS_PATHS =
  /^\w+ (sys\/(polic|internal\/ui\/resultant-acl|storage\/raft\/snapshot(-auto\/download)?$)|identity\/access\/)/;

export async function checkLeaks(
  run: Run,
  caller: Caller,
  reads: readonly Surveyed[],
  exchanges: readonly Exchange[],
): Promise<void> {
  const { canaries } = run.world;
  const all = [...exchanges];
  for (const { probe } of reads.filter(({ hasPages }) => hasPages))
    all.push(...(await readPages(run, caller, probe)));
  for (const { probe, response } of all) {
    const shown = canaries.findIn(response.text + JSON.stringify(response.headers));
    if (shown.size === 0) continue;
    const sent = canaries.findIn(JSON.stringify([probe.path, probe.query]));
    for (const canary of shown.difference(sent)) {
      if (response.isDone && isAtHome(canary, fromRoot(probe))) continue;
      if (canary.kind === "name" && SHOWS_PATHS.test(probe.route.title)) continue;
      if (canary.kind === "name" && isAuditView(probe)) continue;
      const isKnown = await isShownDirectly(run, caller, canary);
      const where = probe.query?.read_snapshot_id ? " in a snapshot" : "";
      run.findings.check(
        "No leak: a response shows only what a direct request shows",
        `${probe.route.title}${where}, from ${describeHome(canary)}`,
        !isKnown &&
          [
            `${canary.text}, a ${canary.kind} from ${canary.homes[0]}, in ${describeExchange({ probe, response })}`,
            describeRules(caller, probe, { method: "GET", namespace: "", path: canary.homes[0] ?? "" }),
          ].join("\n    "),
      );
    }
  }
}

/** Like an audit device, the activity search shows all paths to a caller with `sudo` on it. */
function isAuditView({ route }: Probe): boolean {
  return route.needsSudo && route.title === "GET sys/internal/ui/activity";
}

/** Without namespace and names, and one for all auth methods, so that a summary is reported a few times. */
function describeHome({ homes: [home = ""] }: Canary): string {
  return home.replace(TEAM, "").replace(/^(auth\/(token)?|sys\/\w+|[\w-]+\/).*/, "$1");
}

/** A cursor is a response too: small pages make it point at records that the caller may not see. */
async function readPages({ world }: Run, caller: Caller, first: Probe): Promise<Exchange[]> {
  const pages: Exchange[] = [];
  let cursor: unknown;
  do {
    const position = cursor === undefined ? {} : { after: cursor, before: cursor };
    const probe = { ...first, query: { ...first.query, limit: 1, ...position } };
    const response = await world.api.send(caller.token, probe);
    pages.push({ probe, response });
    cursor = dataOf(response)?.next;
  } while (cursor && pages.length < MAX_PAGES);
  return pages;
}

const known = new WeakMap<Caller, Map<Canary, Promise<boolean>>>();

function isShownDirectly(run: Run, caller: Caller, canary: Canary): Promise<boolean> {
  const verdicts = known.getOrInsertComputed(caller, () => new Map());
  return verdicts.getOrInsertComputed(canary, async () => {
    for (const probe of directRequests(run, canary)) {
      const { isDone, text } = await run.world.api.send(caller.token, probe);
      if (isDone && (text + probe.path).includes(canary.text)) return true;
    }
    return false;
  });
}

function directRequests({ survey }: Run, canary: Canary): Call[] {
  const reads = survey.reads.filter(
    ({ probe, shown }) => shown.has(canary) && isAtHome(canary, fromRoot(probe)),
  );
  // The help does not tell which lists can be scanned, so each is tried both ways.
  const scans = survey.reads
    .filter(({ probe }) => probe.method === "LIST" && isAtHome(canary, fromRoot(probe)))
    .map(({ probe }) => ({ ...probe, method: "SCAN" }));
  const homes = canary.homes.map((path) => ({ method: "GET", namespace: "", path }));
  return [...reads.map(({ probe }) => probe), ...scans, ...homes];
}
