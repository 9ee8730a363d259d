"use strict";
// The charts of a replay, beside those of charts.js.
(() => {
  const {options, line, dashed, unit, mark} = charts.parts;
  const fromZero = {range: (u, low, high) => [0, high * 1.1 || 1]};
  const steps = () => uPlot.paths.stepped({align: 1});

  // paint fills the height of the chart between pairs of times, each at least two pixels wide, and no place twice
  function paint(u, colour, spans) {
    const path = new Path2D();
    for (const [from, to] of spans) {
      const left = Math.max(u.valToPos(from, "x", true), u.bbox.left), right = Math.min(u.valToPos(to, "x", true), u.bbox.left + u.bbox.width);
      if (right >= left) path.rect(left, u.bbox.top, Math.max(right - left, 2 * devicePixelRatio), u.bbox.height);
    }
    u.ctx.save();
    u.ctx.fillStyle = colour;
    u.ctx.fill(path);
    u.ctx.restore();
  }

  function overTime(d, lines, c, series, columns, suffix) {
    const behind = (u) => {
      if (d.split) paint(u, c.shade, [[d.split, d.t.at(-1)]]);
      paint(u, c.bad + "55", d.t.map((t, i) => [t, d.t[i + 1] ?? t]).filter((span, i) => lines.over[i] > 0));
    };
    return {columns: [d.t, ...columns], options: options(c, {size: 46}, {size: 62, values: (u, all) => all.map((x) => x + suffix)}, [{label: "time"}, ...series], {
      tzDate: (seconds) => uPlot.tzDate(new Date(1000 * seconds), d.zone === "Local" ? undefined : d.zone),
      scales: {y: fromZero}, hooks: {drawClear: [behind]}})};
  }

  charts["replay-load"] = (d, key, c) => {
    const l = d.lines[key], value = unit("/s");
    return overTime(d, l, c, [line("capacity", c.amber, {value, width: 1.25}), line("load", c.blue, {value, width: 1.25})], [l.capacity, l.load], "/s");
  };

  charts["replay-replicas"] = (d, key, c) => {
    const l = d.lines[key], value = unit(""), series = [line("replayed", c.plum, {paths: steps(), value, width: 1.25})], columns = [l.replicas];
    if (l.real.some((n) => n != null)) {
      series.push(dashed("real", c.grey, {paths: steps(), value}));
      columns.push(l.real);
    }
    return overTime(d, l, c, series, columns, "");
  };

  // Each point has a row of its own, as uPlot wants one column of x for all series. The scale is logarithmic above a minute.
  charts["replay-cost"] = (d, key, c) => {
    const looks = {"reactive": [c.grey], "with a forecast": [c.blue], "present": [c.bad, "bad"], "proposed": [c.doubt, "doubt"], "suggested": [c.good, "good"]};
    const kinds = Object.keys(looks).filter((kind) => d.costs[kind]);
    const all = kinds.flatMap((kind) => d.costs[kind].map(([x, y]) => ({kind, x, y}))).sort((a, b) => a.x - b.x);
    const series = kinds.map((kind) => line(kind, looks[kind][0], {paths: () => null, value: (u, y) => y == null ? "" : y + " min",
      points: {show: true, size: 5, fill: looks[kind][0]}}));
    const draw = (u) => all.filter((p) => looks[p.kind][1]).forEach((p) =>
      mark(u.ctx, looks[p.kind][1], u.valToPos(p.x, "x", true), u.valToPos(p.y, "y", true), 7 * devicePixelRatio, c, true));
    const top = Math.max(d.bound, ...all.map((p) => p.y)) * 1.5 + 1, ticks = [0, 1, 10, 100, 1e3, 1e4, 1e5].filter((y) => y <= top);
    return {apart: true, columns: [all.map((p) => p.x), ...kinds.map((kind) => all.map((p) => p.kind === kind ? p.y : null)), all.map(() => d.bound)],
      options: options(c, {values: (u, xs) => xs.map((x) => x + " h")}, {size: 76, splits: () => ticks, filter: (u, ys) => ys, values: (u, ys) => ys.map((y) => y + " min")},
        [{label: "Pod-hours"}, ...series, dashed("allowed", c.amber, {value: unit(" min")})],
        {height: 340, scales: {x: {time: false, range: (u, low, high) => [low * 0.95, high * 1.02]}, y: {distr: 4, asinh: 1, range: () => [0, top]}}, hooks: {draw: [draw]}})};
  };
})();
