// Both servers of a comparison work with these on loopback: databases, where each has accounts of its own, a directory
// with the user `ann`, AWS as moto has it, and a Kubernetes cluster with the service account `shop/web`. Steps name them as `{postgresql}`,
// `{ldap}`, `{kubernetes}` …
import { FakeEc2 } from "#test/aws/fake-ec2.ts";
import { ALL_RIGHTS, type Keys, Moto } from "#test/aws/moto.ts";
import { Mariadb } from "#test/databases/mariadb.ts";
import { Postgresql } from "#test/databases/postgresql.ts";
import { RedisServer } from "#test/databases/redis.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { ADMIN, Slapd } from "#test/ldap/slapd.ts";
import type { ComparedServer } from "./compared-server.ts";

const PASSWORD = "first-pw";
const PEOPLE = "ou=people,dc=example,dc=org";
const GROUPS = "ou=groups,dc=example,dc=org";
const LDIF = `dn: ${PEOPLE}
objectClass: organizationalUnit
ou: people

dn: ${GROUPS}
objectClass: organizationalUnit
ou: groups

dn: uid=ann,${PEOPLE}
objectClass: inetOrgPerson
uid: ann
cn: Ann Example
sn: Example
userPassword: ann-pw

dn: cn=dev,${GROUPS}
objectClass: groupOfNames
cn: dev
member: uid=ann,${PEOPLE}
`;

interface Servers {
  readonly postgresql: Postgresql;
  readonly mariadb: Mariadb;
  readonly redis: RedisServer;
  readonly slapd: Slapd;
  readonly cluster: FakeKubernetesCluster;
  readonly moto: Moto;
  /** Signs the identity documents of moto's instances, which has no keys for that. */
  readonly ec2: FakeEc2;
}

export class SharedServers implements AsyncDisposable {
  readonly #started: AsyncDisposableStack;
  readonly #servers: Servers;

  private constructor(started: AsyncDisposableStack, servers: Servers) {
    this.#started = started;
    this.#servers = servers;
  }

  static async start(): Promise<SharedServers> {
    await using started = new AsyncDisposableStack();
    const servers = {
      postgresql: started.use(await Postgresql.start()),
      mariadb: started.use(await Mariadb.start()),
      redis: started.use(await RedisServer.start()),
      slapd: started.use(await Slapd.start(LDIF)),
      cluster: started.use(await FakeKubernetesCluster.start()),
      moto: started.use(await Moto.start()),
      ec2: await FakeEc2.start(),
    };
    servers.cluster.addAccount("shop", "web");
    return new SharedServers(started.move(), servers);
  }

  /**
   * Accounts: `{admin}` may do everything, `{robot}` is one whose password a static role may change.
   * @param suffix of their names, as long as that of the other server
   */
  async introduceTo(server: ComparedServer, suffix: string): Promise<void> {
    const [admin, robot] = [`admin_${suffix}`, `robot_${suffix}`];
    const { postgresql, mariadb, redis, slapd, cluster, moto, ec2 } = this.#servers;
    await postgresql.query(
      `CREATE ROLE ${admin} SUPERUSER LOGIN PASSWORD '${PASSWORD}'; CREATE ROLE ${robot} LOGIN PASSWORD '${PASSWORD}'`,
    );
    await mariadb.query(`GRANT ALL ON *.* TO '${admin}'@'%' IDENTIFIED BY '${PASSWORD}' WITH GRANT OPTION`);
    await mariadb.query(`CREATE USER '${robot}'@'%' IDENTIFIED BY '${PASSWORD}'`);
    for (const name of [admin, robot]) {
      await redis.call(["ACL", "SETUSER", name, "on", `>${PASSWORD}`, "~*", "+@all"]);
    }
    // The engine replaces the key of its own user, and Vault deletes the old one at once.
    const [keys, askerKeys] = [await userOf(moto, admin), await userOf(moto, `asker_${suffix}`)];
    const instance = await moto.runInstance("ami-12c6146b");
    const { identity, signature } = await ec2.proofOf(instance, { region: "us-east-1" });
    const kept = {
      aws: moto.origin,
      awsKey: keys.id,
      awsSecret: keys.secret,
      awsAskerKey: askerKeys.id,
      awsAskerSecret: askerKeys.secret,
      instance,
      document: identity,
      signature,
      certificate: Buffer.from(ec2.certificatePem).toString("base64"),
      admin,
      robot,
      postgresql: `127.0.0.1:${postgresql.port}`,
      mysql: `127.0.0.1:${mariadb.port}`,
      redisPort: String(redis.port),
      ldap: slapd.url,
      ldapAdmin: ADMIN.binddn,
      ldapPassword: ADMIN.bindpass,
      kubernetes: cluster.url,
      kubernetesCa: cluster.caPem,
      reviewer: await cluster.reviewerToken(),
      pod: await cluster.token("shop", "web", { audience: "vault" }),
    };
    for (const [name, value] of Object.entries(kept)) server.kept.set(name, value);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#started.disposeAsync();
  }
}

/** @returns the keys of a new user who may do everything */
async function userOf(moto: Moto, UserName: string): Promise<Keys> {
  await moto.iam("CreateUser", { UserName });
  await moto.iam("PutUserPolicy", { UserName, PolicyName: "all", PolicyDocument: ALL_RIGHTS });
  return await moto.newKey(UserName);
}
