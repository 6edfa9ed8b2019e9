// What stands beside the run: a node as it is at a step, or a message with its fields.
/* global html, frameOf */
/* exported nodePanel, messagePanel */
"use strict";

// Cut at each separator that is not within brackets or quotes.
function partsOf(text, separator) {
  const parts = [""];
  let depth = 0;
  for (const piece of text.match(/"(?:[^"\\]|\\.)*"|[^]/g) ?? []) {
    if ("([".includes(piece)) depth += 1;
    if (")]".includes(piece)) depth -= 1;
    if (piece === separator && depth === 0) parts.push("");
    else parts[parts.length - 1] += piece;
  }
  return parts.map((part) => part.trim()).filter((part) => part !== "");
}

// "term=1 entries=[(a=1 b=2)]" as names and values.
function fieldsIn(text) {
  return partsOf(text, " ").map((word) => word.match(/^([^=]*)=?([^]*)$/).slice(1));
}

// A long list has a line for each element, so that only those are marked that came or went.
function linesOf(text, before) {
  const elements = (list) => (/^\[[^]*\]$/.test(list) ? partsOf(list.slice(1, -1), ",") : [list]);
  const [now, then] = [elements(text), elements(before)];
  const gone = then.filter((one) => !now.includes(one)).map((one) => html("del", {}, one));
  return [...gone, ...(text === "[]" ? [text] : now).map((one) => html(then.includes(one) ? "div" : "ins", {}, one))];
}

function tableOf(rows) {
  const row = ([name, text, before = text]) => {
    const isSame = before === text;
    const isLong = Math.max(text.length, before.length) > 22;
    const value = isLong ? linesOf(text, before) : isSame ? [text] : [html("del", {}, before), " ", html("ins", {}, text)];
    const looks = `field ${isSame ? "" : "changed"} ${isLong ? "long" : ""}`;
    return html("div", { class: looks }, html("dt", {}, name), html("dd", {}, ...value));
  };
  return html("dl", {}, ...rows.map(row));
}

// What anybody can see of a node, whatever program it is.
function outsideOf(film, node, last) {
  const seen = { isUp: true, disk: [], synced: 0, timers: new Set(), words: [] };
  const own = film.texts.indexOf(node);
  const skipped = new Set(["send", "deliver", "emit"].map((kind) => film.texts.indexOf(kind)));
  for (let place = 0; place <= last; place += 1) {
    if (film.frames[place][2] !== own || skipped.has(film.frames[place][0])) continue;
    const { kind, type, fields, sentence } = frameOf(film, place);
    if (kind === "write") seen.disk.push([type, fields]);
    if (kind === "sync") seen.synced = seen.disk.length;
    if (kind === "set-timer") seen.timers.add(`${type} ${fields}`.trim());
    if (kind === "timer" || kind === "cancel") seen.timers.delete(`${type} ${fields}`.trim());
    if (kind === "note") seen.words = [...seen.words.slice(-2), sentence];
    if (kind === "restart") seen.isUp = true;
    if (kind === "power-loss") seen.disk.length = seen.synced;
    if (kind === "crash" || kind === "power-loss") Object.assign(seen, { isUp: false, timers: new Set() });
  }
  return seen;
}

// Name, text, and the text before `since`; what has changed comes first.
function fieldsOf(film, node, since, last) {
  const [now, before] = [new Map(), new Map()];
  const own = film.texts.indexOf(node);
  for (const [place, name, text] of film.changes) {
    if (place > last || film.frames[place][2] !== own) continue;
    now.set(name, text);
    if (place < since) before.set(name, text);
  }
  const rows = [...now].map(([name, text]) => [name, text, before.get(name) ?? text]);
  rows.sort((one, other) => Number(one[1] === one[2]) - Number(other[1] === other[2]));
  return rows.map((row) => row.map((text) => film.texts[text]));
}

// A handler is shown as a whole: the step ends with its last effect. A crash goes with its sentence.
function endOfStep(film, place) {
  const { turn, kind } = frameOf(film, place);
  let last = place;
  while (film.frames[last + 1]?.[7] === turn) last += 1;
  const next = film.texts[film.frames[last + 1]?.[0]];
  return kind === "fault" && ["crash", "power-loss", "restart"].includes(next) ? endOfStep(film, last + 1) : last;
}

function diskPart({ disk, synced }) {
  const shown = 8;
  const unsynced = disk.length > synced ? `, ${disk.length - synced} not synced` : "";
  const cut = disk.length > shown ? `; the last ${shown}` : "";
  return [
    html("h3", {}, `Disk: ${disk.length} ${disk.length === 1 ? "record" : "records"}${unsynced}${cut}`),
    tableOf(disk.slice(-shown)),
  ];
}

// `rows` are the frames that are steps; what changed is counted from the step before.
function nodePanel(film, node, rows, row, isExact) {
  const place = rows[row];
  const last = isExact ? place : endOfStep(film, place);
  const outside = outsideOf(film, node, last);
  const since = Math.min(frameOf(film, place).turn, row === 0 ? place : rows[row - 1] + 1);
  const fields = outside.isUp ? fieldsOf(film, node, since, last) : [];
  const parts = [html("h2", {}, `${node} after step ${row + 1}`)];
  if (fields.length > 0) parts.push(tableOf(fields));
  else if (!outside.isUp) parts.push(html("p", {}, "It is down: its memory is gone."));
  else parts.push(html("p", { class: "aside" }, "Its memory is its own; this is what can be seen from outside."));
  if (outside.disk.length > 0) parts.push(...diskPart(outside));
  parts.push(html("h3", {}, "Timers"), html("code", {}, [...outside.timers].slice(0, 20).join(", ") || "none"));
  if (outside.words.length > 0) {
    parts.push(html("h3", {}, "Last words"), ...outside.words.map((words) => html("p", {}, words)));
  }
  return parts;
}

function messagePanel(film, arrow) {
  const [sent, ended] = [frameOf(film, arrow.sending), frameOf(film, arrow.end)];
  const at = ({ when }) => (when === "" ? "in the opening" : `at ${when.endsWith("ms") ? "" : "move "}${when}`);
  const fates = {
    arrives: `arrives ${at(ended)}`,
    lost: `is lost ${at(ended)} ${ended.fields.slice(ended.fields.lastIndexOf("  (") + 2)}`,
    "under way": "is still under way at the end",
  };
  return [
    html("h2", {}, `${sent.type} from ${sent.node} to ${sent.peer}`),
    html("p", {}, `It leaves ${at(sent)} and ${fates[arrow.fate]}.`),
    tableOf(fieldsIn(sent.fields)),
  ];
}
