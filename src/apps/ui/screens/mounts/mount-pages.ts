// The first screen of an engine or auth method, which shows its most important lists.
import type { FunctionComponent } from "preact";
import type { Description, ListDescription } from "#sdk/logical/description.ts";
import { type JsonObject, textOf } from "../../api/json.ts";
import { laterScreen } from "../../parts/later-screen.tsx";
import type { Mount } from "../../state/mounts.ts";
import { descriptionOf } from "../../texts/catalog.ts";
import { agoText, fill, t } from "../../texts/texts.ts";
import type { CollectionProps } from "../api/collection.tsx";
import { LastUses, requestText } from "./broker.tsx";
import type { MountPageProps } from "./part-props.ts";
import { ExpiringSoon } from "./pki.tsx";
import { SshAuthority } from "./ssh.tsx";
import { QrCode } from "./totp.tsx";

/** A list from the catalog, with UI-specific actions. */
interface List extends ListDescription, Pick<CollectionProps, "tell" | "showNew"> {}

export interface MountPage extends Pick<Description, "setup"> {
  readonly First?: FunctionComponent<MountPageProps>;
  readonly lists: readonly List[];
}

const issuer = (_id: string, info: JsonObject): ReturnType<NonNullable<List["tell"]>> => ({
  name: textOf(info.issuer_name),
  ...(info.is_default === true && { tag: { text: t.isDefault, kind: "good" } }),
});

const certificate = (_serial: string, info: JsonObject): ReturnType<NonNullable<List["tell"]>> => ({
  name: textOf(info.common_name),
  more: fill(t.endsAt, { time: agoText(textOf(info.not_after)) }),
});

const approval = (_id: string, info: JsonObject): ReturnType<NonNullable<List["tell"]>> => ({
  name: requestText(info),
  more: textOf(info.display_name),
  ...(info.decision === "" && { tag: { text: t.waits, kind: "bad" } }),
});

const FIRST: Readonly<Record<string, FunctionComponent<MountPageProps>>> = {
  broker: LastUses,
  config: laterScreen("Settings"),
  pki: ExpiringSoon,
  ssh: SshAuthority,
};

/** By type and folder. */
const MORE: Readonly<Record<string, Pick<List, "tell" | "showNew">>> = {
  "broker approvals": { tell: approval },
  "pki issuers": { tell: issuer },
  "pki certs/detailed": { tell: certificate },
  "totp keys": { showNew: QrCode },
};

/** `undefined` for types without lists, whose API paths are shown instead. */
export function mountPageOf({ kind, type }: Pick<Mount, "kind" | "type">): MountPage | undefined {
  const { lists, setup } = descriptionOf(type, kind) ?? {};
  if (!lists) return undefined;
  const First = FIRST[type];
  return {
    ...(First && { First }),
    ...(setup && { setup }),
    lists: lists.map((list) => ({ ...list, ...MORE[`${type} ${list.folder}`] })),
  };
}
