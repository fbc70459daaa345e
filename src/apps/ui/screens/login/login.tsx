// The login screen: the listed auth methods, a token, or any other method by path.
import { useEffect, useRef, useState } from "preact/hooks";
import { type JsonObject, textOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { logIn, session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { Check, Choice, Field, Form, Switch } from "../../parts/field.tsx";
import { NamespaceField } from "../../parts/namespace-choice.tsx";
import { Failure, Notice, Waiting } from "../../parts/notice.tsx";
import { chooseNamespace, namespace } from "../../state/namespace.ts";
import { useStore } from "../../state/store.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { type AtProvider, logInAtProvider } from "./at-provider.ts";
import {
  findLoginMounts,
  type LoginMount,
  logInAt,
  METHODS,
  type Method,
  tokenLogin,
  tokenOf,
} from "./methods.ts";

const OTHER = "\0other";
/** Local storage key of the last auth method. */
const STORAGE_KEY = "coffer-login";
/** Set if the last login was to survive a reload. */
const KEEPS = "coffer-keeps";

export function Login() {
  const current = useStore(namespace);
  const person = session.value;
  /** After a session expires, the screen keeps its namespace, but the user may belong to a parent. */
  const [at, setAt] = useState(person?.isOver ? person.home : current);
  const loginMounts = useLoaded((signal) => findLoginMounts(at, signal), [at]);
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const known = loginMounts.value ?? [tokenLogin(at)];
  // The list is retried until a node responds; the form keeps its input meanwhile.
  if (!loginMounts.value && loginMounts.error === undefined) return <Waiting />;
  const tabs = [
    ...known.map(({ mount, name }) => ({ value: mount, text: name })),
    { value: OTHER, text: t.otherMethod },
  ];
  // Preselects the last auth method.
  const { createdAt = "", username = "" } = session.value ?? {};
  const last = window.localStorage.getItem(STORAGE_KEY);
  const usual =
    known.find(({ mount }) => createdAt.startsWith(`auth/${mount}/`)) ??
    known.find(({ mount }) => mount === last) ??
    known[0];
  const value = chosen ?? usual?.mount ?? OTHER;
  const loginMount = known.find(({ mount }) => mount === value);
  return (
    <>
      <Switch label={t.method} value={value} options={tabs} onValue={setChosen} />
      {loginMount ? (
        <LoginForm key={loginMount.mount} loginMount={loginMount} username={username} />
      ) : (
        <OtherLogin at={at} />
      )}
      <NamespaceField
        value={at}
        onValue={(path) => {
          setAt(path);
          if (!person?.isOver) chooseNamespace(path);
        }}
      />
    </>
  );
}

function OtherLogin({ at }: Pick<LoginMount, "at">) {
  const [type, setType] = useState("userpass");
  const [mount, setMount] = useState("");
  const method = METHODS.find((one) => one.type === type) as Method;
  return (
    <>
      <Choice
        label={t.method}
        value={type}
        options={METHODS.map((one) => ({ value: one.type, text: one.name }))}
        onValue={setType}
      />
      <Field label={t.mountPath} value={mount} onValue={setMount} placeholder={type} isCode />
      <LoginForm key={type} loginMount={{ at, method, mount: mountOf(mount) || type, name: method.name }} />
    </>
  );
}

/** Accepts the path as in commands, such as auth/staff/ */
function mountOf(typed: string): string {
  return typed.trim().replace(/^\/?(auth\/)?|\/+$/g, "");
}

function LoginForm({ loginMount, username = "" }: { loginMount: LoginMount; username?: string }) {
  const isNamed = username !== "" && loginMount.method.fields.some(({ name }) => name === "username");
  const [values, setValues] = useState<Readonly<Record<string, string>>>(isNamed ? { username } : {});
  const [keeps, setKeeps] = useState(() => window.localStorage.getItem(KEEPS) !== null);
  const [waiting, setWaiting] = useState<AtProvider | undefined>(undefined);
  const [question, setQuestion] = useState<CodeQuestion | undefined>(undefined);
  /** What to do on the phone while the login waits. */
  const [onPhone, setOnPhone] = useState("");
  const { isBusy, error, run } = useAction();
  const leaving = useRef(new AbortController());
  useEffect(() => () => leaving.current.abort(), []);
  const { at, method, mount } = loginMount;
  const submit = (): Promise<void> =>
    run(async () => {
      const isAtProvider = method.isAtProvider && !values.jwt;
      const { signal } = leaving.current;
      const there = { at, mount, role: values.role ?? "", show: setWaiting, signal };
      const auth = await (isAtProvider
        ? logInAtProvider(there)
        : logInAt(loginMount, values, (number) => setOnPhone(fill(t.tapNumber, { number }))));
      setWaiting(undefined);
      const askCode = (methods: readonly JsonObject[]) =>
        new Promise<[JsonObject, string]>((respond) => setQuestion({ methods, respond }));
      const onPhone = (): void => {
        setQuestion(undefined);
        setOnPhone(t.confirmOnPhone);
      };
      const token = await tokenOf(auth, { at, askCode, onPhone });
      // The user has left the form, and may have logged in elsewhere.
      signal.throwIfAborted();
      await logIn(token, keeps, at).catch((failure: unknown) => {
        // There is no token yet.
        const isRejected = hasStatus(failure, 403);
        throw isRejected ? new Error(t.unknownToken) : failure;
      });
      window.localStorage.setItem(STORAGE_KEY, mount);
    }).finally(() => {
      setWaiting(undefined);
      setQuestion(undefined);
      setOnPhone("");
    });
  if (question) return <CodeForm key={textOf(question.methods)} question={question} />;
  return (
    <Form onSubmit={submit}>
      {method.fields.map(({ name, label, isSecret = false, isOptional = false }, at) => (
        <Field
          key={name}
          name={name}
          label={isOptional ? `${label} (${t.optional})` : label}
          type={isSecret ? "password" : "text"}
          value={values[name] ?? ""}
          onValue={(value) => setValues((before) => ({ ...before, [name]: value }))}
          required={!isOptional}
          autoFocus={at === (isNamed ? 1 : 0)}
          autoComplete={autoComplete(name)}
        />
      ))}
      <Check label={t.keepSession} isOn={keeps} onChange={(isOn) => setKeeps(rememberKeeping(isOn))} />
      {waiting && <ProviderNotice waiting={waiting} />}
      {onPhone !== "" && <Notice kind="plain">{onPhone}</Notice>}
      <Failure error={error} />
      <Button type="submit" class="primary" disabled={isBusy} text={t.logIn} />
    </Form>
  );
}

/** Stored immediately, so that the forms of other methods see it. */
function rememberKeeping(isOn: boolean): boolean {
  if (isOn) window.localStorage.setItem(KEEPS, "");
  else window.localStorage.removeItem(KEEPS);
  return isOn;
}

interface CodeQuestion {
  readonly methods: readonly JsonObject[];
  respond(response: [method: JsonObject, code: string]): void;
}

function CodeForm({ question: { methods, respond } }: { question: CodeQuestion }) {
  const [code, setCode] = useState("");
  const [chosen, setChosen] = useState("0");
  const method = methods[Number(chosen)] ?? {};
  const name = textOf(method.name);
  const options = methods.map((one, at) => ({
    value: String(at),
    text: `${one.type}: ${one.name || one.id}`,
  }));
  const label = name === "" ? t.authenticatorCode : `${t.authenticatorCode} (${name})`;
  return (
    <Form onSubmit={async () => respond([method, code.trim()])}>
      {methods.length > 1 && (
        <Choice label={t.mfaMethod} value={chosen} options={options} onValue={setChosen} />
      )}
      {method.uses_passcode !== false && (
        <Field
          label={label}
          name="code"
          value={code}
          onValue={setCode}
          required
          autoFocus
          autoComplete="one-time-code"
          isCode
        />
      )}
      <Button type="submit" class="primary" text={t.logIn} />
    </Form>
  );
}

export function ProviderNotice({ waiting }: { waiting: AtProvider }) {
  return (
    <Notice kind="plain">
      {t.atProvider}{" "}
      <a href={waiting.address} target="_blank" rel="noopener noreferrer">
        {t.openProvider}
      </a>
      {waiting.code !== "" && <p class="code">{waiting.code}</p>}
    </Notice>
  );
}

function autoComplete(name: string): string {
  if (name === "password") return "current-password";
  return name === "username" ? "username" : "off";
}
