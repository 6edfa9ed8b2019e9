// Which moment of which film is shown, and the controls, keys and links that change it.
/* global html, frameOf, colourOf, firstAtLeast, Sheets, nodePanel, messagePanel */
/* exported openAlbum */
"use strict";

const element = (id) => document.getElementById(id);
const details = ["story", "messages", "all"];
const view = {
  album: null,
  sight: 0,
  film: 0,
  detail: "story",
  row: 0,
  node: null, // that is looked at; none: the one of the step
  arrow: null,
  sheets: null,
  player: null, // the interval, while it plays
  linker: null,
};
const sight = () => view.album.sights[view.sight];
const film = () => sight().films[view.film];
const rows = () => film().layouts[view.detail].rows;
const within = (number, count) => Math.max(0, Math.min(Math.trunc(number) || 0, count - 1));

// --- Drawing ---

function drawHead() {
  element("title").textContent = sight().title;
  element("about").textContent = sight().about;
  element("command").textContent = sight().command;
  element("point").textContent = film().point;
  element("point").className = film().broken ? "broken" : "";
  element("sights").value = view.sight;
  element("detail").value = view.detail;
  element("slider").max = rows().length;
  const tabs = element("tabs");
  const names = sight().films.map((one) => one.name);
  if (tabs.textContent !== names.join("")) {
    tabs.replaceChildren(...names.map((name, place) => html("button", { role: "tab", "data-film": place }, name)));
  }
  tabs.hidden = names.length < 2;
  [...tabs.children].forEach((tab, place) => tab.setAttribute("aria-selected", place === view.film));
}

function layOut(width = element("run").clientWidth, isSmall = innerWidth <= 600) {
  const sheets = (view.sheets = new Sheets(film(), view.detail, width, isSmall));
  view.arrow = null;
  const head = (node, lane) =>
    html("button", { "data-node": node, style: `left:${sheets.x(lane)}px;${colourOf(film(), node)}` }, node);
  element("heads").replaceChildren(...sheets.layout.lanes.map(head));
  element("heads").className = sheets.gap < 46 ? "tight" : "";
  element("heads").style.width = `${sheets.width}px`;
  element("sheets").style.height = `${sheets.tops.at(-1) + 12}px`;
}

function drawRows() {
  const { tops } = view.sheets;
  const { scrollTop, clientHeight } = element("run");
  const first = within(firstAtLeast(tops, scrollTop - 300) - 1, rows().length);
  const end = Math.min(firstAtLeast(tops, scrollTop + clientHeight + 300), rows().length);
  const sheet = view.sheets.sheet(first, end, view.row, view.arrow);
  sheet.style.top = `${tops[first]}px`;
  element("sheets").replaceChildren(sheet);
}

function shownNode() {
  const frame = frameOf(film(), rows()[view.row]);
  const { lanes } = view.sheets.layout;
  return view.node ?? (frame.node || lanes.find((one) => frame.sentence.startsWith(`${one} `)) || lanes[0]);
}

function drawStep() {
  const frame = frameOf(film(), rows()[view.row]);
  const node = view.arrow ? undefined : shownNode();
  element("slider").value = view.row + 1;
  element("count").textContent = `Step ${view.row + 1} of ${rows().length}`;
  element("spoken").textContent = `${frame.when} ${frame.node} ${frame.sentence}`;
  for (const head of element("heads").children) head.setAttribute("aria-pressed", head.dataset.node === node);
  const panel = view.arrow
    ? messagePanel(film(), view.arrow)
    : node && nodePanel(film(), node, rows(), view.row, view.detail === "all");
  element("panel").replaceChildren(...(panel ?? []));
  drawRows();
}

// On paper all is drawn at once, a page at a time; of a long run what follows the step.
function drawForPaper() {
  const rowsMax = 600;
  layOut(700, false);
  const { tops } = view.sheets;
  const start = rows().length > rowsMax ? view.row : 0;
  const last = Math.min(start + rowsMax, rows().length);
  const sheets = [];
  for (let first = start, end; first < last; first = end) {
    end = Math.min(Math.max(firstAtLeast(tops, tops[first] + 150), first + 1), last);
    sheets.push(view.sheets.sheet(first, end, -1, null));
  }
  if (last - start < rows().length) sheets.push(html("p", {}, `Steps ${start + 1} to ${last} of ${rows().length}.`));
  element("sheets").style.height = "auto";
  element("sheets").replaceChildren(...sheets);
  view.sheets = null;
}

// --- Moving ---

function link() {
  const parts = [`step=${view.row + 1}`];
  if (view.detail !== "story") parts.push(`detail=${view.detail}`);
  if (view.film > 0) parts.push("run=reference");
  if (view.sight > 0) parts.push(`case=${view.sight + 1}`);
  return `#${parts.join("&")}`;
}

// Browsers limit how often a page may change its address.
function updateLink() {
  clearTimeout(view.linker);
  if (!view.album.game) view.linker = setTimeout(() => history.replaceState(null, "", link()), 150);
}

// With so much room below it, as a share of the window, if there are rows to fill that.
function bringIntoView(share) {
  const run = element("run");
  const [top, bottom] = view.sheets.tops.slice(view.row, view.row + 2);
  const room = run.clientHeight - element("heads").offsetHeight;
  const below = Math.max(0, Math.min(room * share, room - (bottom - top)));
  run.scrollTop = Math.min(Math.max(run.scrollTop, bottom + below - room), Math.max(0, top - 10));
}

function goTo(row) {
  view.row = within(row, rows().length);
  view.arrow = null;
  bringIntoView(0.1);
  drawStep();
  updateLink();
}

function rowOfFrame(place) {
  return within(firstAtLeast(rows(), place), rows().length);
}

