// The form for an operation, filled with the stored values.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError, type ApiResponse, send } from "../../api/client.ts";
import { isObject, type JsonObject } from "../../api/json.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { Check, Field, Form } from "../../parts/field.tsx";
import { Failure, messageOf, Notice } from "../../parts/notice.tsx";
import { ShellLines } from "../../parts/shell.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction } from "../../state/use-loaded.ts";
import { ApiName, labelOf } from "../../texts/api-name.tsx";
import { fill, t } from "../../texts/texts.ts";
import { firstConnection, following } from "./field-follow.ts";
import { firstOf, groupsOf } from "./field-groups.ts";
import { FieldGroups } from "./field-input.tsx";
import { bodyOf, droppedSecrets, fieldNamedBy, NotJsonError, type Typed, typedOf } from "./field-values.ts";
import { filled, nameOf } from "./match.ts";
import type { ApiField, ApiPath } from "./open-api.ts";
import { ResponseView } from "./response-view.tsx";

/** The server's error message is shown at the field that it refers to. */
const NAMES_FIELD = /^Field validation failed: error converting input for field "[^"]*": /;

export interface SendFormProps {
  mount: string;
  /** Type of the mount: some types have their own order of fields. */
  type: string;
  path: ApiPath;
  values: Readonly<Record<string, string>>;
  stored: JsonObject | undefined;
  /** Creates a new object, and never overwrites an existing one. */
  makesNew?: boolean | undefined;
  /** Replaces the server's name for the operation. */
  title?: string | undefined;
  action?: string | undefined;
  /** Whether the response can be requested in a wrapping token. */
  canWrap?: boolean | undefined;
  /** Renders the response, instead of a list of names and values. */
  show?: ((response: ApiResponse) => ComponentChildren) | undefined;
  /** @param address path below the mount */
  onSent?: ((response: ApiResponse, address: string) => void) | undefined;
  onCancel?: (() => void) | undefined;
}

/** The input, and whether some of it was not sent yet. */
function useInput({ mount, type, path, stored }: SendFormProps) {
  const [before] = useState<Typed>(() => typedOf(path.fields, stored));
  const [typed, setTyped] = useState(() =>
    stored ? before : { ...before, ...firstOf(type, path.template, mount) },
  );
  // Default values are not unsaved input.
  const [sent, setSent] = useState(typed);
  const propose = async (change: Promise<(typed: Typed) => Typed>): Promise<void> => {
    const proposal = await change;
    setTyped(proposal);
    setSent(proposal);
  };
  useEffect(() => {
    if (type === "database" && !stored) void propose(firstConnection(mount, path.fields));
  }, []);
  useUnsaved(typed !== sent && path.fields.some(({ name }) => typed[name] !== sent[name]));
  return {
    typed,
    body: (): JsonObject => bodyOf({ fields: path.fields, typed, before, stored }),
    change: (name: string, value: string): void => {
      setTyped((others) => ({ ...others, [name]: value }));
      if (type === "database") void propose(following(mount, name, value));
    },
    markSent: () => setSent(typed),
  };
}

