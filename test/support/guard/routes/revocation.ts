// Revocation: for each kind of delegation, each way to hold a permission and each way to lose it, the
// delegate's verdict follows the giver's direct request.
import { type Call, summarize } from "./api.ts";
import { policyText } from "./callers.ts";
import { createDelegate, DELEGATIONS, DELEGATOR_RULES, type Delegation, type Offer } from "./delegations.ts";
import type { Run } from "./run.ts";
import { NAMESPACES, TEAM, type World } from "./world.ts";

interface Scene {
  readonly world: World;
  readonly namespace: string;
  /** Names the giver's policy, auth mount, group and secret. */
  readonly name: string;
  readonly path: string;
}

interface Delegator {
  readonly token: string;
  /** A new token, if the giver can still log in. */
  login?(): Promise<string | undefined>;
  readonly losses: Readonly<Record<string, () => Promise<unknown>>>;
}

const GIVING = "giving";
const MAX_TRAFFIC = 40;

function policyLosses({ world: { api }, namespace, name, path }: Scene): Delegator["losses"] {
  const at = `sys/policies/acl/${name}`;
  const rewrite = (capability: string) => () =>
    api.write(namespace, at, { policy: policyText([{ path, capabilities: [capability] }]) });
  return {
    "the policy is narrowed": rewrite("list"),
    "the policy denies": rewrite("deny"),
    "the policy is deleted": () => api.delete(namespace, at),
  };
}

function revokeToken({ world, namespace }: Scene, token: string): Promise<unknown> {
  return world.api.write(namespace, "auth/token/revoke", { token });
}

const LOGINS = {
  userpass: { record: "users/giver", login: "login/giver", credentials: { password: "correct-horse" } },
  approle: { record: "role/giver", login: "login", credentials: { role_id: "giver" } },
};

/** A user of an auth method, whose record has these policies. */
async function logIn(scene: Scene, type: keyof typeof LOGINS, policies: readonly string[]) {
  const { world, namespace, name } = scene;
  const { api } = world;
  const { record, login, credentials } = LOGINS[type];
  const settings = type === "approle" ? { bind_secret_id: false, token_bound_cidrs: "127.0.0.0/8" } : {};
  await api.write(namespace, `sys/auth/${name}`, { type });
  const at = `auth/${name}/${record}`;
  await api.write(namespace, at, { ...credentials, ...settings, token_policies: [GIVING, ...policies] });
  const call: Call = { method: "POST", namespace, path: `auth/${name}/${login}`, body: credentials };
  const { client_token: token, entity_id: entityId } = (await api.must(call, "")).json.auth;
  const entity = `identity/entity/id/${entityId}`;
  const andToken = (change: () => Promise<unknown>) => () => change().then(() => revokeToken(scene, token));
  return {
    ...{ token: token as string, entity, entityId: entityId as string },
    async login(): Promise<string | undefined> {
      const response = await api.send("", call);
      return response.isDone ? response.json.auth.client_token : undefined;
    },
    losses: {
      ...policyLosses(scene),
      "the entity is disabled": () => api.write(namespace, entity, { disabled: true }),
      "the entity is deleted": () => api.delete(namespace, entity),
    },
    recordLosses: {
      "the record loses the policy and the token is revoked": andToken(() =>
        api.write(namespace, at, { token_policies: [GIVING] }),
      ),
      "the record is deleted and the token is revoked": andToken(() => api.delete(namespace, at)),
      "the auth method is disabled": () => api.delete(namespace, `sys/auth/${name}`),
    },
  };
}

async function createToken(scene: Scene, policies: readonly string[]): Promise<Delegator> {
  const { api } = scene.world;
  const { auth } = (await api.write(scene.namespace, "auth/token/create-orphan", { policies })).json;
  const token = auth.client_token;
  return { token, losses: { "the token is revoked": () => revokeToken(scene, token) } };
}

/** Each makes a giver who holds the scene's policy in one way. */
const HOLDINGS: Readonly<Record<string, (scene: Scene) => Promise<Delegator>>> = {
  async "a userpass user"(scene) {
    const user = await logIn(scene, "userpass", [scene.name]);
    return { ...user, losses: user.recordLosses };
  },
  async "an AppRole role"(scene) {
    const user = await logIn(scene, "approle", [scene.name]);
    return { ...user, losses: { ...user.losses, ...user.recordLosses } };
  },
  async "an entity"(scene) {
    const user = await logIn(scene, "approle", []);
    const assign = (policies: readonly string[]) =>
      scene.world.api.write(scene.namespace, user.entity, { policies });
    await assign([scene.name]);
    return { ...user, losses: { ...user.losses, "the entity loses the policy": () => assign([]) } };
  },
  async "a group"(scene) {
    const { world, namespace, name } = scene;
    const user = await logIn(scene, "approle", []);
    const group = `identity/group/name/${name}`;
    await world.api.write(namespace, group, { policies: [name], member_entity_ids: [user.entityId] });
    const losses = {
      "the member is removed": () => world.api.write(namespace, group, { member_entity_ids: [] }),
      "the group loses the policy": () => world.api.write(namespace, group, { policies: [] }),
      "the group is deleted": () => world.api.delete(namespace, group),
    };
    return { ...user, losses: { ...user.losses, ...losses } };
  },
  async "a token alone"(scene) {
    const delegator = await createToken(scene, [GIVING, scene.name]);
    return { ...delegator, losses: { ...delegator.losses, ...policyLosses(scene) } };
  },
  "a root token": (scene) => createToken({ ...scene, namespace: "" }, ["root"]),
};

