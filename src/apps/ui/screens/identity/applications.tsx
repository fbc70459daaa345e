// Lists and creates the applications that use this server as their OIDC provider.
import { useState } from "preact/hooks";
import { objectOf, textsOf } from "../../api/json.ts";
import { Head } from "../../parts/crumbs.tsx";
import { Check, Choice, Field, fieldsFor, optionsOf } from "../../parts/field.tsx";
import { AddButton } from "../../parts/may.tsx";
import { NameList } from "../../parts/name-list.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { Panel } from "../../parts/panel.tsx";
import { mayCreate } from "../../parts/safe-write.ts";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useKnownNames } from "../../state/known-names.ts";
import { useRedirect } from "../../state/place.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { linesOf } from "../api/field-values.ts";
import { createApplication, idsOf, OIDC, type Wanted } from "./application-setup.ts";
import { infoOf, nameIn, useIdentities } from "./names.ts";

const SCREEN = `access/${OIDC}client/`;

export function Applications() {
  const clients = useLoaded(() => infoOf(`${OIDC}client`), []);
  const [isNew, setNew] = useState(false);
  const names = Object.keys(clients.value ?? {});
  return (
    <>
      <Head title={t.applications} above={[[t.access, "access/"]]} text={t.applicationsHint}>
        {!isNew && (
          <AddButton isMain at={`${OIDC}client/`} text={t.newApplication} onClick={() => setNew(true)} />
        )}
      </Head>
      {isNew && <NewApplication onClose={() => setNew(false)} />}
      {!clients.value && <MissingList error={clients.error} to={(name) => SCREEN + name} />}
      {clients.value && !(isNew && names.length === 0) && (
        <NameList
          items={Object.entries(clients.value).map(([name, info]) => ({
            name,
            to: SCREEN + name,
            more: textsOf(objectOf(info).redirect_uris).join(", "),
          }))}
          label={t.applications}
          icon="tools"
          empty={t.noApplications}
        />
      )}
    </>
  );
}

const KINDS = [
  { value: "confidential", text: t.onServer },
  { value: "public", text: t.inBrowser },
] as const;

const NOTHING: Wanted = {
  name: "",
  redirectUris: [],
  groups: [],
  people: [],
  key: "default",
  isPublic: false,
  readsProfile: true,
};

function NewApplication({ onClose }: { onClose(): void }) {
  const redirect = useRedirect();
  const [wanted, setWanted] = useState(NOTHING);
  const [addresses, setAddresses] = useState("");
  const keys = useKnownNames(`${OIDC}key`) ?? [];
  const set = (part: Partial<Wanted>): void => setWanted({ ...wanted, ...part });
  const partOf = fieldsFor(wanted, set);
  useUnsaved(wanted.name !== "" || addresses !== "");
  const submit = async (): Promise<void> => {
    const name = wanted.name.trim();
    if (!(await mayCreate(`${OIDC}client/${name}`, name))) return;
    const [groups, people] = await Promise.all([
      idsOf("group", wanted.groups),
      idsOf("entity", wanted.people),
    ]);
    const redirectUris = linesOf(addresses).map((one) => one.trim());
    await createApplication({ ...wanted, name, redirectUris, groups, people });
    onClose();
    redirect(SCREEN + name);
  };
  return (
    <Panel title={t.newApplication}>
      <SubmitForm submit={t.create} onSubmit={submit} onCancel={onClose} isOpened>
        <div class="pair">
          <Field label={t.name} apiName="name" {...partOf("name")} required isCode />
          <Choice
            label={t.runsOn}
            apiName="client_type"
            value={wanted.isPublic ? "public" : "confidential"}
            options={KINDS}
            onValue={(kind) => set({ isPublic: kind === "public" })}
          />
        </div>
        <Field
          label={t.redirectUris}
          apiName="redirect_uris"
          value={addresses}
          onValue={setAddresses}
          hint={`${t.redirectUrisHint} ${t.onePerLine}`}
          rows={2}
          required
          isCode
        />
        <WhoMay wanted={wanted} onChange={set} />
        <p class="hint">{t.elseEverybody}</p>
        {keys.length > 1 && (
          <Choice
            label={t.signingKey}
            apiName="key"
            options={optionsOf(new Set(["default", ...keys]))}
            {...partOf("key")}
          />
        )}
        <Check
          label={t.readsProfile}
          apiName="scopes_supported"
          isOn={wanted.readsProfile}
          onChange={(readsProfile) => set({ readsProfile })}
          hint={t.profileHint}
        />
      </SubmitForm>
    </Panel>
  );
}

function WhoMay({ wanted, onChange }: { wanted: Wanted; onChange(part: Partial<Wanted>): void }) {
  const groups = useIdentities("group").value;
  const people = useIdentities("entity").value;
  return (
    <div class="pair">
      <NamesField
        label={t.groups}
        apiName="group_ids"
        names={wanted.groups}
        onNames={(ids) => onChange({ groups: ids })}
        options={groups?.map(({ id }) => id)}
        textOf={(id) => nameIn(groups, id)}
      />
      <NamesField
        label={t.entities}
        apiName="entity_ids"
        names={wanted.people}
        onNames={(ids) => onChange({ people: ids })}
        options={people?.map(({ id }) => id)}
        textOf={(id) => nameIn(people, id)}
      />
    </div>
  );
}
