// Assigns each test file to a suite, and to the part of a run in which it starts. In-process tests are everyday
// tests, unless they need an external service, over two seconds of CPU time or long waits (`npm test -- --slowest`).
import { globSync } from "node:fs";

/** `npm test` runs the first, and CI the first three. */
export const SUITES = ["everyday", "cluster", "features", "nightly"] as const;
type Suite = (typeof SUITES)[number];
export type Part = "units" | "nodes" | "alone";

/** Globs below test/, without `.test.ts`. The first suite that matches a file has it. */
export const ASSIGNMENTS: readonly (readonly [Suite, ...string[]])[] = [
  [
    "everyday",
    // A killed leader, a third-party client, the quick start, and authorization on every route.
    "integration/cluster/three-nodes",
    "compatibility/node-vault",
    "docs/commands/tour",
    "security/routes",
  ],
  [
    "features",
    // One end-to-end sample of each area that otherwise runs nightly.
    "integration/apps/ui/{page,conditions,browser-storage,seen-versions,typed-input}",
    "integration/server/vault-import-self-initialized",
    "compatibility/vault-program",
  ],
  [
    "nightly",
    // Slow tests of peripheral features, which do not fit into CI's time.
    "compatibility/**/*",
    "conformance/{fuzz/*,accounts-contract}",
    "conformance/{cloud-api-models,credential-chain,strict-clouds}",
    "docs/{commands/pages,commands/certificates-page,writing-an-engine}",
    "docs/{jwt,keys-in-hardware,kubernetes-login,oidc}",
    "integration/apps/cli/{browser-login,completion,debug,file-import,generate-config,kubernetes-status}",
    "integration/apps/cli/commands/{broker-*,config-import,pki,ssh,setup/*}",
    "integration/apps/{cli/commands/operator/{consul-discovery,migrate},server/registration/consul-*}",
    "integration/apps/{ui,kubernetes,cli/commands/import}/**/*",
    "integration/conditions/of-*",
    "integration/cluster/{catch-up,emulated-macos,key-service,keys-in-hardware,own-certificates}",
    "integration/cluster/{chaos/far-sites,failover-incidents}",
    "integration/server/{own-settings,vault-import}",
    "packaging/deploy/haproxy",
    "integration/cluster/{acme,broker,certificates,config-clients,database,kmip,plugins,secrets-in-pods}",
    "integration/cluster/{moved-mount-snapshots,recover-large,recover-merged-entities,snapshot-comparison}",
    "integration/cluster/{full-volumes,migrate,peer-loss,planted-task-crashes,shared-storage*,sites,wrong-storage}",
    "integration/server/{recover-*,vault-import-*,vault-export,broker-run,*plugins*}",
    "packaging/installing/package",
    "tooling/{bench/*,scripts/options}",
    "unit/apps/broker/{byte-ranges,charsets,content-encoding,early-response,http2-connections}",
    "unit/apps/broker/{guards,streams}",
    "unit/apps/cli/commands/{config-import,import/cloud-storages}",
    "unit/apps/kubernetes/operator/{changed-resources,missed-changes,missing-secrets,refresh-policies}",
    "unit/apps/kubernetes/operator/{leader-election,reading-resources,resource-watch}",
    "unit/auth/{aws/login,radius/login}",
    "unit/engines/aws/{aws,aws-failures}",
    "unit/engines/database/{mysql-*,passwords,plugins,tls-faults}",
    "unit/engines/database/{lagging-replicas,mongodb,redis-persistence,redshift,slow-*,web-databases}",
    "unit/engines/{config/apollo,gcp/interrupted-changes}",
    "unit/engines/kmip/{large-objects,restrictions,unsupported}",
    "unit/engines/ldap/{ldap,restored-library}",
    "unit/engines/rabbitmq/rabbitmq",
    "unit/lib/{base/hcl/oracle,templates/secret-errors}",
    "unit/lib/secret-files/{concealed-values,dialects,exact-values,long-names,read-secret-file}",
    "unit/plugins/host/plugin-host",
    "unit/vault-import/service-*",
  ],
  [
    "cluster",
    "integration/{backup,cluster,durability}/**/*",
    "integration/server/{*seal*,*disk*,file-storage,hsm-reload,interrupted-migration,life,quorum,thread-growth}",
    "docs/commands/first-cluster",
    "packaging/installing/released-data",
    "simulation/!(linearizability|operator)",
    "unit/backup/schedule-{destinations,retention}",
    "unit/cluster/membership/network/{bad-frames,peer-network,without-dns}",
    "unit/integrations/pkcs11/token-{module,operations}",
    "unit/physical/{dynamodb-store,key-value-stores,mysql-store,object-stores,postgresql-store,s3-roles,store-faults}",
    "unit/seals/{alicloudkms,awskms,azurekeyvault,gcpckms,kmip,pkcs11}/*-seal",
    "unit/storage/level/store-model",
    "unit/storage/log/{crash-matrix,log-bit-flips,log-thread}",
  ],
  [
    "features",
    "{integration,packaging,security,docs/commands}/**/*",
    "docs/cloud-permissions",
    "unit/integrations/clouds/access-keys/other-keys",
    "unit/{auth,engines}/*/*contract",
    "unit/apps/agent/{certificate,held-leases,init-container,resumption,vault-responses}",
    "unit/apps/{agent/secrets/live-template,policy-test/replay}",
    "unit/auth/{cert/large-lists,cert/revocation,userpass/password-hashes}",
    "unit/auth/ldap/{bad-names,directory-faults,login,login-compatibility,rotation}",
    "unit/core/{activity/search-log,audit/entry/large-data-text,leases/large-revocations,quotas/lease-quotas}",
    "unit/core/identity/{bulk-changes,delegation}",
    "unit/core/policies/{hostile,large-policies,oracle,policies,restricted-lists,shared-rules}",
    "unit/core/tokens/{revocation-commit,revocation-job,token-forest}",
    "unit/engines/{many-records,scan}",
    "unit/engines/database/{accounts,locking,postgresql-logins,proxies,revocation}",
    "unit/engines/pki/{acme,authorities,bad-inputs,judges,many-issuers}",
    "unit/engines/ssh/{certificates,password-revocation,sshd}",
    "unit/engines/transit/{bad-inputs,many-versions,moving-keys,signatures}",
    "unit/lib/crypto/{shamir/coordinates,x509/certificate-policies,x509/name-constraints}",
    "unit/lib/http/{bad-json,bad-paths,seen-from-outside}",
  ],
];

/** These depend on timing or use all cores, so nothing runs beside them. */
const ALONE =
  /^test\/(tooling|integration)\/(bench\/bench|cluster\/(certificates|chaos\/short-run|config-clients|full-volumes|three-nodes)|durability\/one-hot-key)\.test\.ts$/;
/** Tests in these folders start nodes or other processes, and run after the in-process tests. */
const NODES = ["integration", "compatibility", "packaging", "security", "docs/commands", "tooling/bench"];

const assigned = ASSIGNMENTS.map(([suite, ...globs]) => ({ suite, files: new Set(globs.flatMap(filesOf)) }));

export function filesOf(glob: string): string[] {
  return globSync(`test/${glob}.test.ts`);
}

export function suiteOf(file: string): Suite {
  return assigned.find(({ files }) => files.has(file))?.suite ?? "everyday";
}

export function partOf(file: string): Part {
  if (ALONE.test(file)) return "alone";
  return NODES.some((folder) => file.startsWith(`test/${folder}/`)) ? "nodes" : "units";
}