// Another sight, film or detail. Unless a row or a frame is given, where the film's point is.
function show({ row, frame, ...changes }) {
  Object.assign(view, changes);
  while (rows().length === 0) view.detail = details[details.indexOf(view.detail) + 1];
  if (!film().layouts[view.detail].lanes.includes(view.node)) view.node = null;
  view.row = row === undefined ? rowOfFrame(frame ?? film().focus) : within(row, rows().length);
  drawHead();
  layOut();
  element("run").scrollTop = 0;
  bringIntoView(0.35);
  drawStep();
}

function change(changes) {
  pause();
  show(changes);
  updateLink();
}

function pause() {
  clearInterval(view.player);
  view.player = null;
  element("play").textContent = "Play";
  element("run").classList.remove("playing");
}

function playOrPause() {
  if (view.player !== null) return pause();
  const isAtEnd = () => view.row === rows().length - 1;
  if (isAtEnd()) goTo(0);
  element("play").textContent = "Pause";
  element("run").classList.add("playing");
  view.player = setInterval(() => (isAtEnd() ? pause() : goTo(view.row + 1)), view.detail === "story" ? 1100 : 350);
}

function stepTo(row) {
  pause();
  goTo(row);
}

function lookAt(node, arrow) {
  Object.assign(view, { node, arrow });
  drawStep();
}

function nextNode() {
  const { lanes } = view.sheets.layout;
  lookAt(lanes[(lanes.indexOf(shownNode()) + 1) % lanes.length] ?? null, null);
}

// Of those that leave, arrive or are under way at this step; after the last, the node again.
function nextMessage() {
  const here = view.sheets.arrows.filter((one) => one.top <= view.row && view.row <= one.bottom);
  here.sort((one, other) => Number(other.namedAt === view.row) - Number(one.namedAt === view.row));
  lookAt(view.node, here[here.indexOf(view.arrow) + 1] ?? null);
}

function nextRemark() {
  const marked = film().remarks.map((one) => rowOfFrame(one.frame));
  marked.sort((one, other) => one - other);
  stepTo(marked.find((row) => row > view.row) ?? marked[0] ?? view.row);
}

const showDetail = (detail) => change({ detail, frame: rows()[view.row] });

function followLink() {
  clearTimeout(view.linker);
  pause();
  const asked = new URLSearchParams(location.hash.slice(1));
  view.sight = within(asked.get("case") - 1, view.album.sights.length);
  view.film = asked.get("run") === "reference" ? sight().films.length - 1 : 0;
  view.detail = details.includes(asked.get("detail")) ? asked.get("detail") : "story";
  if (asked.has("event")) return show({ detail: "all", frame: Number(asked.get("event")) - 1 });
  show(asked.has("step") ? { row: asked.get("step") - 1 } : {});
}

// --- Mouse and keys ---

const keys = {
  ArrowLeft: () => stepTo(view.row - 1),
  ArrowUp: () => stepTo(view.row - 1),
  ArrowRight: () => stepTo(view.row + 1),
  ArrowDown: () => stepTo(view.row + 1),
  PageUp: () => stepTo(view.row - 10),
  PageDown: () => stepTo(view.row + 10),
  Home: () => stepTo(0),
  End: () => stepTo(rows().length),
  Escape: () => lookAt(null, null),
  " ": playOrPause,
  b: nextRemark,
  d: () => showDetail(details[(details.indexOf(view.detail) + 1) % details.length]),
  m: nextMessage,
  n: nextNode,
  t: () => change({ film: (view.film + 1) % sight().films.length }),
};

// A control that has the focus keeps the keys that are its own.
function onKey(event) {
  const isOwn = event.target.matches("select") || (event.key === " " && event.target.matches("button"));
  const scrollsAside = event.target.closest("aside") && /Up|Down/.test(event.key);
  if (isOwn || scrollsAside || event.ctrlKey || event.altKey || event.metaKey || !keys[event.key]) return;
  event.preventDefault();
  keys[event.key]();
}

function onClick({ target }) {
  const data = (name) => target.closest(`[data-${name}]`)?.dataset[name];
  if (data("film")) change({ film: Number(data("film")) });
  if (data("node")) lookAt(data("node") === view.node ? null : data("node"), null);
  if (data("arrow")) lookAt(view.node, view.sheets.arrows[data("arrow")]);
  if (data("row")) stepTo(Number(data("row")));
  if (target.matches(".fold")) showDetail("messages");
}

function switchTheme() {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  dataset.theme = isDark ? "light" : "dark";
}

function listen() {
  element("back").onclick = keys.ArrowLeft;
  element("forth").onclick = keys.ArrowRight;
  element("play").onclick = playOrPause;
  element("theme").onclick = switchTheme;
  element("slider").oninput = ({ target }) => stepTo(target.value - 1);
  element("detail").onchange = ({ target }) => showDetail(target.value);
  element("sights").onchange = ({ target }) => change({ sight: Number(target.value), film: 0 });
  element("run").onscroll = () => view.sheets && drawRows();
  document.onkeydown = onKey;
  document.onclick = onClick;
  window.onhashchange = followLink;
  window.onresize = () => view.sheets && show({ row: view.row });
  window.onbeforeprint = drawForPaper;
  window.onafterprint = () => show({ row: view.row });
}

function openAlbum(album) {
  view.album = album;
  if (album.sights.length === 0) {
    element("title").textContent = album.title;
    element("point").textContent = album.if_empty;
    for (const part of document.querySelectorAll("nav, main")) part.hidden = true;
    return;
  }
  element("sights").replaceChildren(...album.sights.map((one, value) => html("option", { value }, one.title)));
  element("sights").hidden = album.sights.length < 2;
  listen();
  if (album.game) show({});
  else followLink();
}

openAlbum(JSON.parse(element("album").textContent));
