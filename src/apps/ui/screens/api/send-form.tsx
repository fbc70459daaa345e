// The form for an operation, filled with the stored values.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type ApiResponse, type Call, send } from "../../api/client.ts";
import { isObject, type JsonObject } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { addWarnings } from "../../api/warnings.ts";
import { type Change, Changes } from "../../parts/changes.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Check, Field, Form } from "../../parts/field.tsx";
import { Failure, messageOf, Notice } from "../../parts/notice.tsx";
import { confirmUnread, mayCreate, requireAbsent } from "../../parts/safe-write.ts";
import { usePlannedRequest } from "../../parts/shell.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import { useUnsaved } from "../../state/unsaved.ts";
import { announceChange, useAction } from "../../state/use-loaded.ts";
import { labelFor, labelOf } from "../../texts/api-name.tsx";
import { fill, t } from "../../texts/texts.ts";
import { fitsInPath } from "../identity/names.ts";
import { withApiSource } from "../mounts/broker-source.tsx";
import {
  disablesGroupSearch,
  isDestructive,
  isStored,
  lossOf,
  overwritesUnread,
  permanentChanges,
  questionFor,
  rotatedAccounts,
  runsOperation,
  WITH_ACCESS_KEYS,
} from "./destructive.ts";
import { firstConnection, following } from "./field-follow.ts";
import { firstOf, groupsOf } from "./field-groups.ts";
import { FieldGroups } from "./field-input.tsx";
import {
  bodyOf,
  changedFields,
  clearedFields,
  droppedSecrets,
  emptiedNumber,
  fieldNamedBy,
  type Sent as Input,
  InputError,
  omittedSecrets,
  readOf,
  rebased,
  secretsAtRisk,
  storedIn,
  type Typed,
  typedOf,
  unclearedFields,
} from "./field-values.ts";
import { filled, nameOf } from "./match.ts";
import { keepOneTimeSecrets } from "./one-time-secrets.ts";
import type { ApiField, ApiPath } from "./open-api.ts";
import { confirmRegistration, isPlugin } from "./plugin-versions.tsx";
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
  /** Creates a new object, so the request can be repeated. */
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
  const isSourceChanged = type === "broker" && typed.source !== before.source;
  return {
    input: { fields: path.fields, typed: isSourceChanged ? withApiSource(typed) : typed, before, stored },
    typed,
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
  const { input, typed, change, markSent } = useInput(props);
  const [response, setResponse] = useState<ApiResponse | undefined>(undefined);
  const [wrapTtl, setWrapTtl] = useState<string | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const form = useRef<HTMLElement>(null);
  const address = filled(path.template, names);
  const open = path.fields.filter(isOpen).map(({ name }) => name);
  const wrong = wrongField(error, path.fields);
  const request = () =>
    ({
      method: "POST",
      path: mount + (address ?? path.template),
      body: bodyOf(input),
      open,
      ...(wrapTtl && { wrapTtl }),
    }) as const;
  usePlannedRequest(request);
  useEffect(() => {
    if (wrong) form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  }, [error]);
  const submit = (): Promise<void> =>
    run(async () => {
      if (address === undefined) throw new Error(t.nameMissing);
      if (props.makesNew && !fitsInPath(address)) throw new Error(t.nameNotInPath);
      if (!(await mayWrite(props, input, address))) return;
      if (!(await confirmGroupSearch(mount, input)) || !(await confirmLoss(props, input, address))) return;
      if (createsAfterQuestion(props, input)) await requireAbsent(mount + address, address);
      // Writing settings is idempotent. Other actions may create something each time.
      const isRepeatable = wrapTtl === undefined && (stored !== undefined || props.makesNew === true);
      const given = await write(props, input, { ...request(), isRepeatable });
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
          before={input.before}
          wrong={wrong}
          onTyped={change}
        />
        {props.canWrap && <WrapChoice ttl={wrapTtl} onTtl={setWrapTtl} />}
        {stored && <Changes all={changesOf(type, input)} />}
        {!wrong && <Failure error={error} />}
        <SubmitRow submit={action} isBusy={isBusy} onCancel={onCancel} />
      </Form>
      {response &&
        error === undefined &&
        (props.show && !isObject(response.body.wrap_info) ? (
          props.show(response)
        ) : (
          <Sent response={response} areSecret={path.template === "wrapping/unwrap"} />
        ))}
    </section>
  );
}

/** Keeps a form from replacing an object that it does not show. */
async function mayWrite({ mount, path }: SendFormProps, input: Input, address: string): Promise<boolean> {
  if (isPlugin(mount, path)) return confirmRegistration(mount + address, input);
  return input.stored !== undefined || !isStored(path) || mayCreate(mount + address, address);
}

function createsAfterQuestion({ type, path }: SendFormProps, input: Input): boolean {
  if (input.stored || !isStored(path)) return false;
  return !!lossOf(type, path, input) || rotatedAccounts(type, path, input).length > 0;
}

async function write(props: SendFormProps, input: Input, call: Call): Promise<ApiResponse> {
  const { path, stored, show } = props;
  const response = await send({ ...call, body: bodyOf(await current(path, call.path, input)) });
  if (!show) keepOneTimeSecrets(call.path, response, isStored(path));
  if (stored && !runsOperation(path)) await warnOfUncleared(props, call.path, input);
  return response;
}

function wrongField(error: unknown, fields: readonly ApiField[]) {
  if (error === undefined) return undefined;
  if (error instanceof InputError)
    return { name: error.field, error: fill(t[error.reason], { name: error.subject, place: "" }) };
  const message = messageOf(error);
  const field = fieldNamedBy(message, fields);
  return field && { name: field.name, error: message.replace(NAMES_FIELD, "") };
}

function changesOf(type: string, input: Input): readonly Change[] {
  return changedFields(input).map((field) => {
    const label = labelOf({ name: field.name, type });
    const unset = field.type === "boolean" ? "false" : "";
    const from = input.before[field.name] || unset;
    const to = input.typed[field.name] || String(emptiedNumber(field) ?? unset);
    return isOpen(field) ? { label, from, to } : { label, to: to === "" ? t.removed : t.changed };
  });
}

/** Users who lose a group can gain access, since they also lose its deny rules. */
async function confirmGroupSearch(mount: string, input: Input): Promise<boolean> {
  return (
    !mount.startsWith("auth/") || !disablesGroupSearch(input) || confirmed(t.groupFilterQuestion, t.save)
  );
}

/** Asks before a write that deletes a stored secret, or an action that destroys something. */
async function confirmLoss(
  { mount, type, path }: SendFormProps,
  input: Input,
  address: string,
): Promise<boolean> {
  for (const [fields, question, action] of [
    [droppedSecrets(input), t.dropSecretQuestion, t.remove],
    [secretsAtRisk(input), t.movedSecretQuestion, t.save],
    [omittedSecrets(input), t.omittedSecretQuestion, t.save],
    [permanentChanges(input), t.permanentChangeQuestion, t.save],
  ] as const) {
    const names = fields.map(({ name }) => labelOf({ name, type })).join(", ");
    if (names !== "" && !(await confirmed(fill(question, { names }), action))) return false;
  }
  // A TOTP key cannot be edited: every write replaces its secret.
  if (type === "totp" && input.stored)
    return confirmed(fill(t.replaceAppQuestion, { name: mount + address }), t.replaceValue);
  if (overwritesUnread(path)) return confirmUnread(mount + address);
  const loss = lossOf(type, path, input);
  if (loss && !(await confirmed(fill(t[loss], { name: mount + address }), t.save))) return false;
  const name = rotatedAccounts(type, path, input).join(", ");
  const rotation = WITH_ACCESS_KEYS.includes(type) ? t.rotateAccessKeyQuestion : t.rotateQuestion;
  if (name !== "") return confirmed(fill(rotation, { name }), t.rotateNow);
  if (!isDestructive(path)) return true;
  const targets = changesOf(type, input).map(({ label, from, to }) =>
    from === undefined ? label : `${label}: ${to}`,
  );
  const target = mount + address + (targets.length > 0 ? ` (${targets.join("; ")})` : "");
  return confirmed(`${path.write} ${fill(t[questionFor(mount + address)], { path: target })}`, t.run);
}

/** Secrets can be nested in the response. */
const HOLDS_SECRETS =
  /^(batch_input|mfa_payload|credential_config|provider_config|env|args|dr_operation_token)$/;

function isOpen({ name, isSensitive }: ApiField): boolean {
  return !isSensitive && !HOLDS_SECRETS.test(name);
}

/** A key's `config` is read at the key. */
function readPathOf({ read }: ApiPath, written: string): string {
  return read === undefined ? written.replace(/\/config$/, "") : written;
}

/** A successful write does not prove that a secret or setting was removed. */
async function warnOfUncleared({ type, path }: SendFormProps, written: string, input: Input): Promise<void> {
  if (clearedFields(input).length === 0) return;
  const at = readPathOf(path, written);
  // The write succeeded, so a failed read must not be reported as a failed save.
  const found = await send({ ...readOf(at), isQuiet: true }).catch(() => undefined);
  const kept = found ? unclearedFields(input, storedIn(found, at)) : [];
  addWarnings(kept.map(({ name }) => fill(t.notCleared, { name: labelOf({ name, type }) })));
}

/** Reads the object again, since it may have changed while the form was open. */
async function current(described: ApiPath, written: string, input: Input): Promise<Input> {
  if (!input.stored) return input;
  const path = readPathOf(described, written);
  try {
    const found = await unless([404], send({ ...readOf(path), isQuiet: true }));
    if (!found) throw new Error(fill(t.changedMeanwhile, { name: path }));
    return rebased(input, storedIn(found, path));
  } catch (error) {
    // The next form starts with the current values.
    if (error instanceof InputError) announceChange();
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
          {...labelFor({ name, type })}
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

function Sent({ response, areSecret }: { response: ApiResponse; areSecret: boolean }) {
  if (response.status === 204) return <Notice kind="good">{t.isDone}</Notice>;
  return <ResponseView response={{ ...response, warnings: [] }} title={t.answer} areSecret={areSecret} />;
}

const WRAP_TTL = "30m";

function WrapChoice({ ttl, onTtl }: { ttl: string | undefined; onTtl(ttl: string | undefined): void }) {
  return (
    <>
      <Check
        label={t.wrapAnswer}
        isOn={ttl !== undefined}
        onChange={(isOn) => onTtl(isOn ? WRAP_TTL : undefined)}
        hint={t.wrapAnswerHint}
      />
      {ttl !== undefined && <Field label={t.wrapTtl} value={ttl} onValue={onTtl} required isCode />}
    </>
  );
}
