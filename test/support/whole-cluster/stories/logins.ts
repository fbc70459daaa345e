// Applications and pods log in, and administrators change what policies and identities allow them.
import type { Actor, Story } from "../actor.ts";
import { type Call, get, put, remove, text } from "../exchange.ts";
import { Fact, REJECTED, SLACK_MS } from "../models/fact.ts";
import { POD_NAMESPACE } from "../neighbors.ts";
import {
  aim,
  answered,
  change,
  createToken,
  FIXED_SECRET,
  HOUR_SECONDS,
  policyOf,
  probe,
  READ,
  race,
  recording,
  refuse,
  shuffled,
  tokenOf,
  untilUnknown,
  use,
  WRITE,
  watch,
  withdraw,
} from "./steps.ts";

const ROLE = { token_policies: ["user"] };
const LASTING = { token_ttl: HOUR_SECONDS };
const ALLOWING = { [FIXED_SECRET]: "read", [WRITE.path]: "create update" };

/** Without a lockout, because the checks repeat logins that must fail. */
export async function enableAuth(actor: Actor, path = actor.name): Promise<Fact> {
  const method = new Fact(`the auth method ${path}`);
  await change(actor, put(`sys/auth/${path}`, { type: "approle" }), [method, true]);
  await change(actor, put(`sys/auth/${path}/tune`, { user_lockout_config: { lockout_disable: true } }));
  return method;
}

async function createRole(actor: Actor, method: string, settings: object) {
  const role = `auth/${method}/role/${actor.name}`;
  await change(actor, put(role, { ...ROLE, ...settings }));
  const roleId = text(await actor.must(get(`${role}/role-id`)), "data.role_id");
  const created = await change(actor, put(`${role}/secret-id`));
  const body = { role_id: roleId, secret_id: text(created, "data.secret_id") };
  return { role, created, body, login: { ...put(`auth/${method}/login`, body), token: "" } };
}

export async function appRoleLogin(actor: Actor, method: string, settings: object): Promise<Call> {
  return (await createRole(actor, method, settings)).login;
}

function loginOfPod({ name }: Actor, jwt: string): Call {
  return { ...put("auth/kubernetes/login", { role: name, jwt }), token: "" };
}

export async function podLogin(actor: Actor, settings: object): Promise<Call> {
  const binding = {
    bound_service_account_names: actor.name,
    bound_service_account_namespaces: POD_NAMESPACE,
  };
  await change(actor, put(`auth/kubernetes/role/${actor.name}`, { ...ROLE, ...binding, ...settings }));
  return loginOfPod(actor, actor.cluster.kubernetes.createAccount(actor.name));
}

