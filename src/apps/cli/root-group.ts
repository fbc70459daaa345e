// All top-level commands. Each command is loaded only when it is used.
import { type CommandGroup, lazyCommand, lazyGroup } from "./command.ts";

export const rootGroup: CommandGroup = {
  description: [],
  examples: [],
  missing: ["hcp", "transform"],
  entries: {
    read: lazyCommand("Read data and retrieve secrets", () => import("./commands/data.ts"), "read"),
    write: lazyCommand("Write data, configuration and secrets", () => import("./commands/data.ts"), "write"),
    delete: lazyCommand("Delete secrets and configuration", () => import("./commands/data.ts"), "deleteData"),
    list: lazyCommand("List data or secrets", () => import("./commands/data.ts"), "list"),
    login: lazyCommand("Log in and store the token", () => import("./commands/login/login.ts"), "login"),
    agent: {
      summary: "Start the agent, which logs in automatically and writes secrets to files",
      program: "agent",
      loadCommands: async () => (await import("./commands/agent/generate-config.ts")).group,
    },
    "agent-inject": {
      summary: "Start the injector, which adds agents to Kubernetes pods",
      program: "injector",
    },
    "secrets-operator": {
      summary: "Start the operator, which syncs secrets to Kubernetes Secrets",
      program: "operator",
    },
    csi: {
      summary: "Start the provider for the Kubernetes Secrets Store CSI driver",
      program: "csi",
    },
    proxy: {
      summary: "Start the proxy, which logs in automatically and forwards requests",
      program: "proxy",
    },
    local: { summary: "Start a local cluster without configuration", program: "local" },
    server: { summary: "Start a server", program: "server" },
    status: lazyCommand("Print seal and HA status", () => import("./commands/status.ts"), "status"),
    unwrap: lazyCommand("Unwrap a wrapped secret", () => import("./commands/data.ts"), "unwrap"),
    access: lazyGroup("Request, approve and deny temporary access", () => import("./commands/access.ts")),
    activity: lazyCommand(
      "Search the audit logs of all nodes",
      () => import("./commands/activity.ts"),
      "activity",
    ),
    audit: lazyGroup("Manage audit devices", () => import("./commands/audit.ts")),
    auth: lazyGroup("Manage auth methods", () => import("./commands/auth.ts")),
    broker: lazyGroup(
      "Let applications use credentials without seeing them",
      () => import("./commands/broker/broker.ts"),
    ),
    chaos: lazyCommand(
      "Test a cluster's failover under load",
      () => import("./commands/chaos/chaos.ts"),
      "chaos",
    ),
    config: lazyGroup("Manage application settings", () => import("./commands/config/config.ts")),
    events: lazyGroup("Subscribe to events", () => import("./commands/events/events.ts")),
    export: lazyCommand(
      "Export data to Vault or OpenBao",
      () => import("./commands/export/export.ts"),
      "exportData",
    ),
    import: lazyCommand(
      "Import all data from Vault or OpenBao",
      () => import("./commands/import/import.ts"),
      "importData",
    ),
    kubernetes: lazyGroup(
      "Manage Kubernetes pods' access to secrets",
      () => import("./commands/kubernetes/kubernetes.ts"),
    ),
    kv: lazyGroup("Manage key-value secrets", () => import("./commands/kv/kv.ts")),
    lease: lazyGroup("Look up, renew and revoke leases", () => import("./commands/lease.ts")),
    pki: lazyGroup("Manage certificate authorities", () => import("./commands/pki/pki.ts")),
    monitor: lazyCommand(
      "Stream log messages from a server",
      () => import("./commands/monitor.ts"),
      "monitor",
    ),
    namespace: lazyGroup("Manage namespaces", () => import("./commands/namespace.ts")),
    operator: lazyGroup(
      "Initialize, unseal and operate a cluster",
      () => import("./commands/operator/operator.ts"),
    ),
    patch: lazyCommand(
      "Change some fields of data, configuration and secrets",
      () => import("./commands/data.ts"),
      "patch",
    ),
    debug: lazyCommand(
      "Collect debug information about a server",
      () => import("./commands/debug/debug.ts"),
      "debug",
    ),
    "path-help": lazyCommand("Retrieve help for API paths", () => import("./commands/data.ts"), "pathHelp"),
    plugin: lazyGroup("Manage the plugin catalog", () => import("./commands/plugin.ts")),
    policy: lazyGroup("Manage policies", () => import("./commands/policy/policy.ts")),
    print: {
      summary: "Print values that commands use",
      loadGroup: async () => (await import("./commands/token.ts")).printGroup,
    },
    recover: lazyCommand(
      "Restore data from a loaded snapshot",
      () => import("./commands/recover.ts"),
      "recover",
    ),
    secrets: lazyGroup("Manage secrets engines", () => import("./commands/secrets.ts")),
    setup: lazyCommand(
      "Write configuration, certificates and services for a new cluster",
      () => import("./commands/setup/setup.ts"),
      "setup",
    ),
    ssh: lazyCommand(
      "Log in to a host with a certificate or a one-time password",
      () => import("./commands/ssh/ssh.ts"),
      "ssh",
    ),
    token: lazyGroup("Manage tokens", () => import("./commands/token.ts")),
    transit: lazyGroup("Import keys into a transit engine", () => import("./commands/transit.ts")),
    version: lazyCommand("Print the CLI version", () => import("./commands/version.ts"), "version"),
    "version-history": lazyCommand(
      "Print the server's version history",
      () => import("./commands/version.ts"),
      "versionHistory",
    ),
  },
};