export function SendForm(props: SendFormProps) {
  const { mount, type, path, values, stored, onSent, onCancel, title = path.write, action = t.send } = props;
  const [names, setNames] = useState<Typed>(values);
  const { typed, body, change, markSent } = useInput(props);
  const [response, setResponse] = useState<ApiResponse | undefined>(undefined);
  const [wrapTtl, setWrapTtl] = useState<string | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const form = useRef<HTMLElement>(null);
  const address = filled(path.template, names);
  const open = path.fields.filter(isOpen).map(({ name }) => name);
  const rejection = error instanceof NotJsonError ? fill(t.notJson, { name: error.field }) : messageOf(error);
  const wrong = error === undefined ? undefined : fieldNamedBy(rejection, path.fields);
  useEffect(() => {
    if (wrong) form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  }, [error]);
  const submit = (): Promise<void> =>
    run(async () => {
      if (address === undefined) throw new Error(t.nameMissing);
      if (props.makesNew && (await isTaken(mount + address))) {
        throw new Error(fill(t.isThere, { name: address }));
      }
      if (!(await confirmDroppedSecrets(props, typed))) return;
      const wrapped = wrapTtl === undefined ? {} : { wrapTtl };
      // Writing settings is idempotent. Other actions may create something each time.
      const isRepeatable = wrapTtl === undefined && (stored !== undefined || props.makesNew === true);
      const sent = { method: "POST", path: mount + address, body: body(), open, isRepeatable } as const;
      const given = await send({ ...sent, ...wrapped });
      setResponse(given);
      markSent();
      onSent?.(given, address);
    });
  return (
    <section class="panel" aria-label={title} ref={form}>
      <h2>{title}</h2>
      <Form onSubmit={submit} isOpened={onCancel !== undefined}>
        {/* Password managers would keep the new password for the current user. */}
        {values.username && <input hidden readOnly autoComplete="username" value={values.username} />}
        <PathNames type={type} path={path} given={values} names={names} onNames={setNames} />
        <FieldGroups
          mount={mount}
          type={type}
          groups={groupsOf(type, path, typed, mount)}
          typed={typed}
          wrong={wrong && { name: wrong.name, error: rejection.replace(NAMES_FIELD, "") }}
          onTyped={change}
        />
        {props.canWrap && <WrapChoice ttl={wrapTtl} onTtl={setWrapTtl} />}
        {!wrong && <Failure error={error} />}
        <SubmitRow submit={action} isBusy={isBusy} onCancel={onCancel} />
      </Form>
      {response &&
        error === undefined &&
        (props.show && !isObject(response.body.wrap_info) ? (
          props.show(response)
        ) : (
          <Sent response={response} />
        ))}
      <Preview path={`${mount}${address ?? path.template}`} body={body} open={open} wrapTtl={wrapTtl} />
    </section>
  );
}

async function confirmDroppedSecrets({ type, path, stored }: SendFormProps, typed: Typed): Promise<boolean> {
  const labels = droppedSecrets({ fields: path.fields, typed, stored }).map(({ name }) =>
    labelOf({ name, type }),
  );
  if (labels.length === 0) return true;
  return await confirmed(fill(t.dropSecretQuestion, { names: labels.join(", ") }), t.remove);
}

/** Secrets can be nested in the response. */
const HOLDS_SECRETS =
  /^(batch_input|mfa_payload|credential_config|provider_config|env|args|dr_operation_token)$/;

function isOpen({ name, isSensitive }: ApiField): boolean {
  return !isSensitive && !HOLDS_SECRETS.test(name);
}

/** A path can be writable without being readable. */
async function isTaken(path: string): Promise<boolean> {
  try {
    await send({ method: "GET", path, isQuiet: true });
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status !== 0) return false;
    throw error;
  }
}

interface PathNamesProps {
  type: string;
  path: ApiPath;
  /** Path parameters that the URL already contains. */
  given: Typed;
  names: Typed;
  onNames(names: Typed): void;
}

/** Descriptions that only repeat the label. */
const SAYS_NOTHING = /^Name of the [\w ]+\.\s*/;

/** The missing path parameters, such as the name of a new role. */
function PathNames({ type, path, given, names, onNames }: PathNamesProps) {
  const missing = path.template
    .split("/")
    .flatMap((word) => nameOf(word) ?? [])
    .filter((name) => given[name] === undefined);
  if (missing.length === 0) return null;
  return (
    <div class="fields">
      {missing.map((name) => (
        <Field
          key={name}
          label={<ApiName name={name} type={type} />}
          value={names[name] ?? ""}
          onValue={(value) => onNames({ ...names, [name]: value })}
          hint={path.parameters[name]?.replace(SAYS_NOTHING, "")}
          required
          isCode
        />
      ))}
    </div>
  );
}

function Sent({ response }: { response: ApiResponse }) {
  if (response.status === 204) return <Notice kind="good">{t.isDone}</Notice>;
  return <ResponseView response={{ ...response, warnings: [] }} title={t.answer} />;
}

const WRAP_TTL = "30m";

function WrapChoice({ ttl, onTtl }: { ttl: string | undefined; onTtl(ttl: string | undefined): void }) {
  return (
    <Check
      label={t.wrapAnswer}
      isOn={ttl !== undefined}
      onChange={(isOn) => onTtl(isOn ? WRAP_TTL : undefined)}
      hint={t.wrapAnswerHint}
    />
  );
}

interface PreviewProps {
  path: string;
  body(): JsonObject;
  open: readonly string[];
  wrapTtl: string | undefined;
}

/** Shows the shell command before anything is sent. */
function Preview({ path, body, open, wrapTtl }: PreviewProps) {
  try {
    return <ShellLines all={[{ method: "POST", path, body: body(), open, ...(wrapTtl && { wrapTtl }) }]} />;
  } catch {
    // For example incomplete JSON.
    return null;
  }
}
