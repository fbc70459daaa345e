// Users, sessions and access keys, with moto as an AWS that checks signatures and permissions.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { awsCore } from "#test/aws/aws-core.ts";
import { ALL_RIGHTS, type Keys, Moto, motoMissing, policy } from "#test/aws/moto.ts";
import { asTimePasses } from "#test/core-harness/as-time-passes.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { unleasedAccounts } from "#test/effects/unleased-accounts.ts";
import { until } from "#test/until.ts";

const ACCOUNT = "arn:aws:iam::123456789012";
const ALL = `${ACCOUNT}:policy/all`;

const keysIn = ({
  access_key: id,
  secret_key: secret,
  session_token: token,
}: Record<string, string>): Keys => ({
  id: id ?? "",
  secret: secret ?? "",
  ...(token && { token }),
});

describe("aws", { skip: motoMissing() }, () => {
  let moto: Moto;
  before(async () => {
    moto = await Moto.start();
    await moto.iam("CreateGroup", { GroupName: "readers" });
    const Allow = { PolicyName: "read", PolicyDocument: policy("s3:Get*", "*") };
    await moto.iam("PutGroupPolicy", { GroupName: "readers", ...Allow });
    const trust = { Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }] };
    await moto.iam("CreateRole", { RoleName: "deploy", AssumeRolePolicyDocument: JSON.stringify(trust) });
  });
  after(() => moto[Symbol.asyncDispose]());

  test("a user has what its role says, and is gone with its lease", async () => {
    const core = await awsCore(moto);
    core.startLeaderTasks();
    const role = {
      credential_type: "iam_user",
      policy_arns: [ALL],
      policy_document: ALL_RIGHTS,
      iam_groups: "readers",
      iam_tags: { team: "web" },
      permissions_boundary_arn: ALL,
      user_path: "/coffer/",
    };
    assert.equal((await core.post("aws/roles/web", role)).status, 204);
    assert.equal((await core.post("aws/config/lease", { lease: "30m", lease_max: "1h" })).status, 204);
    const { body } = await core.get("aws/creds/web");
    assert.deepEqual([body.lease_duration, body.renewable, body.data.session_token], [1800, true, null]);
    const caller = (await moto.callerOf(keysIn(body.data))) ?? "";
    assert.match(caller, /:user\/coffer\/vault-root-web-\d{10}-\w{20}$/);
    const UserName = caller.split("/").at(-1) ?? "";
    const user = await moto.iam("GetUser", { UserName });
    assert.deepEqual([xmlText(user, "Key"), xmlText(user, "Value")], ["team", "web"]);
    assert.deepEqual(await unleasedAccounts(await awsCore(moto)), [UserName]);
    assert.match(await moto.iam("ListAttachedUserPolicies", { UserName }), /policy\/all/);
    assert.match(await moto.iam("ListUserPolicies", { UserName }), /<member>web<\/member>/);
    assert.match(await moto.iam("ListGroupsForUser", { UserName }), /readers/);
    assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
    assert.equal(await moto.callerOf(keysIn(body.data)), undefined);
    await assert.rejects(moto.iam("GetUser", { UserName }), /NoSuchEntity/);
    await stopped(core);
  });

  test("without an access key the server's own keys are used", async () => {
    const core = await awsCore(moto, moto.admin, moto.admin);
    assert.equal((await core.get("aws/config/root")).data.access_key, "");
    await core.post("aws/roles/deploy", {
      credential_type: "assumed_role",
      role_arns: `${ACCOUNT}:role/deploy`,
    });
    const { body, errors } = await core.get("aws/creds/deploy");
    assert.match((await moto.callerOf(keysIn(body.data ?? {}))) ?? errors.join(), /assumed-role\/deploy\//);
    assert.equal((await core.post("aws/config/rotate-root")).status, 400);
  });

  test("a role that trusts the cluster's tokens takes the place of an access key", async () => {
    const core = await awsCore(moto);
    const identity = { identity_token_audience: "coffer", role_arn: `${ACCOUNT}:role/deploy` };
    const both = await core.post("aws/config/root", { ...identity, access_key: "AKIA", secret_key: "s" });
    assert.match(both.errors.join(), /only one of 'access_key' or 'identity_token_audience' can be set/);
    assert.equal((await core.post("aws/config/root", identity)).status, 204);
    const { data } = await core.get("aws/config/root");
    assert.deepEqual([data.access_key, data.role_arn], ["", identity.role_arn]);
    const Allow = { PolicyName: "all", PolicyDocument: ALL_RIGHTS };
    await moto.iam("PutRolePolicy", { RoleName: "deploy", ...Allow });
    await core.post("aws/roles/any", { credential_type: "iam_user" });
    await moto.admitUnsigned();
    const { body, errors } = await core.get("aws/creds/any");
    assert.match((await moto.callerOf(keysIn(body.data ?? {}))) ?? errors.join(), /:user\/vault-/);
  });

  test("an audience needs a role", async () => {
    const core = await awsCore(moto);
    const { errors } = await core.post("aws/config/root", { identity_token_audience: "coffer" });
    assert.match(errors.join(), /missing required 'role_arn' when 'identity_token_audience' is set/);
  });

  test("a user who can not get what the role says is not left behind", async () => {
    const core = await awsCore(moto);
    const role = { credential_type: "iam_user", policy_arns: `${ACCOUNT}:policy/none` };
    await core.post("aws/roles/wrong", role);
    const { status, errors } = await core.get("aws/creds/wrong");
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", /^Error attaching user policy: IAM at .* NoSuchEntity/);
    assert.doesNotMatch(await moto.iam("ListUsers"), /vault-root-wrong/);
  });

  test("a role of AWS is assumed for as long as was asked, and no other one", async () => {
    const core = await awsCore(moto);
    const role = {
      credential_type: "assumed_role",
      role_arns: `${ACCOUNT}:role/deploy`,
      external_id: "partner",
    };
    await core.post("aws/roles/deploy", { ...role, session_tags: "team=web", iam_groups: "readers" });
    const { body } = await core.post("aws/sts/deploy", { ttl: "20m", role_session_name: "me" });
    assert.ok(Math.abs(body.lease_duration - 1200) < 5, String(body.lease_duration));
    assert.deepEqual(
      [body.renewable, body.data.arn],
      [false, "arn:aws:sts::123456789012:assumed-role/deploy/me"],
    );
    assert.equal(body.data.security_token, body.data.session_token);
    assert.equal(await moto.callerOf(keysIn(body.data)), body.data.arn);
    await core.post("aws/roles/deploy", { max_sts_ttl: "30m" });
    const long = await core.post("aws/sts/deploy", { ttl: "50m" });
    // moto dates the session by the real clock, which runs ahead of the core's.
    assert.ok(long.status === 400 || long.body.lease_duration < 1805, String(long.body.lease_duration));
    const other = await core.post("aws/sts/deploy", { role_arn: `${ACCOUNT}:role/admin` });
    assert.equal(other.status, 400);
    assert.match(other.errors[0] ?? "", /not in allowed role arns for Vault role "deploy"$/);
  });

  test("federation and session tokens come from STS, the first only with bounds", async () => {
    const core = await awsCore(moto);
    await core.post("aws/roles/fed", { credential_type: "federation_token" });
    assert.match(
      (await core.get("aws/creds/fed")).errors[0] ?? "",
      /^must specify at least one of policy_arns/,
    );
    await core.post("aws/roles/fed", { policy_document: ALL_RIGHTS });
    await core.post("aws/roles/session", { credential_type: "session_token" });
    for (const name of ["fed", "session"]) {
      const { status, data } = await core.get(`aws/creds/${name}`);
      assert.equal(status, 200);
      assert.deepEqual("security_token" in data, name === "fed");
      assert.ok(data.session_token.length > 100);
    }
  });

  test("the engine's key is rotated, and the old one is deleted shortly afterward", async () => {
    await moto.iam("CreateUser", { UserName: "engine" });
    await moto.iam("AttachUserPolicy", { UserName: "engine", PolicyArn: ALL });
    const first = await moto.newKey("engine");
    const core = await awsCore(moto, first);
    core.startLeaderTasks();
    const { status, data, errors } = await core.post("aws/config/rotate-root");
    assert.equal(status, 200, errors.join());
    assert.equal((await core.get("aws/config/root")).data.access_key, data.access_key);
    assert.deepEqual(await moto.keysOf("engine"), { [first.id]: true, [data.access_key]: true });
    await asTimePasses(core, 30, async () =>
      isDeepStrictEqual(await moto.keysOf("engine"), { [first.id]: false, [data.access_key]: true }),
    );
    await asTimePasses(core, 30, async () =>
      isDeepStrictEqual(await moto.keysOf("engine"), { [data.access_key]: true }),
    );
    await core.post("aws/roles/any", { credential_type: "iam_user" });
    assert.equal((await core.get("aws/creds/any")).status, 200);
    await stopped(core);
  });

  test("a static role always has a key that works, and the one before works on for a quarter of the period", async () => {
    await moto.iam("CreateUser", { UserName: "robot" });
    const foreign = await moto.newKey("robot");
    const core = await awsCore(moto);
    core.startLeaderTasks();
    const made = await core.post("aws/static-roles/robot", { username: "robot", rotation_period: "4h" });
    assert.equal(made.status, 200, made.errors.join());
    const read = async () => (await core.get("aws/static-creds/robot")).data;
    const first = await read();
    assert.equal(await moto.callerOf(keysIn(first)), `${ACCOUNT}:user/robot`);
    assert.deepEqual(await moto.keysOf("robot"), { [foreign.id]: true, [first.access_key]: true });
    let second = first;
    await asTimePasses(core, 1800, async () => {
      second = await read();
      return second.access_key !== first.access_key;
    });
    assert.deepEqual(await moto.keysOf("robot"), { [first.access_key]: true, [second.access_key]: true });
    await asTimePasses(core, 1800, async () =>
      isDeepStrictEqual(await moto.keysOf("robot"), { [first.access_key]: false, [second.access_key]: true }),
    );
    await asTimePasses(core, 1800, async () =>
      isDeepStrictEqual(await moto.keysOf("robot"), { [second.access_key]: true }),
    );
    assert.equal((await read()).access_key, second.access_key);
    // Clients send a request again that was not executed, as while the last change is being recorded.
    await until("the role's end", async () => {
      const { status } = await core.request({ method: "DELETE", path: "aws/static-roles/robot" });
      return status === 503 ? undefined : (assert.equal(status, 204) ?? true);
    });
    assert.deepEqual(await moto.keysOf("robot"), {});
    await stopped(core);
  });

  test("a static role of nobody is rejected, and nothing is left of it", async () => {
    const core = await awsCore(moto);
    const { errors } = await core.post("aws/static-roles/x", { username: "nobody", rotation_period: "1h" });
    assert.match(errors[0] ?? "", /NoSuchEntity/);
    assert.equal((await core.get("aws/static-roles/x")).status, 404);
  });
});
