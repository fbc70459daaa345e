// Login MFA: enforcements, and an entity's authenticator app.
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { Button, IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Choice, Field } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { May } from "../../parts/may.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { Failure, Waiting } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { mayCreate, requireAbsent } from "../../parts/safe-write.ts";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { loginMethods } from "../../state/all-mounts.ts";
import { namespace } from "../../state/namespace.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { QrCode } from "../mounts/totp.tsx";
import { infoOf, listIdentities, nameIn } from "./names.ts";

const METHODS = "identity/mfa/method/totp";
const RULES = "identity/mfa/login-enforcement";
const SERVICES: Readonly<Record<string, string>> = { duo: "Duo", okta: "Okta", pingid: "PingID" };

/** Enrollment and enforcement must choose from the same methods, or enrolled users are locked out. */
const INHERITED = { inherited: "true" };

/** For screens that offered no choice. The first TOTP method is created when it is needed. */
async function methodId(): Promise<string> {
  const [known, other] = Object.keys(await infoOf(METHODS, INHERITED));
  if (other) throw new Error(fill(t.changedMeanwhile, { name: METHODS }));
  if (known) return known;
  const body = { method_name: "app", issuer: "Coffer" };
  return textOf((await send({ method: "POST", path: METHODS, body })).data.method_id);
}

interface Method {
  readonly id: string;
  readonly title: string;
  readonly isTotp: boolean;
}

/** The methods to choose from. A single TOTP method is left out: `methodId` finds it. */
async function choicesAt(path: string): Promise<readonly Method[]> {
  const found = Object.entries(await infoOf(path, INHERITED));
  const all = found.map(([id, info]) => {
    const { type, name } = objectOf(info);
    // Names are unique only within a namespace.
    const isShared = found.some(([other, one]) => other !== id && objectOf(one).name === name);
    const shown = name && isShared ? `${name}, ${id.slice(0, 4)}` : name || id;
    return { id, title: `${SERVICES[textOf(type)] ?? "TOTP"}: ${shown}`, isTotp: type === "totp" };
  });
  const others = all.filter(({ isTotp }) => !isTotp);
  return all.length - others.length > 1 ? all : others;
}

export function MfaMethods() {
  const rules = useLoaded(() => infoOf(RULES), []);
  const methods = useLoaded(() => choicesAt("identity/mfa/method"), []).value ?? [];
  const groups = useLoaded(() => listIdentities("group"), []).value;
  const { value: logins = [], error } = useLoaded(loginMethods, []);
  const removal = useAction();
  const nameOf = (id: string): string =>
    logins.find(({ accessor }) => accessor === id)?.path.slice("auth/".length) ?? nameIn(groups, id);
  const remove = (name: string): Promise<void> =>
    removal.run(async () => {
      if (!(await confirmed(fill(t.deleteEnforcementQuestion, { name }), t.delete))) return;
      await send({ method: "DELETE", path: `${RULES}/${name}` });
      rules.reload();
    });
  return (
    <>
      <Head title={t.secondFactors} above={[[t.access, "access/"]]} text={t.secondFactorsHint} />
      <Failure error={rules.error ?? error ?? removal.error} />
      {!rules.value && !rules.error && <Waiting />}
      {namespace.value !== "" ? (
        <p class="muted">{t.parentEnforcements}</p>
      ) : (
        rules.value && Object.keys(rules.value).length === 0 && <p class="empty">{t.noSecondFactors}</p>
      )}
      {rules.value && Object.keys(rules.value).length > 0 && (
        <ul class="rows panel">
          {Object.entries(rules.value).map(([name, info]) => (
            <li key={name}>
              <strong class="code">{name}</strong>
              <span class="grow">{idsOf(objectOf(info)).map(nameOf).join(", ")}</span>
              <span class="muted">{titlesOf(methods, objectOf(info)).join(", ")}</span>
              <May to={["delete"]} at={`${RULES}/${name}`}>
                <IconButton icon="trash" label={`${t.delete}: ${name}`} onClick={() => remove(name)} />
              </May>
            </li>
          ))}
        </ul>
      )}
      <May to={["write"]} at={`${RULES}/`}>
        <NewRule
          logins={logins.map(({ accessor }) => accessor)}
          groups={(groups ?? []).map(({ id }) => id)}
          methods={methods}
          nameOf={nameOf}
          onDone={rules.reload}
        />
      </May>
      <p class="muted">
        {t.phoneServices}
        {Object.entries(SERVICES).map(([type, name]) => (
          <Fragment key={type}>
            {" "}
            <Link to={`tools/api/identity/mfa/method/${type}`}>{name}</Link>
          </Fragment>
        ))}
      </p>
    </>
  );
}

