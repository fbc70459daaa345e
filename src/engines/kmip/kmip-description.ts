import type { Description } from "#sdk/logical/description.ts";

export const kmip: Description = {
  type: "kmip",
  kind: "secret",
  about: "KMIP key server for storage arrays, hypervisors, backup software and databases",
  lists: [{ folder: "scope", title: "Scopes", newText: "New scope", empty: "No scope yet." }],
  setup: { path: "config", text: "Where KMIP clients connect" },
  forms: {
    config: { groups: [["Where KMIP clients connect", "listen_addrs server_hostnames server_ips"]] },
  },
};
