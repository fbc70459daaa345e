// TOTP codes, and the QR code of a new key.
import { useEffect, useRef, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import { numberOf, textOf } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { ShownOnceSecret } from "../../parts/one-time-secret.tsx";
import { Panel } from "../../parts/panel.tsx";
import { useAction, useResult } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import type { PartProps } from "./part-props.ts";

interface Code {
  readonly text: string;
  /** By `performance.now()`. */
  readonly endsAtMs: number;
}

async function codeOf(path: string): Promise<Code> {
  const { data } = await send({ method: "GET", path });
  const leftMs = (numberOf(data.expire_time) - numberOf(data.generated)) * 1000;
  return { text: textOf(data.code), endsAtMs: performance.now() + Math.max(1000, leftMs) };
}

/** After the first code the following ones are shown automatically. */
export function OneTimeCode({ mount, name }: PartProps) {
  const [code, setCode] = useResult<Code>();
  const [left, setLeft] = useState(0);
  const { error, run } = useAction();
  const show = (): Promise<void> => run(async () => setCode(await codeOf(`${mount}code/${name}`)));
  useEffect(() => {
    if (!code) return undefined;
    const tick = (): void => {
      const seconds = Math.ceil((code.endsAtMs - performance.now()) / 1000);
      setLeft(Math.max(0, seconds));
      if (seconds > 0) return;
      clearInterval(clock);
      void show();
    };
    const clock = setInterval(tick, 500);
    tick();
    return () => clearInterval(clock);
  }, [code]);
  return (
    <Panel title={t.code}>
      {code ? (
        <div class="row">
          <output class="one-time-code">{code.text}</output>
          <CopyButton text={code.text} label={t.code} isSecret />
          <span class="muted">{fill(t.secondsLeft, { count: left })}</span>
        </div>
      ) : (
        <div class="row">
          <Button class="primary" text={t.showCode} onClick={show} />
        </div>
      )}
      <Failure error={error} />
    </Panel>
  );
}

/** Draws the QR code as SVG, since the Content-Security-Policy forbids generated images. */
export function QrCode({ response }: { response: ApiResponse }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [barcode, url] = [textOf(response.data.barcode), textOf(response.data.url)];
  useEffect(() => {
    if (barcode !== "") void draw(barcode, canvas.current);
  }, [barcode]);
  if (url === "") return <Notice kind="good">{t.isDone}</Notice>;
  return (
    <div class="form">
      <Notice kind="plain">{t.qrHint}</Notice>
      {barcode !== "" && <canvas ref={canvas} class="qr" role="img" aria-label={t.qrCode} />}
      <ShownOnceSecret name={t.qrUrl} value={url} file="authenticator.txt" />
    </div>
  );
}

async function draw(base64: string, canvas: HTMLCanvasElement | null): Promise<void> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  const picture = await createImageBitmap(new Blob([bytes], { type: "image/png" }));
  if (!canvas) return;
  canvas.width = picture.width;
  canvas.height = picture.height;
  canvas.getContext("2d")?.drawImage(picture, 0, 0);
  picture.close();
}
