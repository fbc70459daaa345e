// What keys of transit reject.
import type { Bound, Bounded } from "#test/security/bound.ts";
import { coreWith } from "./bounds-stage.ts";

const encrypt =
  (more: object = {}): Bound["outside"] =>
  (core, key) =>
    core.post(`transit/encrypt/${key}`, { plaintext: "aGk=", ...more });

export const KEY_BOUNDS: readonly Bounded[] = [
  {
    mount: "transit",
    record: (name) => `transit/keys/${name}`,
    isFixed: true,
    core: () => coreWith("transit"),
    beside: { exportable: true },
    bounds: [
      {
        field: "exportable",
        free: true,
        bound: false,
        outside: (core, key) => core.get(`transit/export/encryption-key/${key}`),
        inside: encrypt(),
      },
      {
        field: "allow_plaintext_backup",
        free: true,
        bound: false,
        outside: (core, key) => core.get(`transit/backup/${key}`),
        inside: encrypt(),
      },
    ],
  },
  {
    mount: "transit",
    record: (name) => `transit/keys/${name}/config`,
    core: () => coreWith("transit"),
    async first(core, name) {
      await core.post(`transit/keys/${name}`);
      await core.post(`transit/keys/${name}/rotate`);
    },
    bounds: [
      {
        field: "min_encryption_version",
        bound: 2,
        outside: encrypt({ key_version: 1 }),
        inside: encrypt({ key_version: 2 }),
      },
      {
        field: "deletion_allowed",
        free: true,
        bound: false,
        outside: (core, key) => core.delete(`transit/keys/${key}`),
        inside: encrypt(),
      },
    ],
  },
];
