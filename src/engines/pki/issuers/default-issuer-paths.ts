// Which issuer is the default: config/issuers, and root/replace at the end of a rotation.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";
import { catalogueOf, NEXT_REFERENCE, writeCatalogue } from "./catalog.ts";
import { requireIssuer } from "./stored-issuers.ts";

const defaultFields = {
  default: text("ID or name of the issuer that becomes the default."),
  default_follows_latest_issuer: boolean("Each new issuer with a key becomes the default."),
};
const replaceField = { default: text('ID or name of the new default issuer; default "next".') };
const issuersConfig = definePath<PkiMount>()(defaultFields, {
  pattern: "config/issuers",
  keepsOmitted: { except: ["default"] },
  summary: "The default issuer.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({ data: shownDefault(cachedStorage) })),
    update: writes(chooseDefault, { summary: "Choose the default issuer." }),
  },
});

const replacePath = definePath<PkiMount>()(replaceField, {
  pattern: "root/replace",
  writeEffect: "destroys",
  summary: "Complete a root rotation by making the next root the default.",
  operations: {
    update: writes((mount, call) => replaceRoot(mount, call, call.fields.default || NEXT_REFERENCE)),
  },
});

export const defaultIssuerPaths = [issuersConfig, replacePath];

function shownDefault(cachedStorage: ReadStorageView) {
  const { defaultIssuer, defaultFollowsLatest } = catalogueOf(cachedStorage);
  return { default: defaultIssuer, default_follows_latest_issuer: defaultFollowsLatest };
}

function replaceRoot(mount: PkiMount, call: WriteCall, reference: string): Response {
  const { defaultIssuer } = catalogueOf(call.cachedStorage);
  if (requireIssuer(call.cachedStorage, reference).id === defaultIssuer)
    call.warn(
      "Nothing changed: this issuer is already the default. Specify the new root with default=<id or name>",
    );
  return chooseDefault(mount, { ...call, fields: { default: reference } });
}

function chooseDefault(_mount: PkiMount, call: WriteCall<typeof defaultFields>): Response {
  const { cachedStorage, fields, warn } = call;
  const { default: reference = "", default_follows_latest_issuer: follows } = fields;
  const catalogue = catalogueOf(cachedStorage);
  if (reference === "" && follows === undefined) throwInvalid("default must be the ID or name of an issuer");
  const issuer = reference === "" ? undefined : requireIssuer(cachedStorage, reference);
  if (issuer?.keyId === "") warn("The new default issuer has no private key here: it cannot sign");
  writeCatalogue(cachedStorage, {
    ...catalogue,
    defaultIssuer: issuer?.id ?? catalogue.defaultIssuer,
    defaultFollowsLatest: follows ?? catalogue.defaultFollowsLatest,
  });
  return { data: shownDefault(cachedStorage) };
}
