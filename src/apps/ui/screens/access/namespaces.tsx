// The namespaces directly below the current one.

import { useState } from "preact/hooks";
import { commandLine } from "#lib/base/shell-word.ts";
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textsOf } from "../../api/json.ts";
import { fetchList } from "../../api/read.ts";
import { IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Field } from "../../parts/field.tsx";
import { Icon } from "../../parts/icon.tsx";
import { AddButton, May } from "../../parts/may.tsx";
import { NamespaceLink, openNamespace } from "../../parts/namespace-choice.tsx";
import { Failure } from "../../parts/notice.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { Panel } from "../../parts/panel.tsx";
import { exists, existsError } from "../../parts/safe-write.ts";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { namespace, namespacePath } from "../../state/namespace.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";

const PATH = "sys/namespaces";

interface Namespace {
  /** Below the current one, with trailing slash. */
  readonly path: string;
  readonly info: JsonObject;
}

async function listNamespaces(): Promise<readonly Namespace[]> {
  const data = await fetchList(
    { method: "LIST", path: PATH, command: "vault namespace list" },
    sendIfAllowed,
  );
  const info = objectOf(data.key_info);
  return textsOf(data.keys).map((path) => ({ path, info: objectOf(info[path]) }));
}

export function Namespaces() {
  const found = useLoaded(listNamespaces, []);
  const [isNew, setNew] = useState(false);
  const { isBusy, error, run } = useAction();
  const remove = (path: string): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.deleteNamespaceQuestion, { path }), t.delete, path))) return;
      const name = path.slice(0, -1);
      const command = commandLine("vault namespace delete", {}, name);
      await send({ method: "DELETE", path: `${PATH}/${name}`, command });
      found.reload();
    });
  return (
    <>
      <Head title={t.namespaces} above={[[t.access, "access/"]]} text={t.namespacesText}>
        {!isNew && <AddButton isMain at={`${PATH}/`} text={t.newNamespace} onClick={() => setNew(true)} />}
      </Head>
      {isNew && <NewNamespace onClose={() => setNew(false)} />}
      <Failure error={(found.value && found.error) ?? error} />
      {!found.value && (
        <MissingList
          error={found.error}
          onOpen={(name) => openNamespace(namespacePath(namespace.value + name))}
        />
      )}
      {found.value?.length === 0 && !isNew && <p class="empty">{t.noNamespaces}</p>}
      {found.value && found.value.length > 0 && (
        <ul class="rows panel" aria-label={t.namespaces}>
          {found.value.map((one) => (
            <Row key={one.path} one={one} isBusy={isBusy} onRemove={() => remove(one.path)} />
          ))}
        </ul>
      )}
    </>
  );
}

function Row({ one: { path, info }, ...more }: { one: Namespace; isBusy: boolean; onRemove(): void }) {
  const isEnding = info.tainted === true;
  return (
    <li>
      <Icon name="folder" />
      <span class="grow">
        <NamespaceLink path={namespace.value + path} class="code">
          {path}
        </NamespaceLink>
      </span>
      {info.locked === true && <span class="tag bad">{t.namespaceLocked}</span>}
      {isEnding && <span class="muted">{t.namespaceEnding}</span>}
      <May to={["delete"]} at={`${PATH}/${path.slice(0, -1)}`}>
        <IconButton
          icon="trash"
          label={`${t.delete}: ${path}`}
          disabled={more.isBusy || isEnding}
          onClick={more.onRemove}
        />
      </May>
    </li>
  );
}

function NewNamespace({ onClose }: { onClose(): void }) {
  const [name, setName] = useState("");
  const submit = async (): Promise<void> => {
    // The API reports success for an existing namespace, and leaves it as it is.
    if (await exists(`${PATH}/${name}`)) throw existsError(name);
    const command = commandLine("vault namespace create", {}, name);
    await send({ method: "POST", path: `${PATH}/${name}`, body: {}, command, isRepeatable: true });
    // Opens the new namespace, where the user will next enable an engine and an auth method.
    openNamespace(namespacePath(namespace.value + name));
  };
  return (
    <Panel title={t.newNamespace}>
      <SubmitForm submit={t.create} onSubmit={submit} onCancel={onClose} isOpened>
        <Field
          label={t.name}
          apiName="path"
          value={name}
          onValue={setName}
          placeholder="team-a"
          required
          isCode
        />
      </SubmitForm>
    </Panel>
  );
}
