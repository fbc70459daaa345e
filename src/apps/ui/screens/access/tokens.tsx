import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { fetchList } from "../../api/read.ts";
import { Head } from "../../parts/crumbs.tsx";
import { Check, Choice, Field, fieldsFor } from "../../parts/field.tsx";
import { AddButton, May } from "../../parts/may.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { Notice } from "../../parts/notice.tsx";
import { ShownOnceSecret } from "../../parts/one-time-secret.tsx";
import { Group, Panel } from "../../parts/panel.tsx";
import { NAME_COLUMN, type PickItem, PickList, TIME_COLUMNS } from "../../parts/pick-list.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import type { Column } from "../../parts/table.tsx";
import { POLICY_NAMES, useKnownNames } from "../../state/known-names.ts";
import { announceChange, useChangeCount } from "../../state/use-loaded.ts";
import { type PartOfList, usePages } from "../../state/use-pages.ts";
import { agoText, t } from "../../texts/texts.ts";
import { FoundToken } from "./found-token.tsx";

/** @param segments the accessor of the selected token, if there is one */
export function Tokens({ segments }: { segments: readonly string[] }) {
  const accessor = segments.join("/");
  const [isNew, setNew] = useState(false);
  return (
    <>
      <Head title={t.tokens} above={[[t.access, "access/"]]} text={t.tokensHint}>
        {!isNew && <AddButton isMain at="auth/token/create" text={t.newToken} onClick={() => setNew(true)} />}
      </Head>
      {isNew && <NewToken />}
      <FoundToken key={accessor} accessor={accessor} />
      <TokenList />
    </>
  );
}

const PATH = "auth/token/accessors";
const PAGE = 1000;
const WRITTEN_MS = 330_000;

interface ListedToken extends PickItem {
  readonly policies: string;
  /** Empty if no use is recorded. */
  readonly used: string;
}

const COLUMNS: readonly Column<ListedToken>[] = [
  NAME_COLUMN,
  { title: t.columnOrigin, value: ({ more }) => more },
  { title: t.columnTokenPolicies, value: ({ policies }) => policies, isLong: true },
  { title: t.columnLastUsed, value: ({ used }) => Date.parse(used) || 0, cell: usedText },
  ...TIME_COLUMNS,
];

async function readPart(
  after: string,
  isMeant = (_info: JsonObject) => true,
): Promise<PartOfList<ListedToken>> {
  const query = { detailed: "true", limit: String(PAGE), ...(after !== "" && { after }) };
  const data = await fetchList({ method: "LIST", path: PATH, query });
  const keys = textsOf(data.keys);
  const info = objectOf(data.key_info);
  return {
    items: keys
      .filter((key) => key in info && isMeant(objectOf(info[key])))
      .map((key) => itemOf(key, objectOf(info[key]))),
    next: keys.length < PAGE ? undefined : keys.at(-1),
  };
}

const UNUSED_MS = 90 * 86_400_000;

function isUnused({ issue_time, last_use_time }: JsonObject): boolean {
  return Date.now() - Date.parse(textOf(last_use_time) || textOf(issue_time)) > UNUSED_MS;
}

/** Reads all pages, since most contain no unused token. */
async function readUnused(after: string): Promise<PartOfList<ListedToken>> {
  const items: ListedToken[] = [];
  for (let next: string | undefined = after; next !== undefined;) {
    const part: PartOfList<ListedToken> = await readPart(next, isUnused);
    items.push(...part.items);
    next = part.next;
  }
  return { items, next: undefined };
}

function itemOf(accessor: string, info: JsonObject): ListedToken {
  const owner = ownerOf(info);
  const policies = textsOf(info.policies).join(", ");
  return {
    ...owner,
    key: accessor,
    fullName: `${owner.name} (${accessor})`,
    to: `access/tokens/${accessor}`,
    policies,
    words: [policies, info.role, info.display_name, info.path].join(" "),
    begins: textOf(info.issue_time),
    ends: textOf(info.expire_time),
    used: textOf(info.last_use_time),
  };
}

/** The last use is recorded every five minutes, so it is unknown for newer tokens. */
function usedText({ used, begins }: ListedToken): string {
  if (used !== "") return agoText(used);
  return Date.now() - Date.parse(begins) < WRITTEN_MS ? "" : t.noUseKnown;
}