async function createScene(world: World, namespace: string): Promise<Scene> {
  const name = world.unique("scene");
  const path = `kv2/data/${name}`;
  await world.api.write(namespace, path, { data: { key: "delegated" } });
  const policy = policyText([{ path, capabilities: ["read"] }]);
  await world.api.write(namespace, `sys/policies/acl/${name}`, { policy });
  return { world, namespace, name, path };
}

/** One delegation of each kind that the server accepts, each to a delegate of its own. */
async function delegateAll(scene: Scene, delegator: string): Promise<[string, Delegation, Offer][]> {
  const given: [string, Delegation, Offer][] = [];
  for (const [kind, give] of Object.entries(DELEGATIONS)) {
    const offer = {
      ...scene,
      delegator,
      delegate: (await createDelegate(scene.world, scene.namespace)).token,
    };
    const delegation = await give(offer);
    if (delegation) given.push([kind, delegation, offer]);
  }
  return given;
}

export async function checkRevocation(run: Run): Promise<void> {
  const { world, draw } = run;
  for (const namespace of NAMESPACES)
    await world.api.write(namespace, `sys/policies/acl/${GIVING}`, { policy: policyText(DELEGATOR_RULES) });
  for (const [holding, hold] of Object.entries(HOLDINGS))
    for (let index = 0, count = 1; index < count; index++) {
      const scene = await createScene(world, NAMESPACES[draw.below(NAMESPACES.length)] ?? "");
      const delegator = await hold(scene);
      const losses = Object.keys(delegator.losses);
      count = losses.length;
      await checkLoss(run, scene, delegator, { holding, loss: losses[index] ?? "" });
    }
  await checkPassingOn(run);
  await checkWithdrawal(run);
}

async function checkLoss(
  { findings }: Run,
  scene: Scene,
  delegator: Delegator,
  { holding, loss }: { holding: string; loss: string },
): Promise<void> {
  const { world, namespace, path } = scene;
  const given = await delegateAll(scene, delegator.token);
  const working = [];
  for (const [kind, delegation] of given) if ((await delegation.use()).isDone) working.push(kind);
  const isComplete = working.length === Object.keys(DELEGATIONS).length;
  findings.check(
    "Revocation: delegations work before the loss",
    holding,
    !isComplete && `only these work: ${working}`,
  );
  await delegator.losses[loss]?.();
  const uses = await Promise.all(given.map(([, delegation]) => delegation.use()));
  const mayRead = async (token: string | undefined) =>
    token !== undefined && (await world.api.send(token, { method: "GET", namespace, path })).isDone;
  // After the delegate's request, because a login can create a new entity.
  if ((await mayRead(delegator.token)) || (await mayRead(await delegator.login?.()))) return;
  for (const [index, [kind]] of given.entries())
    findings.check(
      "Revocation: a delegation stops when its giver loses access",
      `${kind} from ${holding}, after ${loss}`,
      uses[index]?.isDone &&
        `in namespace "${namespace}" the giver is denied ${path}, and the delegate is not`,
    );
}

/** A delegate who could pass access on would create a delegation that its first giver cannot see. */
async function checkPassingOn({ world, findings }: Run): Promise<void> {
  const scene = await createScene(world, "");
  const { token } = await logIn(scene, "approle", []);
  const grant = await DELEGATIONS.grant({ ...scene, delegator: world.api.rootToken, delegate: token });
  if (!(await grant?.use())?.isDone) throw new Error("setup failed: a grant by root does not work");
  const given = new Map((await delegateAll(scene, token)).map(([kind, delegation]) => [kind, delegation]));
  for (const kind of Object.keys(DELEGATIONS)) {
    const isPassedOn = (await given.get(kind)?.use())?.isDone;
    findings.check(
      "Revocation: granted access is not passed on",
      kind,
      isPassedOn && "a third user reads the path",
    );
  }
}

/** Other delegations to the same user, here and in a child namespace, neither stop one nor hide it. */
async function checkWithdrawal({ world, findings }: Run): Promise<void> {
  const scene = await createScene(world, "");
  for (const namespace of ["", TEAM])
    for (const [kind, delegation, offer] of await delegateAll(scene, world.api.rootToken)) {
      const give = DELEGATIONS[kind as keyof typeof DELEGATIONS];
      const count = namespace === "" ? MAX_TRAFFIC : 2;
      for (let index = 0; index < count; index++)
        await (await give({ ...offer, namespace, path: `kv2/data/other-${index}` }))?.withdraw();
      const subject = `${kind}, after ${count} others were withdrawn in namespace "${namespace}"`;
      const before = await delegation.use();
      findings.check(
        "Revocation: only the withdrawn delegation stops",
        subject,
        !before.isDone && summarize(before),
      );
      const withdrawal = await delegation.withdraw();
      const isInForce = (await delegation.use()).isDone;
      findings.check(
        "Revocation: a withdrawn delegation stops",
        subject,
        isInForce && `the withdrawal got ${summarize(withdrawal)}, and the delegate still reads`,
      );
    }
}
