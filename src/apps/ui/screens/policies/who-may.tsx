// Shows who can read a secret, and what an entity can access, with the deciding rules.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, listOf, numberOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { Icon, type IconName } from "../../parts/icon.tsx";
import { Link } from "../../parts/link.tsx";
import { Question } from "../../parts/may.tsx";
import { ShowAll } from "../../parts/name-list.tsx";
import { LoadingOrFailure } from "../../parts/notice.tsx";
import { useLoaded } from "../../state/use-loaded.ts";
import { byName, fill, t } from "../../texts/texts.ts";

export interface Rule {
  readonly policy: string;
  readonly path: string;
  readonly line: number;
  readonly capabilities: readonly string[];
}

export function rulesOf(given: unknown): readonly Rule[] {
  return listOf(given).map((given) => {
    const { policy, path, line, capabilities } = objectOf(given);
    const texts = { policy: textOf(policy), path: textOf(path) };
    return { ...texts, line: numberOf(line), capabilities: textsOf(capabilities) };
  });
}

export const SUBJECTS = "sys/internal/ui/holders";
export const RULES = "sys/internal/ui/rules";

export function WhoCanRead({ path }: { path: string }) {
  return (
    <Question title={t.whoCanRead} at={SUBJECTS}>
      {() => <Subjects path={path} />}
    </Question>
  );
}

const ICONS: Readonly<Record<string, IconName>> = { entity: "user", group: "people", login: "key" };
const KINDS: Readonly<Record<string, string>> = { entity: t.entity, group: t.group };
const MAX_SHOWN = 20;

function Subjects({ path }: { path: string }) {
  const [isWhole, setWhole] = useState(false);
  const { value, error } = useLoaded(
    async () => (await send({ method: "GET", path: SUBJECTS, query: { path } })).data,
    [path],
  );
  if (!value) return <LoadingOrFailure error={error} />;
  const all = listOf(value.holders)
    .map(objectOf)
    .sort((a, b) => byName(textOf(a.name), textOf(b.name)));
  const undecided = listOf(value.decided_at_login).map(objectOf);
  const limit = isWhole ? undefined : MAX_SHOWN;
  const isCut = !isWhole && Math.max(all.length, undecided.length) > MAX_SHOWN;
  return (
    <>
      {all.length + undecided.length === 0 && <p class="muted">{t.nobodyCanRead}</p>}
      <ul class="rows">
        {all.slice(0, limit).map((one) => (
          <Subject key={`${one.namespace_path} ${one.path}`} one={one} />
        ))}
      </ul>
      {undecided.length > 0 && (
        <p class="value">
          {fill(t.decidedAtLogin, {
            paths: undecided
              .slice(0, limit)
              .map((one) => (one.namespace_path === undefined ? "" : `/${one.namespace_path}`) + one.path)
              .join(", "),
          })}
        </p>
      )}
      {isCut && <ShowAll count={all.length + undecided.length} onShow={() => setWhole(true)} />}
      {value.is_complete === false && <p class="muted">{t.holdersCut}</p>}
      <p class="hint">{`${t.holdersHint} ${t.describesNewLogin}`}</p>
    </>
  );
}

/** Subjects in other namespaces have no links, since the web UI shows one namespace. */
function Subject({ one }: { one: JsonObject }) {
  const [path, name] = [textOf(one.path), one.name === "*" ? t.allUsers : textOf(one.name)];
  const isHere = one.namespace_path === undefined;
  const area = /^(auth|identity)\//.test(path) ? "access" : "secrets";
  return (
    <li>
      <Icon name={ICONS[textOf(one.kind)] ?? "user"} />
      <span class="grow">
        {isHere ? <Link to={`${area}/${path}`}>{name}</Link> : name}{" "}
        <span class="muted">
          {KINDS[textOf(one.kind)] ?? path.replace(/\/[^/]+$/, "")}
          {!isHere && ` · /${textOf(one.namespace_path)}`}
        </span>
      </span>
      {isHere && <RuleLinks rules={rulesOf(one.rules)} />}
    </li>
  );
}

function RuleLinks({ rules }: { rules: readonly Rule[] }) {
  return (
    <span class="tags">
      {rules.map(({ policy, line }) =>
        line === 0 ? (
          <span key={policy} class="tag">
            {policy}
          </span>
        ) : (
          <Link key={`${policy} ${line}`} to={`policies/${policy}`} class="tag">
            {fill(t.ruleAt, { policy, line })}
          </Link>
        ),
      )}
    </span>
  );
}

export function EntityAccessPanel({ id }: { id: string }) {
  return (
    <Question title={t.whatTheyReach} at={RULES}>
      {() => <EntityAccess id={id} />}
    </Question>
  );
}

function EntityAccess({ id }: { id: string }) {
  const query = { entity_id: id };
  const { value, error } = useLoaded(
    async () => (await send({ method: "GET", path: RULES, query })).data,
    [id],
  );
  if (!value) return <LoadingOrFailure error={error} />;
  const rules = [...rulesOf(value.rules)].sort((a, b) => a.path.localeCompare(b.path));
  // The default policy applies to all users and is omitted.
  const own = rules.filter(({ policy }) => policy !== "default");
  const incomplete = listOf(value.logins)
    .map(objectOf)
    .filter((login) => !login.is_complete);
  const paths = [...new Set(incomplete.map((login) => textOf(login.mount_path)))].join(", ");
  return (
    <>
      {own.length === 0 && !paths && <p class="muted">{t.reachesNothing}</p>}
      <ul class="rows">
        {own.map((rule) => (
          <li key={`${rule.policy} ${rule.line}`}>
            <span class="code grow">{rule.path}</span>
            <span class="muted">{rule.capabilities.join(", ")}</span>
            <RuleLinks rules={[rule]} />
          </li>
        ))}
      </ul>
      {paths && <p class="value">{fill(t.decidedAtLogin, { paths })}</p>}
      <p class="hint">{`${t.reachHint} ${t.describesNewLogin}`}</p>
    </>
  );
}
