// A console for `vault` commands, available on every screen.
import type { TargetedKeyboardEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { isObject, type JsonObject, textOf, textsOf } from "../../api/json.ts";
import type { RepeatableRequest } from "../../api/repeatable-request.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Failure } from "../../parts/notice.tsx";
import { findMount } from "../../state/find-mount.ts";
import { knownMounts, type Mount } from "../../state/mounts.ts";
import { Store, useStore } from "../../state/store.ts";
import { refreshScreen, useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { questionFor } from "../api/destructive.ts";
import { namesDestruction } from "../api/guessed-forms.ts";
import { keepOneTimeSecrets } from "../api/one-time-secrets.ts";
import { ValuesView } from "../api/values-view.tsx";
import { isKv } from "../secrets/kv.ts";
import { ValueList } from "../secrets/secret-values.tsx";
import type { TypedCommand } from "./typed-command.ts";

/** Built from typed-command.ts (scripts/build/build-ui.ts), and loaded after login. */
const PARSER = "/ui/typed-command.js";

async function parse(line: string, mounts: readonly Mount[]): Promise<TypedCommand> {
  const { CommandError, commandOf } = (await import(PARSER)) as typeof import("./typed-command.ts");
  try {
    return commandOf(line, mounts);
  } catch (error) {
    throw error instanceof CommandError ? new Error(fill(t[error.reason], error.values)) : error;
  }
}

interface Done {
  /** The same line can occur twice. */
  readonly number: number;
  readonly command: TypedCommand;
  readonly response: ApiResponse | undefined;
  /** Whether all values of the response are masked, whatever their names. */
  readonly isSecret: boolean;
}

const MAX_LINES = 20;
/** Kept in memory while other screens are open. */
const done = new Store<readonly Done[]>([]);
const typedBefore: string[] = [];

function isSecret(mounts: readonly Mount[], path: string): boolean {
  const [mount, rest = ""] = findMount(mounts, path) ?? [];
  return mount !== undefined && isKv(mount) && (mount.version === 1 || rest.startsWith("data/"));
}

/** The names of stored or wrapped values are user-defined, so they do not show which are secret. */
function returnsSecrets(mounts: readonly Mount[], { method, path }: RepeatableRequest): boolean {
  if (path.endsWith("sys/wrapping/unwrap")) return true;
  if (method !== "GET" || /^(sys|auth|identity)\//.test(path)) return false;
  const [mount, rest = ""] = findMount(mounts, path) ?? [];
  // An unknown mount may be a KV mount in a child namespace. The config engine resolves secret references.
  return !mount || isSecret(mounts, path) || (mount.type === "config" && /^(data|apollo)\//.test(rest));
}

async function confirmLoss({ request, shown }: TypedCommand, mounts: readonly Mount[]): Promise<boolean> {
  const isWrite = request?.method === "POST" && !isSecret(mounts, request.path);
  if (request?.method !== "DELETE" && !(isWrite && namesDestruction(request.path))) return true;
  return await confirmed(fill(t[questionFor(request?.path ?? "")], { path: shown }), t.run);
}

export function CommandLine() {
  // This node may have failed by the time of the first command.
  useEffect(() => void import(PARSER).catch(() => {}), []);
  return (
    <details class="shell">
      <summary>{t.commandLine}</summary>
      <Lines />
    </details>
  );
}

function Lines() {
  const all = useStore(done);
  const [typed, setTyped] = useState("");
  /** Position in the history, counted from the latest line; 0 is the current input. */
  const back = useRef(0);
  const { isBusy, error, run } = useAction();
  const submit = (): Promise<void> =>
    run(async () => {
      const mounts = await knownMounts();
      const command = await parse(typed, mounts);
      typedBefore.unshift(typed);
      back.current = 0;
      const { request } = command;
      if (request && !(await confirmLoss(command, mounts))) return;
      // Any typed value may be secret, whatever its name.
      const open = request?.method === "GET" ? ["version", "help"] : [];
      const response = request && (await send({ ...request, open }));
      if (response && request?.method === "POST") keepOneTimeSecrets(request.path, response);
      if (request && request.method !== "GET" && request.method !== "LIST") refreshScreen();
      const number = (done.value.at(-1)?.number ?? 0) + 1;
      const one = { number, command, response, isSecret: !!request && returnsSecrets(mounts, request) };
      done.set([...done.value, one].slice(-MAX_LINES));
      // The user may already be typing the next command.
      setTyped((current) => (current === typed ? "" : current));
    });
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    const step = { ArrowUp: 1, ArrowDown: -1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    back.current = Math.max(0, Math.min(typedBefore.length, back.current + step));
    setTyped(typedBefore[back.current - 1] ?? "");
  };
  return (
    <div class="form command-line">
      <p class="hint">{t.commandLineHint}</p>
      <div role="log" class="form">
        {all.map((one) => (
          <Output key={one.number} done={one} />
        ))}
      </div>
      <Failure error={error} />
      <form
        class="row"
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        <input
          class="code grow"
          aria-label={t.command}
          placeholder="read secret/data/app/db"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
        <Button type="submit" disabled={isBusy} text={t.run} />
      </form>
    </div>
  );
}

function Output({ done: { command, response, isSecret } }: { done: Done }) {
  return (
    <div>
      <p class="code muted">$ {command.shown}</p>
      {response ? <ResponseText command={command} response={response} isSecret={isSecret} /> : <Help />}
    </div>
  );
}

interface ResponseTextProps extends Pick<Done, "command" | "isSecret"> {
  response: ApiResponse;
}

function ResponseText({ command: { request, field }, response, isSecret }: ResponseTextProps) {
  const { body, data } = response;
  if (request?.query?.help !== undefined) return <pre class="value">{textOf(body.help).trim()}</pre>;
  if (isObject(body.wrap_info)) return <ValuesView data={body.wrap_info} isPlain />;
  if (request?.method === "LIST") return <pre class="value">{textsOf(data.keys).join("\n")}</pre>;
  if (Object.keys(body).length === 0) return <p>{t.isDone}</p>;
  const shown = chosen(isObject(body.auth) ? body.auth : data, field);
  // A single field was requested by name.
  if (isSecret) return <ValueList data={shown} isShown={field !== ""} />;
  return <ValuesView data={shown} isPlain />;
}

/** Also finds fields of kv version 2, which are nested in `data`. */
function chosen(data: JsonObject, field: string): JsonObject {
  const inner = isObject(data.data) && isObject(data.metadata) ? data.data : data;
  return field === "" ? inner : { [field]: inner[field] ?? data[field] };
}

function Help() {
  const lines = [
    ["read", t.commandRead],
    ["write", t.commandWrite],
    ["list", t.commandList],
    ["delete", t.commandDelete],
    ["kv", t.commandKv],
    ["help", t.commandHelp],
  ] as const;
  return (
    <dl class="values">
      {lines.map(([word, text]) => (
        <div key={word}>
          <dt class="code">{word}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}
