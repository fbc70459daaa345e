// Checks whether an entity or policy has access to a path, and by which rule. The server evaluates it like a
// request.
import { useEffect, useState } from "preact/hooks";
import { apiPathOf } from "#sdk/logical/kv-paths.ts";
import { send } from "../../api/client.ts";
import { isSame, type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { Choice, Field, Form, optionsOf } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { allMounts } from "../../state/all-mounts.ts";
import { findMount } from "../../state/find-mount.ts";
import { type Mount, mountOf } from "../../state/mounts.ts";
import { useAction, useLoaded, useResult } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { CAPABILITIES } from "./completion.ts";
import { pathsIn } from "./known-paths.ts";
import { type SubjectKind, subjectNames, subjectOf } from "./subjects.ts";
import { type Rule, rulesOf, WhoCanRead } from "./who-may.tsx";

interface AccessResult {
  readonly path: string;
  readonly capability: string;
  readonly capabilities: readonly string[];
  readonly rules: readonly Rule[];
  /** The login that has the access, if there are several. */
  readonly login?: string | undefined;
  /** Logins that may add policies. */
  readonly unknown: readonly string[];
  readonly omitsEntity: boolean;
  /** The result does not apply to existing tokens. */
  readonly isNewLogin: boolean;
  /** Each token has its own cubbyhole, so no other holder can read the path. */
  readonly isCubbyhole: boolean;
}

const WHO = [
  { value: "self", text: t.myself },
  { value: "policies", text: t.withPolicies },
  { value: "entity", text: t.thisEntity },
  { value: "role", text: t.withRole },
  { value: "token", text: t.withToken },
  { value: "accessor", text: t.withAccessor },
] as const;
const LABELS: Readonly<Record<SubjectKind, string>> = {
  self: "",
  policies: t.policyNames,
  entity: t.name,
  role: t.rolePath,
  token: t.token,
  accessor: t.accessor,
};
const CAPABILITY_CHOICES = optionsOf(CAPABILITIES.filter((word) => word !== "deny"));

interface AccessCheckProps {
  /** The preselected policy. */
  chosen?: string;
  /** A denied request, which is checked immediately for the current user. */
  rejected?: Pick<Question, "path" | "capability">;
}

export function AccessCheck({ chosen, rejected }: AccessCheckProps) {
  const [who, setWho] = useState<SubjectKind>(chosen ? "policies" : "self");
  const [whose, setWhose] = useState(chosen ?? "");
  const [capability, setCapability] = useState(rejected?.capability ?? "read");
  const [path, setPath] = useState(rejected?.path ?? "");
  const question = { who, whose: whose.trim(), capability, path: path.trim() };
  const [answer, setAnswer] = useResult<{ question: Question; result: AccessResult }>();
  const result = isSame(answer?.question, question) ? answer?.result : undefined;
  const { isBusy, error, run } = useAction();
  const names = useLoaded(() => subjectNames(who), [who]);
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const paths = useLoaded(async () => (path === "" ? [] : await pathsIn(folder)), [path === "", folder]);
  const submit = (): Promise<void> =>
    run(async () => {
      setAnswer(undefined);
      setAnswer({ question, result: await checkAccess(question) });
    });
  useEffect(() => {
    if (rejected) void submit();
  }, []);
  return (
    <Panel title={t.mayTitle} text={t.mayHint}>
      <Form onSubmit={submit} isOpened={!chosen && !rejected}>
        <div class="pair">
          <Choice
            label={t.who}
            value={who}
            options={WHO}
            onValue={(value) => {
              setWho(value);
              setWhose("");
            }}
          />
          {who !== "self" && (
            <Field
              label={LABELS[who]}
              value={whose}
              onValue={setWhose}
              type={who === "token" ? "password" : "text"}
              options={names.value ?? []}
              required
              isCode
            />
          )}
        </div>
        <div class="pair">
          <Choice label={t.mayWhat} value={capability} options={CAPABILITY_CHOICES} onValue={setCapability} />
          <Field
            label={t.path}
            value={path}
            onValue={setPath}
            placeholder="secret/data/app/db"
            options={(paths.value ?? []).filter((name) => !/[*+]$/.test(name))}
            required
            isCode
          />
        </div>
        <Failure error={error} />
        <div class="row">
          <Button type="submit" disabled={isBusy} text={t.checkRights} />
        </div>
      </Form>
      {result && <AccessResultView result={result} />}
      {/* Users without access to a mount cannot open the secret's page. */}
      {result?.capability === "read" && !rejected && !result.isCubbyhole && <WhoCanRead path={result.path} />}
    </Panel>
  );
}

interface Question {
  readonly who: SubjectKind;
  readonly whose: string;
  readonly capability: string;
  readonly path: string;
}

async function checkAccess({ who, whose, capability, path: typed }: Question): Promise<AccessResult> {
  const { path: target, logins, names, unknown = [], omitsEntity = false } = await subjectOf(who, whose);
  const mounts = await mountsFor(typed);
  const path = apiPathOf(typed, capability, mounts);
  const isCubbyhole = findMount(mounts, path)?.[0].type === "cubbyhole";
  const allows = ({ capabilities }: Pick<AccessResult, "capabilities">): boolean =>
    capabilities.some((word) => [capability, "root"].includes(word));
  const check = async (at: string, fields: JsonObject) => {
    const body = { paths: [at], explain: true, ...fields };
    const { data } = await send({ method: "POST", path: `sys/${target}`, body });
    const stored = textOf(objectOf(data.stored_paths)[at]);
    return { capabilities: textsOf(data.capabilities), rules: rulesOf(objectOf(data.rules)[at]), stored };
  };
  const results = await Promise.all(
    logins.map(async (fields, at) => {
      const result = await check(path, fields);
      // A request for `users/OP` also needs access to `users/op`.
      const other = result.stored && allows(result) ? await check(result.stored, fields) : result;
      return { ...(allows(other) ? result : other), login: names?.[at] };
    }),
  );
  const denied = { capabilities: [], rules: results.find(({ rules }) => rules.length > 0)?.rules ?? [] };
  const isNewLogin = who === "entity" || who === "role";
  return {
    path,
    capability,
    unknown,
    omitsEntity,
    isNewLogin,
    isCubbyhole,
    ...(results.find(allows) ?? denied),
  };
}

/** This namespace's mounts, or the mount of a path in a child namespace. */
async function mountsFor(typed: string): Promise<readonly Mount[]> {
  const own = await allMounts("secret");
  const path = typed.replace(/^\/(v1\/)?/, "");
  // The browser would resolve dot segments, and request another path.
  if (/^auth\/|(^|\/)\.\.?(\/|$)/.test(path)) return own;
  if (own.some((mount) => `${path}/`.startsWith(mount.path))) return own;
  const found = await dataAt(`sys/internal/ui/mounts/${path}`, { isQuiet: true }).catch(() => undefined);
  return found ? [mountOf("secret", textOf(found.path), found)] : own;
}

function AccessResultView({
  result: { path, capability, capabilities, rules, login, unknown, omitsEntity, isNewLogin },
}: {
  result: AccessResult;
}) {
  const isAll = capabilities.includes("root");
  const may = isAll || capabilities.includes(capability);
  const deciding = rules.filter((rule) =>
    rule.capabilities.some((word) => word === capability || word === "deny"),
  );
  const reason = (may ? deciding : []).concat(may ? [] : rules);
  return (
    <div role="status" class="form">
      <Notice kind={may ? "good" : "plain"}>{fill(may ? t.mayDo : t.mayNotDo, { capability, path })}</Notice>
      {!isAll && rules.length === 0 && <p>{t.noRule}</p>}
      {login && <p>{`${t.nameThere}: ${login}`}</p>}
      {isAll && <p>{t.allAllowed}</p>}
      {!may && unknown.length > 0 && <p>{fill(t.mayGiveMore, { logins: unknown.join(", ") })}</p>}
      {may && unknown.some((one) => !login || one === login) && <p>{t.mayDenyMore}</p>}
      {omitsEntity && <p>{t.entityNotChecked}</p>}
      {isNewLogin && <p class="hint">{t.describesNewLogin}</p>}
      <ul class="rows">
        {reason.map((rule) => (
          <li key={`${rule.policy} ${rule.line}`}>
            {/* A granted access request has no policy line. */}
            {rule.line === 0 ? rule.policy : <Link to={`policies/${rule.policy}`}>{rule.policy}</Link>}
            {rule.line > 0 && <span class="muted">{fill(t.atLine, { line: rule.line })}</span>}
            <span class="code">{rule.path}</span>
            <span class="muted">{rule.capabilities.join(", ")}</span>
          </li>
        ))}
      </ul>
    </div>
  );
}
