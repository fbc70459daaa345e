import { textsOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { AddButton } from "../../parts/may.tsx";
import { NameList } from "../../parts/name-list.tsx";
import { Neighbors } from "../../parts/neighbors.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { useOpenPanel } from "../../parts/open-panel.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { creationAt, type Destination } from "../../state/destination.ts";
import { announceChange, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { AccessCheck } from "./access-check.tsx";
import { NO_POLICY, PolicyEditor, readPolicy } from "./policy-editor.tsx";

export function Policies({ segments }: { segments: readonly string[] }) {
  const name = segments.join("/");
  if (name === "") return <PolicyList />;
  return (
    <>
      <PolicyScreen key={name} name={name} />
      <Neighbors to="policies/" current={name} load={names} />
    </>
  );
}

async function names(): Promise<readonly string[]> {
  const { data } = await sendIfAllowed({
    method: "LIST",
    path: "sys/policies/acl",
    command: "vault policy list",
  });
  return textsOf(data.keys);
}

function PolicyList() {
  const { value, error } = useLoaded(names, []);
  const { open, show, close } = useOpenPanel<"new" | "question">();
  return (
    <>
      <Head title={t.policies} text={t.policiesHint}>
        <Button
          aria-expanded={open === "question"}
          text={t.mayAsk}
          onClick={() => (open === "question" ? close() : show("question"))}
        />
        <AddButton isMain at="sys/policies/acl/" text={t.newPolicy} onClick={() => show("new")} />
      </Head>
      {open === "new" && <PolicyEditor name="" stored={NO_POLICY} onClose={close} />}
      {open === "question" && <AccessCheck />}
      {!value && <MissingList error={error} to={(name) => `policies/${name}`} />}
      {value && (
        <NameList
          items={value.map((name) => ({ name, to: `policies/${name}` }))}
          label={t.policies}
          icon="policy"
          empty=""
        />
      )}
    </>
  );
}

function PolicyScreen({ name }: { name: string }) {
  const { value, error, reload } = useLoaded(() => readPolicy(name), [name]);
  useChanges(reload);
  return (
    <>
      <Head title={name} above={[[t.policies, "policies/"]]} isCode />
      {!value && <LoadingOrFailure error={error} />}
      {value && value.text === undefined && <Notice kind="bad">{t.noSuchPolicy}</Notice>}
      {value && name !== "root" && <PolicyEditor name={name} stored={value} onSaved={announceChange} />}
      {name === "root" && <p class="muted">{t.rootPolicy}</p>}
      <AccessCheck chosen={name} />
    </>
  );
}

export const OF_POLICIES: readonly Destination[] = [
  creationAt("newPolicy", "policies/", "sys/policies/acl/"),
  { text: "mayAsk", icon: "policy", to: "policies/" },
];
