// The values and flags with which both releases' charts are rendered. They must be valid in the previous one.

export interface Rendering {
  readonly values: object;
  /** By default, the chart renders as it does for `helm install`. */
  readonly flags?: readonly string[];
}

const enabled = true;
const ON = { enabled };

function initialized(initialize: object, server: object = {}): Rendering {
  return {
    values: { server: { seal: { static: true }, initialize: { enabled, ...initialize }, ...server } },
  };
}

function inExtraConfig(path: string): Rendering {
  const extraConfig = `initialize "own" {\nrequest "a" {\noperation = "update"\npath = "${path}"\n}\n}`;
  return initialized({}, { extraConfig });
}

const WITH_TEST = initialized({}, { test: { tokenSecret: "token", deleteLeader: true } });

export const RENDERINGS: Readonly<Record<string, Rendering>> = {
  defaults: { values: {} },
  install: WITH_TEST,
  template: { ...WITH_TEST, flags: [] },
  upgrade: { ...WITH_TEST, flags: ["--is-upgrade"] },
  "old-kubernetes": { values: {}, flags: ["--kube-version=1.29.0"] },
  "no-cluster-rights": {
    values: { server: { authDelegator: { enabled: false } }, injector: { enabled: false } },
  },
  "no-tls": { values: { global: { tlsDisable: true } } },
  "own-tls": { values: { server: { tls: { secretName: "tls" } } } },
  "cert-manager": { values: { server: { tls: { certManager: { enabled, issuerRef: { name: "ca" } } } } } },
  openshift: { values: { global: { openshift: true } } },
  external: { values: { global: { externalVaultAddr: "https://vault.test" } } },
  "own-config": { values: { server: { ha: { replicas: 5, raft: { config: 'storage "raft" {}' } } } } },
  transit: {
    values: { server: { seal: { transit: { address: "https://peer.test", secretName: "peer" } } } },
  },
  peer: initialized({ unsealPeer: true }, { ha: { replicas: 1 } }),
  volumes: initialized({}, { auditStorage: ON, snapshotStorage: ON, auditRotation: { maxFiles: 5 } }),
  "disabled-volume": { values: { server: { dataStorage: { enabled: false } } } },
  network: {
    values: { ui: ON, server: { networkPolicy: ON, ingress: { enabled, hosts: [{ host: "vault.test" }] } } },
  },
  integrations: { values: { csi: ON, operator: ON, injector: { webhook: { failurePolicy: "Fail" } } } },
  monitoring: { values: { serverTelemetry: { serviceMonitor: ON, prometheusRules: ON } } },
  "app-role": initialized({ requests: [{ path: "auth/kubernetes/role/web" }] }),
  "app-role-hcl": inExtraConfig("auth/kubernetes/role/web"),
  "described-mount": initialized({
    requests: [{ path: "sys/auth/kubernetes/tune", data: { description: "Pods" } }],
  }),
  "restricted-admin": initialized({ requests: [{ path: "sys/policies/acl/admin" }] }),
  "restricted-admin-hcl": inExtraConfig("auth/kubernetes/role/admin"),
};
