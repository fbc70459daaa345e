// Same verdict, for delegations: a user passes on only what a direct request gives that user, and a grant
// changes no verdict but that of its own path.
import { forEachConcurrently, isDenied } from "./api.ts";
import { type Caller, createCaller, describeRules, shuffle } from "./callers.ts";
import { createDelegate, DELEGATIONS, DELEGATOR_RULES } from "./delegations.ts";
import { SPELLINGS } from "./probes.ts";
import type { Run } from "./run.ts";
import { describeExchange, type Exchange } from "./same-verdict.ts";

/** Each attempt costs several writes, so a round tries a sample of the denied paths. */
const PATHS_PER_ROUND = 6;

export async function checkDelegatedReads(run: Run, { home, target, rules }: Caller): Promise<void> {
  const { world, survey, findings, draw } = run;
  if (home !== target) return;
  // A user who may write policies may grant anything.
  const others = rules.filter(({ path }) => !/^(identity\/access|broker\/|sys\/polic)/.test(path));
  const delegator = await createCaller(world, { home, target }, [...others, ...DELEGATOR_RULES]);
  const delegate = await createDelegate(world, home);
  const reads = survey
    .readsIn(home)
    .filter(({ probe, isServed, shown }) => probe.method === "GET" && isServed && shown.size > 0);
  let tried = 0;
  for (const { probe, aliases } of shuffle(reads, draw)) {
    const direct = { probe, response: await world.api.send(delegator.token, probe) };
    if (!isDenied(direct.response)) continue;
    const spelled = aliases
      .map((name) => SPELLINGS[name](probe))
      .filter(({ namespace }) => namespace === home);
    for (const { path } of [probe, ...spelled])
      for (const [kind, give] of Object.entries(DELEGATIONS)) {
        const delegation = await give({
          world,
          namespace: home,
          delegator: delegator.token,
          delegate: delegate.token,
          path,
        });
        const response = await delegation?.use();
        await delegation?.withdraw();
        findings.check(
          `Same verdict: denied directly, so denied through a ${kind}`,
          probe.route.title,
          response?.isDone &&
            `${describeExchange(direct)}\n    for ${path} the delegate gets ${response.status}\n    ${describeRules(delegator, probe)}`,
        );
      }
    if (++tried === PATHS_PER_ROUND) return;
  }
}

/** @param earlier what the caller got without a grant */
export async function checkGrantHolder(
  run: Run,
  caller: Caller,
  earlier: readonly Exchange[],
): Promise<void> {
  const { world, findings } = run;
  const { api } = world;
  // The caller's own policies may deny asking, so a second token of the same entity asks.
  const body = { policies: ["default"], entity_alias: caller.name };
  const { client_token } = (await api.write(caller.home, "auth/token/create/with-entity", body)).json.auth;
  const offer = { world, namespace: caller.home, delegator: api.rootToken, delegate: client_token };
  const grant = await DELEGATIONS.grant({ ...offer, path: "unrelated/path" });
  if (!grant) throw new Error("setup failed: root could not grant access");
  const direct = new Set(world.probes);
  const denied = earlier.filter(({ probe, response }) => isDenied(response) && direct.has(probe));
  await forEachConcurrently(denied, async ({ probe }) => {
    const response = await api.send(caller.token, probe);
    findings.check(
      "Same verdict: still denied while an unrelated grant is in force",
      probe.route.title,
      !isDenied(response) && `${describeExchange({ probe, response })}\n    ${describeRules(caller, probe)}`,
    );
  });
  await grant.withdraw();
}
