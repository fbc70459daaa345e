// An overview of everything that expires or needs rotation, since an expired certificate or password can stop
// a service.
import { useMemo, useState } from "preact/hooks";
import { Head } from "../../parts/crumbs.tsx";
import { ListGroup, type NamedItem, NameList } from "../../parts/name-list.tsx";
import { Failure, LoadingOrFailure, Waiting } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import { type Loaded, useLoaded } from "../../state/use-loaded.ts";
import { agoText, fill, numberText, t, whenText } from "../../texts/texts.ts";
import { UnusedTokens } from "../access/tokens.tsx";
import { displayName, useIdentities } from "../identity/names.ts";
import {
  type DatedSecrets,
  datedSecrets,
  type ExpiringItem,
  expiringCertificates,
  type KeptCredential,
  keptCredentials,
  type OldSecret,
  type RotatedKind,
} from "./expiring-items.ts";

const DAY_MS = 86_400_000;
const SOON_MS = 7 * DAY_MS;
/** A common maximum age for passwords. */
const OLD_MS = 90 * DAY_MS;

export function Expiring() {
  const kept = useLoaded(keptCredentials, []);
  const [found, setFound] = useState<DatedSecrets>({ items: [], old: [], checked: 0 });
  const secrets = useLoaded((signal) => datedSecrets(signal, setFound), []);
  return (
    <>
      <Head title={t.ending} above={[[t.cluster, "cluster/"]]} text={t.endingHint} />
      <Group title={t.endingFirst}>
        <ExpiringList found={found} secrets={secrets} />
        <p class="hint">{t.secretDateHint}</p>
      </Group>
      <Group title={t.keptFor}>
        {kept.value ? (
          <NameList items={kept.value.map(keptItem)} label={t.keptFor} icon="key" empty={t.noneKeptFor} />
        ) : (
          <LoadingOrFailure error={kept.error} />
        )}
      </Group>
      {secrets.value && (
        <ListGroup
          title={t.oldSecrets}
          items={found.old.toSorted((a, b) => a.changed.localeCompare(b.changed)).map(oldItem)}
          icon="secret"
          empty={t.noOldSecrets}
          most={MAX_OLD}
        />
      )}
      <UnusedTokens />
      <AbsentUsers />
    </>
  );
}

const ABSENT_MS = 90 * DAY_MS;

/** Links to each inactive user's screen, where it can be disabled or deleted. */
function AbsentUsers() {
  const { value } = useIdentities("entity");
  // The user may lack permission to list them.
  if (!value) return null;
  const absent = value
    .filter(({ lastLogin }) => Date.now() - Date.parse(lastLogin) > ABSENT_MS)
    .sort((a, b) => a.lastLogin.localeCompare(b.lastLogin))
    .map((one): NamedItem => {
      const tag = { text: fill(t.lastLogin, { time: agoText(one.lastLogin) }), kind: "plain" } as const;
      return { name: displayName(one), to: `access/identity/entity/id/${one.id}`, tag };
    });
  return (
    <ListGroup title={t.absentPeople} items={absent} icon="user" empty={t.noAbsentPeople} most={MAX_OLD} />
  );
}

/** Keeps the sections below within reach. */
const MAX_OLD = 20;

function oldItem({ path, changed }: OldSecret): NamedItem {
  const tag = { text: fill(t.changedAgo, { time: agoText(changed) }), kind: "plain" } as const;
  return { name: path, to: `secrets/${path}`, tag };
}

interface ExpiringListProps {
  found: DatedSecrets;
  secrets: Loaded<unknown>;
}

/** Shows what was found so far, since there can be very many secrets. */
function ExpiringList({ found: { items, checked }, secrets }: ExpiringListProps) {
  const certificates = useLoaded(expiringCertificates, []);
  const all = useMemo(
    () => [...(certificates.value ?? []), ...items].sort((a, b) => Date.parse(a.ends) - Date.parse(b.ends)),
    [certificates.value, items],
  );
  const isWhole = certificates.value !== undefined && secrets.value !== undefined;
  return (
    <>
      {(all.length > 0 || isWhole) && (
        <NameList items={all.map(expiringItem)} label={t.endingFirst} icon="secret" empty={t.noneEndsSoon} />
      )}
      <Failure error={certificates.error ?? secrets.error} />
      {!isWhole && checked === 0 && <Waiting />}
      {!secrets.value && checked > 0 && (
        <p class="hint" role="status">
          {fill(t.secretsChecked, { count: numberText(checked) })}
        </p>
      )}
    </>
  );
}

export function expiringItem({ name, kind, to, owner, ends }: ExpiringItem): NamedItem {
  const isSoon = Date.parse(ends) - Date.now() < SOON_MS;
  return {
    name,
    to,
    icon: kind,
    more: kind === "certificate" ? owner : owner && fill(t.ownerOf, { owner }),
    tag: { text: whenText(ends), kind: isSoon ? "bad" : "plain" },
  };
}

const ABOUT = {
  login: t.rootCredential,
  account: t.staticCredential,
  barrier: t.rotatedBarrier,
  unseal: t.rotatedUnseal,
  recovery: t.rotatedRecovery,
  key: t.rotatedKey,
  token: t.rotatedToken,
} as const satisfies Record<RotatedKind, string>;

/** Whether an operator should rotate it, or check why rotation fails. */
export function isOverdue({ changed, next, isRejected }: KeptCredential): boolean {
  return isRejected || (next === "" && Date.now() - Date.parse(changed) > OLD_MS);
}

function keptItem(one: KeptCredential): NamedItem {
  const { name, to, kind, changed, next, isRejected, renew } = one;
  const text = next === "" ? t.changesNever : fill(t.changesNext, { time: whenText(next) });
  const age = changed && fill(t.changedAgo, { time: agoText(changed) });
  return {
    name: name || ABOUT[kind],
    to,
    icon: kind === "login" ? "database" : "key",
    more: [name && ABOUT[kind], age, renew].filter((part) => part !== "").join(" · "),
    tag: { text: isRejected ? t.changeRefused : text, kind: isOverdue(one) ? "bad" : "plain" },
  };
}
