// The servers that some pages of the manual work with: the real programs, set up as their readers have them.
import { dirname } from "node:path";
import { missing } from "../databases/database-process.ts";
import { consul, consulMissing, KeyValueServer } from "../databases/key-value-stores.ts";
import { Postgresql, postgresqlMissing } from "../databases/postgresql.ts";
import { Slapd, slapdMissing } from "../ldap/slapd.ts";
import { RabbitMq, rabbitMqMissing } from "../rabbitmq/rabbitmq.ts";
import { freePort } from "../server/free-port.ts";

/** Values that readers replace with their own. */
export interface ReadersServer {
  /** Texts of the pages, and what stands in their place here. */
  readonly instead: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
}

export interface PagesWithServer {
  readonly pages: readonly string[];
  /** For node:test: false, or why the pages are not typed. */
  readonly skip: string | false;
  start(servers: AsyncDisposableStack): Promise<ReadersServer>;
}

const BASE = "dc=example,dc=org";
const account = (name: string) =>
  `dn: cn=${name},${BASE}\nobjectClass: organizationalRole\nobjectClass: simpleSecurityObject\ncn: ${name}\nuserPassword: first\n`;
const person = (uid: string) =>
  `dn: uid=${uid},ou=people,${BASE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\nuserPassword: ${uid}-pw\n`;
const unit = (name: string) => `dn: ou=${name},${BASE}\nobjectClass: organizationalUnit\nou: ${name}\n`;
const ANNS_GROUP = `dn: cn=ops,ou=groups,${BASE}\nobjectClass: groupOfNames\ncn: ops\nmember: uid=ann,ou=people,${BASE}\n`;
const DIRECTORY = [
  ...["people", "groups"].map(unit),
  ...["search", "coffer"].map(account),
  ...["ann", "robot", "ops1", "ops2"].map(person),
  ANNS_GROUP,
].join("\n");
const RIGHTS = `access to attrs=userPassword by dn.exact="cn=coffer,${BASE}" write by self write by anonymous auth by * none
access to * by dn.exact="cn=coffer,${BASE}" write by * read`;

export const PAGES_WITH_SERVERS: Readonly<Record<string, PagesWithServer>> = {
  PostgreSQL: {
    pages: ["secrets/databases.md", "concepts/leases.md"],
    skip: postgresqlMissing(),
    async start(servers) {
      const { port, config } = servers.use(await Postgresql.start());
      return {
        instead: { "localhost:5432": `127.0.0.1:${port}` },
        env: {
          PGHOST: "127.0.0.1",
          PGPORT: String(port),
          PGUSER: config.username ?? "",
          PGPASSWORD: config.password ?? "",
        },
      };
    },
  },
  "a directory": {
    pages: ["auth/ldap.md", "secrets/ldap.md"],
    skip: slapdMissing(),
    async start(servers) {
      const { url } = servers.use(await Slapd.start(DIRECTORY, RIGHTS));
      return {
        instead: {
          "ldaps://ldap.example.com": url,
          "login -method=ldap username=ann": "login -method=ldap username=ann password=ann-pw",
        },
      };
    },
  },
  RabbitMQ: {
    pages: ["secrets/rabbitmq.md"],
    skip: rabbitMqMissing(),
    async start(servers) {
      const server = servers.use(await RabbitMq.start());
      return { instead: { "https://rabbitmq.example.com:15671": server.url }, env: server.commandEnv };
    },
  },
  Consul: {
    pages: ["secrets/consul.md"],
    skip: consulMissing(),
    async start(servers) {
      const server = servers.use(await KeyValueServer.consul("-hcl=acl { enabled = true }"));
      return {
        instead: { "127.0.0.1:8500": new URL(server.address).host },
        env: { PATH: `${dirname(consul)}:${process.env.PATH}` },
      };
    },
  },
  Prometheus: {
    pages: ["operate/monitoring.md"],
    skip: missing("promtool") || missing("prometheus"),
    start: async () => ({ instead: { "127.0.0.1:9090": `127.0.0.1:${await freePort()}` } }),
  },
};
