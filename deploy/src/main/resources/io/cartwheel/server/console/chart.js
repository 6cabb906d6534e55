// A live line chart of the cluster's traffic.

import { h, patch } from "./dom.js";
import { timeOfDay } from "./format.js";
import { colour } from "./theme.js";
import uPlot from "./uplot.js";
import { card, muted } from "./widgets.js";

/** @import {Sample} from "./api.js" */
/** @typedef {{label: string, tone: string, value: (sample: Sample) => number | null}} Series */
/** @typedef {{format: (value: number) => string, logarithmic?: boolean}} Scale */

const HEIGHT = 190;
const MIN_SPAN_SECONDS = 60;

/** Samples that are further apart are not joined: nobody watched in between. */
const GAP_MILLIS = 10_000;

/**
 * @param {Sample[]} samples
 * @param {Series[]} series
 * @returns {uPlot.AlignedData}
 */
function columnsOf(samples, series) {
  const points = samples.flatMap((sample, index) => {
    const afterGap = sample.timeMillis - (samples[index - 1] ?? sample).timeMillis > GAP_MILLIS;
    const point = { seconds: sample.timeMillis / 1000, sample };
    return afterGap ? [{ seconds: point.seconds - 1, sample: null }, point] : [point];
  });
  return [
    points.map((point) => point.seconds),
    ...series.map(({ value }) => points.map(({ sample }) => sample && value(sample))),
  ];
}

/** @type {(first: number, last: number) => uPlot.Range.MinMax} */
const timeSpan = (first, last) => [Math.min(first, last - MIN_SPAN_SECONDS), last];

/** @type {(least: number, most: number) => number[]} */
const powersOfTen = (least, most) =>
  Array.from({ length: Math.round(Math.log10(most / least)) + 1 }, (_, power) => least * 10 ** power);

/**
 * The samples that no line reaches, because both neighbours are missing.
 * @type {(plot: uPlot, column: number) => number[]}
 */
function isolatedPoints(plot, column) {
  const exists = Array.from(plot.data[column] ?? [], (value) => typeof value === "number");
  return exists.flatMap((is, index) => (is && !exists[index - 1] && !exists[index + 1] ? [index] : []));
}

/** @type {(series: Series[], scale: Scale) => Omit<uPlot.Options, "width" | "height">} */
function options(series, { format, logarithmic }) {
  /** @type {uPlot.Scale} */
  const y = logarithmic
    ? {
        distr: 3,
        range: (_, least, most) => [
          10 ** Math.floor(Math.log10(least || 100)),
          10 ** Math.ceil(Math.log10(1.1 * (most || 1000))),
        ],
      }
    : { range: (_, _least, most) => [0, Math.max(1, most * 1.15)] };
  /** @type {uPlot.Axis} */
  const axis = { stroke: () => colour("--muted"), font: "11px Inter, system-ui, sans-serif", ticks: { show: false } };
  return {
    legend: { show: false },
    padding: [8, 8, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, sync: { key: "traffic" } },
    scales: {
      x: { range: (_, first, last) => timeSpan(first ?? Date.now() / 1000, last ?? Date.now() / 1000) },
      y,
    },
    axes: [
      { ...axis, size: 28, space: 90, grid: { show: false }, values: (_, at) => at.map((s) => timeOfDay(s * 1000)) },
      {
        ...axis,
        size: 56,
        space: 36,
        grid: { stroke: () => colour("--line"), width: 1 },
        values: (_, at) => at.map(format),
        ...(logarithmic && { splits: (_, _axis, least, most) => powersOfTen(least, most), filter: (_, at) => at }),
      },
    ],
    series: [
      {},
      ...series.map(({ tone }) => ({
        stroke: () => colour(`--${tone}`),
        ...(series.length === 1 && { fill: () => colour(`--${tone}`, 0.12) }),
        width: 2,
        points: { show: false, size: 4, filter: isolatedPoints, fill: () => colour(`--${tone}`) },
      })),
    ],
  };
}

/**
 * A card whose legend shows the latest values, or those under the pointer.
 * @param {string} title
 * @param {Series[]} series
 * @param {Scale} scale
 */
export function chart(title, series, scale) {
  const legend = h("div", { class: "legend" });
  const canvas = h("div", { class: "chart", role: "img", "aria-label": `Chart: ${title}` });

  /** @param {uPlot} plot */
  const showLegend = (plot) => {
    const index = plot.cursor.idx ?? plot.data[0].length - 1;
    patch(
      legend,
      series.map(({ label, tone }, column) => {
        const value = plot.data[column + 1]?.[index];
        const text = typeof value === "number" ? scale.format(value) : "–";
        return h("span", {}, h("span", { class: `dot ${tone}` }), muted(label), h("strong", {}, text));
      }),
    );
  };

  const hooks = { setCursor: [showLegend], setData: [showLegend] };
  const plot = new uPlot(
    { ...options(series, scale), width: 300, height: HEIGHT, hooks },
    columnsOf([], series),
    canvas,
  );
  const resizes = new ResizeObserver(() => plot.setSize({ width: canvas.clientWidth, height: HEIGHT }));
  const redraw = () => plot.redraw(false);
  resizes.observe(canvas);
  addEventListener("themechange", redraw);
  return {
    element: card(title, legend, canvas),
    /** @param {Sample[]} samples */
    show: (samples) => plot.setData(columnsOf(samples, series)),
    dispose() {
      removeEventListener("themechange", redraw);
      resizes.disconnect();
      plot.destroy();
    },
  };
}
