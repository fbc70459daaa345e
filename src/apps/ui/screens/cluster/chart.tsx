// Line charts of the nodes' metrics over the last minutes, with one line per node. The pointer or the arrow
// keys select a time, whose values are shown as text.
import type { TargetedKeyboardEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type UPlot from "uplot";
import { useIsDark } from "../../state/theme.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { clockText, numberText, t } from "../../texts/texts.ts";
import type { History, Pace } from "./figures.ts";

interface ChartProps {
  title: string;
  names: readonly string[];
  /** Seconds since 1970. */
  times: readonly number[];
  lines: readonly (readonly (number | undefined)[])[];
  format(value: number): string;
}

/** Built from the package of this name (scripts/build/build-ui.ts). */
const CHARTS = "/ui/uplot.js";
const HEIGHT = 190;
/** Distances between the grid lines, with at most one decimal place. */
const STEPS = [0.1, 1, 10, 100, 1000, 10_000, 100_000].flatMap((ten) => [ten, 2 * ten, 5 * ten]);
const COLOURS = ["--series-0", "--series-1", "--series-2", "--series-3", "--series-4"];

function Chart({ title, names, times, lines, format }: ChartProps) {
  const { place, chosen, choose } = usePlot({ title, names, times, lines, format });
  const at = chosen === undefined ? times.length - 1 : Math.min(chosen, times.length - 1);
  const textAt = (line: number): string => {
    const value = lines[line]?.[at];
    return value === undefined ? "–" : format(value);
  };
  const time = clockText(times[at] ?? 0);
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLDivElement>): void => {
    const steps: Record<string, number | undefined> = {
      ArrowLeft: at - 1,
      ArrowRight: at + 1,
      Home: 0,
      End: times.length - 1,
    };
    if (!(event.key in steps) && event.key !== "Escape") return;
    event.preventDefault();
    const next = steps[event.key];
    choose(next === undefined ? undefined : Math.max(0, Math.min(times.length - 1, next)));
  };
  return (
    <figure class="panel chart">
      <figcaption>{title}</figcaption>
      <div
        ref={place}
        role="slider"
        tabIndex={0}
        aria-label={title}
        aria-valuemin={0}
        aria-valuemax={times.length - 1}
        aria-valuenow={at}
        aria-valuetext={`${time}: ${names.map((name, line) => `${name} ${textAt(line)}`).join(", ")}`}
        onKeyDown={onKeyDown}
        onBlur={() => choose(undefined)}
      />
      <ul class="latest">
        <li>{chosen === undefined ? t.now : time}</li>
        {names.map((name, line) => (
          <li key={name}>
            <span class={`mark mark-${line % COLOURS.length}`} />
            {name}: <strong>{textAt(line)}</strong>
          </li>
        ))}
      </ul>
    </figure>
  );
}

/** The chart, and the selected time; `undefined` selects the latest one. */
function usePlot({ names, times, lines, format }: ChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot | undefined>(undefined);
  const [chosen, setChosen] = useState<number | undefined>(undefined);
  const isByKey = useRef(false);
  const isDark = useIsDark();
  // If the chart library fails to load, the values are still shown as text.
  const Plot = useLoaded(() => import(CHARTS) as Promise<{ default: typeof UPlot }>, []).value?.default;
  useEffect(() => {
    const { current } = place;
    if (!current || !Plot) return undefined;
    const made = new Plot(
      optionsOf(current, { names, format, chosen: (at) => isByKey.current || setChosen(at) }),
      [[], ...names.map(() => [])],
      current,
    );
    plot.current = made;
    const resized = new ResizeObserver(() => made.setSize({ width: current.clientWidth, height: HEIGHT }));
    resized.observe(current);
    return () => {
      resized.disconnect();
      made.destroy();
    };
  }, [names.join(" "), isDark, Plot]);
  useEffect(() => {
    plot.current?.setData([[...times], ...lines.map((line) => line.map((value) => value ?? null))]);
  }, [times, names.join(" "), isDark, Plot]);
  const choose = (at: number | undefined): void => {
    const { current } = plot;
    const time = at === undefined ? undefined : times[at];
    const left = time === undefined || !current ? -10 : current.valToPos(time, "x");
    isByKey.current = true;
    current?.setCursor({ left, top: left < 0 ? -10 : 0 });
    isByKey.current = false;
    setChosen(at);
  };
  return { place, chosen, choose };
}

interface Drawing extends Pick<ChartProps, "names" | "format"> {
  /** Selects the time under the pointer. */
  chosen(at: number | undefined): void;
}

function optionsOf(within: HTMLElement, { names, format, chosen }: Drawing): UPlot.Options {
  const colour = (name: string): string => resolvedColour(within, name);
  const { fontFamily } = getComputedStyle(within);
  const axis = {
    stroke: colour("--muted"),
    font: `12px ${fontFamily}`,
    grid: { stroke: colour("--line"), width: 1 },
    ticks: { show: false },
  };
  return {
    width: within.clientWidth,
    height: HEIGHT,
    // Half of the last label is outside the canvas.
    padding: [null, 30, null, null],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [({ cursor }) => chosen(cursor.idx ?? undefined)] },
    series: [
      {},
      ...names.map((name, at) => ({
        label: name,
        width: 2,
        stroke: colour(COLOURS[at % COLOURS.length] ?? ""),
        points: { size: 5 },
      })),
    ],
    axes: [
      { ...axis, size: 30, space: 80, values: (_, times) => times.map(clockText) },
      { ...axis, size: 64, incrs: STEPS, values: (_, values) => values.map(format) },
    ],
    scales: { y: { range: (_, __, top) => [0, Math.max(1, top * 1.1)] } },
  };
}

/** A canvas cannot use CSS variables, so colors are read from the computed style. */
function resolvedColour(within: HTMLElement, name: string): string {
  const probe = document.createElement("span");
  probe.style.color = `var(${name})`;
  within.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

interface ChartsProps {
  history: History;
}

export function Charts({ history: { times, nodes: figures, isRejected } }: ChartsProps) {
  const reached = [...figures].filter(([, { paces }]) => paces.some((pace) => pace !== undefined));
  // The charts reserve their space immediately and have lines after the second reading.
  if (reached.length === 0 && (isRejected || times.length > 2)) return null;
  const named = reached.map(([name, { paces }]) => ({ name, paces }));
  named.sort((a, b) => a.name.localeCompare(b.name));
  const linesOf = (value: (pace: Pace) => number | undefined) =>
    named.map(({ paces }) => paces.map((pace) => pace && value(pace)));
  const shared = { names: named.map(({ name }) => name), times: named.length === 0 ? [] : times };
  return (
    <div class="columns">
      <Chart
        {...shared}
        title={t.requestsPerSecond}
        lines={linesOf(({ requestsPerSecond }) => requestsPerSecond)}
        format={numberText}
      />
      <Chart
        {...shared}
        title={t.latency}
        lines={linesOf(({ latencyMs }) => latencyMs)}
        format={(value) => `${numberText(value)} ms`}
      />
    </div>
  );
}
