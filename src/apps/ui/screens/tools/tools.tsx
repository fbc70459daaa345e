// Tools that need no engine: wrapping, random bytes, hashes, and an API explorer.
import { useEffect, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { objectOf, textOf } from "../../api/json.ts";
import { toBase64 } from "../../parts/base64.ts";
import { Button } from "../../parts/button.tsx";
import { Card } from "../../parts/cards.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Choice, Field, Form, optionsOf } from "../../parts/field.tsx";
import { Masked } from "../../parts/masked.tsx";
import { Failure, Notice, Waiting } from "../../parts/notice.tsx";
import { Group, Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import type { Destination } from "../../state/destination.ts";
import { findMount } from "../../state/find-mount.ts";
import { loadMounts, mounts } from "../../state/mounts.ts";
import { useStore } from "../../state/store.ts";
import { useAction } from "../../state/use-loaded.ts";
import { agoText, fill, momentText, t } from "../../texts/texts.ts";
import { ApiScreen } from "../api/api-screen.tsx";
import { dataOf, type Entry, newEntry } from "../secrets/entries.ts";
import { Rows } from "../secrets/rows.tsx";
import { ValueList } from "../secrets/secret-values.tsx";
import { ShareForm } from "../share/one-time-link.tsx";

export function Tools({ segments }: { segments: readonly string[] }) {
  const all = useStore(mounts);
  useEffect(() => void loadMounts().catch(() => {}), []);
  const path = segments.slice(1).join("/");
  if (segments[0] === "api" && path !== "") {
    if (!all) return <Waiting />;
    const found = findMount(all, path.replace(/\/$/, ""))?.[0];
    const { path: mount, type } = found ?? { path: `${path.split("/")[0]}/`, type: "system" };
    return (
      <ApiScreen mount={mount} type={type} rest={path.slice(mount.length)} area={[t.tools, "tools/api/"]} />
    );
  }
  return (
    <>
      <Head title={t.tools} text={t.toolsHint} />
      <div class="columns">
        <ShareOnce />
        <Unwrap />
        <Random />
        <Hash />
      </div>
      <Group title={t.explorer} text={t.explorerHint}>
        <ul class="cards">
          {(all ?? []).map(({ path: mount, type }) => (
            <Card key={mount} to={`tools/api/${mount}`} icon="tools" title={mount} more={type} isCode />
          ))}
        </ul>
      </Group>
    </>
  );
}

export const OF_TOOLS: readonly Destination[] = [
  { text: "shareOnce", icon: "upload", to: "tools/" },
  { text: "unwrap", icon: "download", to: "tools/" },
  { text: "random", icon: "dice", to: "tools/" },
  { text: "hash", icon: "tools", to: "tools/" },
  { text: "explorer", icon: "tools", to: "tools/" },
];

function ShareOnce() {
  const [rows, setRows] = useState<readonly Entry[]>(() => [newEntry()]);
  const path = "sys/wrapping/wrap";
  return (
    <Panel title={t.shareOnce} text={t.shareOwnHint}>
      <ShareForm wrap={(wrapTtl) => send({ method: "POST", path, body: dataOf(rows), open: [], wrapTtl })}>
        <Rows rows={rows} onRows={setRows} />
      </ShareForm>
    </Panel>
  );
}

function Unwrap() {
  const [token, setToken] = useState("");
  const [opened, setOpened] = useState<ApiResponse | undefined>(undefined);
  const [known, setKnown] = useState<ApiResponse | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const look = (): Promise<void> =>
    run(async () => {
      const body = { token: token.trim() };
      setKnown(await send({ method: "POST", path: "sys/wrapping/lookup", body }));
    });
  const open = (): Promise<void> =>
    run(async () => {
      const body = { token: token.trim() };
      setOpened(await send({ method: "POST", path: "sys/wrapping/unwrap", body }));
      setToken("");
      setKnown(undefined);
    });
  const inside = objectOf(opened?.body.auth ?? opened?.data);
  return (
    <Panel title={t.unwrap} text={t.unwrapHint}>
      <Form onSubmit={open}>
        <Field
          label={t.wrappingToken}
          apiName="token"
          type="password"
          value={token}
          onValue={setToken}
          required
          isCode
        />
        <Failure error={error} />
        {known && (
          <Notice kind="plain">
            {fill(t.wrappedAt, {
              path: textOf(known.data.creation_path),
              time: momentText(textOf(known.data.creation_time)),
              ago: agoText(textOf(known.data.creation_time)),
            })}
          </Notice>
        )}
        <div class="row">
          <Button type="submit" class="primary" disabled={isBusy} text={t.unwrap} />
          <Button disabled={isBusy || token === ""} text={t.lookUpNow} onClick={look} />
        </div>
      </Form>
      {opened && <ValueList data={inside} isShown={false} />}
    </Panel>
  );
}

const FORMATS = [
  { value: "base64", text: "Base64" },
  { value: "hex", text: "Hex" },
] as const;

function Random() {
  const [bytes, setBytes] = useState("32");
  const [format, setFormat] = useState<"base64" | "hex">("base64");
  const [made, setMade] = useState<string | undefined>(undefined);
  const submit = async (): Promise<void> => {
    const body = { bytes: Number(bytes), format };
    const { data } = await send({ method: "POST", path: "sys/tools/random", body });
    setMade(textOf(data.random_bytes));
  };
  return (
    <Panel title={t.random}>
      <SubmitForm submit={t.make} onSubmit={submit}>
        <div class="pair">
          <Field
            label={t.bytes}
            apiName="bytes"
            type="number"
            min={1}
            value={bytes}
            onValue={setBytes}
            required
          />
          <Choice label={t.format} apiName="format" value={format} options={FORMATS} onValue={setFormat} />
        </div>
      </SubmitForm>
      {made && <Masked name={t.result} value={made} />}
    </Panel>
  );
}

const ALGORITHMS = ["sha2-256", "sha2-224", "sha2-384", "sha2-512", "sha3-256", "sha3-512"];

function Hash() {
  const [text, setText] = useState("");
  const [algorithm, setAlgorithm] = useState("sha2-256");
  const [sum, setSum] = useState<string | undefined>(undefined);
  const submit = async (): Promise<void> => {
    const body = { input: toBase64(text), algorithm, format: "hex" };
    const { data } = await send({ method: "POST", path: "sys/tools/hash", body });
    setSum(textOf(data.sum));
  };
  return (
    <Panel title={t.hash}>
      <SubmitForm submit={t.hash} onSubmit={submit}>
        <Field label={t.text} apiName="input" value={text} onValue={setText} rows={3} isCode />
        <Choice
          label={t.algorithm}
          apiName="algorithm"
          value={algorithm}
          options={optionsOf(ALGORITHMS)}
          onValue={setAlgorithm}
        />
      </SubmitForm>
      {sum && <Masked name={t.result} value={sum} isShown />}
    </Panel>
  );
}