/** The display name without the prefix of the auth method. An AppRole has only its role's name. */
function ownerOf({
  display_name,
  path: at,
  policies,
  role: given,
}: JsonObject): Pick<PickItem, "name" | "more"> {
  const [path, shown, role] = [textOf(at), textOf(display_name), textOf(given)];
  if (textsOf(policies).includes("response-wrapping")) return { name: path, more: t.tokenOfShare };
  const mount = /^auth\/(.+?)\/(login|oidc|callback)/.exec(path)?.[1] ?? "token";
  const prefix = mount.replaceAll("/", "-");
  const name = `${shown}-`.startsWith(`${prefix}-`) ? shown.slice(prefix.length + 1) : shown;
  return { name: name || role || t.token, more: role && name ? `${mount}/ (${role})` : `${mount}/` };
}

function TokenList() {
  return (
    <May to={["sudo"]} at={PATH}>
      <ListedTokens title={t.tokensInForce} load={readPart} empty="">
        <p class="hint">
          {t.lastUseHint} {t.batchNotListed}
        </p>
      </ListedTokens>
    </May>
  );
}

export function UnusedTokens() {
  return (
    <May to={["sudo"]} at={PATH}>
      <ListedTokens title={t.unusedTokens} load={readUnused} empty={t.noUnusedTokens} />
    </May>
  );
}

interface ListedTokensProps {
  title: string;
  load(after: string): Promise<PartOfList<ListedToken>>;
  empty: string;
  children?: ComponentChildren;
}

function ListedTokens({ title, load, empty, children }: ListedTokensProps) {
  const found = usePages((after) => load(after), `${useChangeCount()}`);
  const revoke = (accessor: string): Promise<unknown> =>
    send({ method: "POST", path: "auth/token/revoke-accessor", body: { accessor } });
  return (
    <Group title={title}>
      <PickList
        found={found}
        label={title}
        columns={COLUMNS}
        empty={empty}
        question={t.revokeTokensQuestion}
        revoke={revoke}
      />
      {children}
    </Group>
  );
}

interface Input {
  readonly policies: readonly string[];
  readonly ttl: string;
  readonly name: string;
  readonly uses: string;
  readonly type: "service" | "batch";
  readonly isOrphan: boolean;
}

const TYPES = [
  { value: "service", text: t.serviceToken },
  { value: "batch", text: t.batchToken },
] as const;

const FIRST: Input = {
  policies: ["default"],
  ttl: "1h",
  name: "",
  uses: "",
  type: "service",
  isOrphan: false,
};

function NewToken() {
  const [input, setInput] = useState(FIRST);
  const [made, setMade] = useState<string | undefined>(undefined);
  const set = (part: Partial<Input>): void => setInput((before) => ({ ...before, ...part }));
  const partOf = fieldsFor(input, set);
  const submit = async (): Promise<void> => {
    const { policies, ttl, name, uses, type, isOrphan } = input;
    const body = {
      policies,
      // The default is omitted, since `allowed_parameters` may not include it.
      ...(type !== "service" && { type }),
      ...(ttl !== "" && { ttl }),
      ...(name !== "" && { display_name: name }),
      ...(uses !== "" && { num_uses: Number(uses) }),
    };
    const path = `auth/token/create${isOrphan ? "-orphan" : ""}`;
    const response = await send({ method: "POST", path, body });
    setMade(textOf(objectOf(response.body.auth).client_token));
    announceChange();
  };
  return (
    <Panel title={t.newToken} text={t.newTokenHint}>
      <SubmitForm submit={t.create} onSubmit={submit} isOpened>
        <div class="fields">
          <NamesField
            label={t.policies}
            apiName="policies"
            names={input.policies}
            onNames={(policies) => set({ policies })}
            options={useKnownNames(POLICY_NAMES)}
            hint={t.tokenPoliciesHint}
          />
          <Field label={t.lifetime} apiName="ttl" {...partOf("ttl")} hint={t.asDuration} />
          <Field label={t.displayName} apiName="display_name" {...partOf("name")} />
          <Field
            label={t.uses}
            apiName="num_uses"
            type="number"
            min={0}
            {...partOf("uses")}
            hint={t.usesHint}
          />
          <Choice label={t.type} apiName="type" {...partOf("type")} options={TYPES} />
        </div>
        <Check label={t.orphan} isOn={input.isOrphan} onChange={(isOrphan) => set({ isOrphan })} />
      </SubmitForm>
      {made && <Notice kind="good">{t.tokenShownOnce}</Notice>}
      {made && <ShownOnceSecret name={t.token} value={made} file="token.txt" />}
    </Panel>
  );
}