function idsOf(info: JsonObject): readonly string[] {
  const { auth_method_accessors, auth_method_types, identity_group_ids, identity_entity_ids } = info;
  return [auth_method_accessors, auth_method_types, identity_group_ids, identity_entity_ids].flatMap(textsOf);
}

function titlesOf(methods: readonly Method[], { mfa_method_ids }: JsonObject): readonly string[] {
  const ids = textsOf(mfa_method_ids);
  return methods.filter(({ id }) => ids.includes(id)).map(({ title }) => title);
}

interface NewRuleProps {
  /** Accessors of auth methods. */
  logins: readonly string[];
  /** IDs. */
  groups: readonly string[];
  methods: readonly Method[];
  nameOf(id: string): string;
  onDone(): void;
}

function NewRule({ logins, groups, methods, nameOf, onDone }: NewRuleProps) {
  const [name, setName] = useState("staff");
  const [chosenId, setChosenId] = useState("");
  const [atLogins, setLogins] = useState<readonly string[]>([]);
  const [ofGroups, setGroups] = useState<readonly string[]>([]);
  const mustChoose = methods.some(({ isTotp }) => isTotp);
  const submit = async (): Promise<void> => {
    const path = `${RULES}/${name}`;
    if (!(await mayCreate(path, name))) return;
    const method = methods.find(({ id }) => id === chosenId);
    const question =
      method?.isTotp === false ? fill(t.askServiceQuestion, { name: method.title }) : t.askCodesQuestion;
    if (!(await confirmed(question, t.askCodes))) return;
    await requireAbsent(path, name);
    const whose = { auth_method_accessors: atLogins, identity_group_ids: ofGroups };
    const body = { mfa_method_ids: [method?.id ?? (await methodId())], ...whose };
    await send({ method: "POST", path, body, isRepeatable: true });
    setLogins([]);
    setGroups([]);
    onDone();
  };
  return (
    <Panel title={t.askCodes}>
      <SubmitForm submit={t.askCodes} onSubmit={submit}>
        <div class="pair">
          <NamesField
            label={t.methods}
            apiName="auth_method_accessors"
            names={atLogins}
            onNames={setLogins}
            options={logins}
            textOf={nameOf}
          />
          <NamesField
            label={t.groups}
            apiName="identity_group_ids"
            names={ofGroups}
            onNames={setGroups}
            options={groups}
            textOf={nameOf}
          />
          <Field label={t.name} apiName="name" value={name} onValue={setName} required isCode />
          {methods.length > 0 && (
            <Choice
              label={t.mfaMethod}
              apiName="mfa_method_ids"
              value={chosenId}
              options={[
                { value: "", text: mustChoose ? t.asItIs : t.authenticatorApp },
                ...methods.map(({ id, title }) => ({ value: id, text: title })),
              ]}
              onValue={setChosenId}
              required={mustChoose}
            />
          )}
        </div>
      </SubmitForm>
    </Panel>
  );
}

/** Creates a new key for an authenticator app, for example after a phone was lost. */
export function AuthenticatorApp({ id, name }: { id: string; name: string }) {
  const [response, setResponse] = useState<ApiResponse | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const methods = useLoaded(() => choicesAt(METHODS), []);
  const make = (method?: Method): Promise<void> =>
    run(async () => {
      const body = { method_id: method?.id ?? (await methodId()), entity_id: id };
      const generate = (): Promise<ApiResponse> =>
        send({ method: "POST", path: `${METHODS}/admin-generate`, body });
      let made = await generate();
      if (textOf(made.data.url) === "") {
        const whose = method ? `${name} (${method.title})` : name;
        if (!(await confirmed(fill(t.replaceAppQuestion, { name: whose }), t.newKey))) return;
        await send({ method: "POST", path: `${METHODS}/admin-destroy`, body });
        made = await generate();
      }
      setResponse(made);
    });
  return (
    <Panel
      title={t.authenticatorApp}
      text={t.authenticatorAppHint}
      actions={
        <May to={["write"]} at={`${METHODS}/admin-generate`}>
          {(methods.value?.length ? methods.value : [undefined]).map((method) => (
            <Button
              key={method?.id}
              disabled={isBusy || methods.isLoading}
              icon="add"
              text={method ? `${t.newKey} (${method.title})` : t.newKey}
              onClick={() => make(method)}
            />
          ))}
        </May>
      }
    >
      <Failure error={error} />
      {response && <QrCode response={response} />}
    </Panel>
  );
}