export const LOGIN_STORIES: Readonly<Record<string, Story>> = {
  async "secret-id-uses"(actor) {
    const uses = actor.random.between(1, 2);
    const { login, created } = await createRole(actor, "approle", {
      ...LASTING,
      secret_id_num_uses: uses,
      token_num_uses: 1,
    });
    const [first] = await race(
      actor,
      watch(actor, login, { uses }).begins(created),
      uses + actor.random.below(2),
    );
    if (first) await race(actor, tokenOf(actor, first, HOUR_SECONDS, { uses: 1 }).fact, 1);
  },
  async "secret-id-expiry"(actor) {
    const { login, created, body } = await createRole(actor, "approle", { secret_id_ttl: 3 });
    const fact = watch(actor, login).begins(created, 3);
    await use(actor, fact);
    await refuse(actor, { ...login, body: { ...body, secret_id: "another" } });
    await actor.pause(3000 + SLACK_MS);
    await use(actor, fact);
  },
  async "secret-id-withdrawal"(actor) {
    const { role, login, created, body } = await createRole(actor, "approle", {});
    const call = actor.random.pick([
      put(`${role}/secret-id/destroy`, { secret_id: body.secret_id }),
      put(`${role}/secret-id-accessor/destroy`, {
        secret_id_accessor: text(created, "data.secret_id_accessor"),
      }),
      remove(role),
    ]);
    const fact = watch(actor, login).begins(created);
    await withdraw(actor, call, fact);
    await change(actor, put(role, { ...ROLE, role_id: body.role_id }));
    await use(actor, fact);
  },
  async "auth-disabled"(actor) {
    const method = await enableAuth(actor);
    const { role, login, created } = await createRole(actor, actor.name, { ...LASTING, token_type: "batch" });
    const needs = [method];
    const secretId = watch(actor, login, { needs }).begins(created);
    const tokens = [tokenOf(actor, await change(actor, login), HOUR_SECONDS, { needs })];
    await change(actor, put(role, { token_type: "service" }));
    tokens.push(tokenOf(actor, await change(actor, login), HOUR_SECONDS, { needs }));
    await probe(actor, ...tokens.map(({ fact }) => fact));
    await aim(actor, 0.7);
    const [, late] = await Promise.all([
      answered(
        actor,
        recording(actor, [[method, REJECTED]], () => actor.send(remove(`sys/auth/${actor.name}`))),
      ),
      actor.pause(0, 3).then(() => use(actor, secretId)),
    ]);
    if (late.outcome === "succeeded") tokens.push(tokenOf(actor, late, HOUR_SECONDS, { needs }));
    await probe(actor, ...tokens.map(({ fact }) => fact));
    for (const { accessor } of tokens) actor.cluster.expiring.set(accessor, undefined);
    await actor.send(put(`sys/auth/${actor.name}`, { type: "approle" }));
  },
  async "pod-login"(actor) {
    const { kubernetes } = actor.cluster;
    const first = await podLogin(actor, LASTING);
    const recreate = (): Call => loginOfPod(actor, kubernetes.createAccount(actor.name));
    const logIn = async (login: Call, withdrawal: () => unknown): Promise<void> => {
      const { id, fact } = tokenOf(actor, await change(actor, login), HOUR_SECONDS);
      await withdrawal();
      await refuse(actor, login, { ...put("auth/token/renew-self"), token: id });
      await probe(actor, fact);
    };
    await refuse(actor, loginOfPod(actor, kubernetes.createAccount(`${actor.name}-unbound`)));
    await logIn(first, recreate);
    await logIn(recreate(), () => kubernetes.accounts.delete(actor.name));
    kubernetes.failing.add(actor.name);
    await untilUnknown(actor, () => refuse(actor, recreate()));
    kubernetes.failing.delete(actor.name);
    await logIn(recreate(), () => change(actor, remove(`auth/kubernetes/role/${actor.name}`)));
  },
  async "policy-change"(actor) {
    const path = `sys/policies/acl/${actor.name}`;
    const policy = new Fact(`the policy ${actor.name}`);
    const allow = () => change(actor, put(path, policyOf(ALLOWING)), [policy, true]);
    await allow();
    const type = actor.random.pick(["service", "batch"]);
    const { fact } = await createToken(actor, { policies: [actor.name], type }, { needs: [policy] });
    const denials = [
      put(path, policyOf({ "kv1/*": "deny" })),
      put(path, policyOf({ other: "read" })),
      remove(path),
    ] as const;
    for (const denial of shuffled(actor, denials)) {
      await withdraw(actor, denial, policy, fact);
      await allow();
    }
    if (actor.random.chance(0.6)) await withdraw(actor, actor.random.pick(denials), policy, fact);
    else await probe(actor, fact);
  },
  async "policy-rules"(actor) {
    const [name, folder] = [actor.name, `kv1/${actor.name}`];
    const first = { [`${folder}/*`]: "create read", [`${folder}/denied`]: "read", "sys/audit": "read" };
    const second = {
      [`${folder}/denied`]: "deny",
      [`${folder}/+/narrow`]: "list",
      "auth/token/create": "update",
    };
    const guarded = `\npath "${folder}/guarded" {\ncapabilities = ["create"]\ndenied_parameters = { "admin" = [] }\n}`;
    await change(actor, put(`sys/policies/acl/${name}-1`, { policy: policyOf(first).policy + guarded }));
    await change(actor, put(`sys/policies/acl/${name}-2`, policyOf(second)));
    await change(actor, put(`${folder}/denied`, { a: "1" }));
    const created = await change(actor, put("auth/token/create", { policies: [`${name}-1`, `${name}-2`] }));
    const as = (call: Call): Call => ({ ...call, token: text(created, "auth.client_token") });
    const secret = watch(actor, as(get(`${folder}/new`)), { field: "data.a" });
    await change(actor, as(put(`${folder}/new`, { a: "1" })), [secret, "1"]);
    const forbidden = [
      ...[put(`${folder}/new`, { a: "2" }), remove(`${folder}/new`), get(`${folder}?list=true`)],
      ...[
        get(`${folder}/denied`),
        put(`${folder}/a/narrow`, { a: "1" }),
        put(`${folder}/guarded`, { admin: "1" }),
      ],
      ...[READ, get("sys/audit"), put("sys/step-down"), put("sys/rotate")],
      ...[get("sys/storage/raft/snapshot"), put("sys/storage/raft/remove-peer", { server_id: "n1" })],
      ...["user", "root"].map((policy) => put("auth/token/create", { policies: [policy] })),
    ];
    await refuse(actor, ...forbidden.map(as));
  },
  async identity(actor) {
    const login = await change(
      actor,
      await appRoleLogin(actor, "approle", { ...LASTING, token_policies: [] }),
    );
    const [id, group] = [text(login, "auth.entity_id"), `identity/group/name/${actor.name}`];
    const grant = new Fact(`the group ${actor.name}`);
    const { fact } = tokenOf(actor, login, HOUR_SECONDS, { needs: [grant] });
    await use(actor, fact);
    const allow = () =>
      change(actor, put(group, { policies: ["user"], member_entity_ids: [id] }), [grant, true]);
    const withdrawals = [
      put(group, { member_entity_ids: [] }),
      put(group, { policies: ["other"] }),
      remove(group),
    ];
    for (const withdrawal of shuffled(actor, withdrawals)) {
      await allow();
      await withdraw(actor, withdrawal, grant, fact);
    }
    if (actor.random.chance(0.5)) return;
    await allow();
    await withdraw(actor, put(`identity/entity/id/${id}`, { disabled: true }), grant, fact);
  },
  async namespace(actor) {
    const inside = (call: Call): Call => ({ ...call, headers: { "X-Vault-Namespace": actor.name } });
    const namespace = new Fact(`the namespace ${actor.name}`);
    await change(actor, put(`sys/namespaces/${actor.name}`), [namespace, true]);
    await change(actor, inside(put("sys/mounts/kv1", { type: "kv" })));
    await change(actor, inside(put("sys/policies/acl/user", policyOf(ALLOWING))));
    const token = text(
      await change(actor, inside(put("auth/token/create", { policies: ["user"] }))),
      "auth.client_token",
    );
    const secret = watch(actor, inside({ ...READ, token }), { field: "data.value", needs: [namespace] });
    await change(actor, inside(put(FIXED_SECRET, { value: "inside" })), [secret, "inside"]);
    await withdraw(actor, inside(put("auth/token/revoke", { token })), secret);
  },
};
