// Draws rows of a film: the lanes on the left, the story beside them. Only what is asked for is
// drawn, so a long run costs no more than a short one. Texts are never read as markup.
/* exported html, frameOf, colourOf, firstAtLeast, Sheets */
"use strict";

function html(tag, attributes = {}, ...children) {
  const made = tag.startsWith("svg:")
    ? document.createElementNS("http://www.w3.org/2000/svg", tag.slice(4))
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

function frameOf(film, place) {
  const [parts, texts] = [film.frames[place], film.texts];
  return {
    kind: texts[parts[0]],
    when: texts[parts[1]],
    node: texts[parts[2]],
    peer: texts[parts[3]],
    type: texts[parts[4]],
    fields: texts[parts[5]],
    sentence: texts[parts[6]],
    turn: parts[7],
    matters: parts[8] === 1,
  };
}

function arrowOf([sending, end, from, to, top, bottom, fate, namedAt]) {
  return { sending, end, from, to, top, bottom, fate: ["arrives", "lost", "under way"][fate], namedAt };
}

// A node keeps its colour, whichever others are shown.
function colourOf(film, node) {
  return `--own:var(--lane${Math.max(film.layouts.all.lanes.indexOf(node), 0) % 8})`;
}

// The place in a sorted list of the first number that is not less; else its length.
function firstAtLeast(numbers, wanted) {
  let [low, high] = [0, numbers.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle] < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

// Counts the lines that a text takes. Each word is measured once.
class Ruler {
  constructor(size, width) {
    this.pen = document.createElement("canvas").getContext("2d");
    this.font = `${size}px ${getComputedStyle(document.body).fontFamily}`;
    this.width = width - 4;
    this.widths = [new Map(), new Map()];
  }

  widthOf(word, isBold) {
    const known = this.widths[Number(isBold)];
    if (!known.has(word)) {
      this.pen.font = `${isBold ? 600 : 400} ${this.font}`;
      known.set(word, this.pen.measureText(word).width);
    }
    return known.get(word);
  }

  lines(text, isBold) {
    if (text.includes("\n")) return text.split("\n").reduce((sum, one) => sum + this.lines(one, isBold), 0);
    const blank = this.widthOf(" ", isBold);
    let [lines, used] = [1, -blank];
    for (const word of text.split(" ")) {
      const width = this.widthOf(word, isBold);
      if (used > 0 && used + blank + width > this.width) [lines, used] = [lines + 1, -blank];
      used += blank + width;
      for (; used > this.width; used -= this.width * 0.95) lines += 1;
    }
    return lines;
  }
}

// By how much a label comes nearer to a line than `room`, summed along its length. Both are [x, y, x, y].
function crowding([x1, y1, x2, y2], [fromX, fromY, toX, toY], room) {
  if (Math.max(fromY, toY) < Math.min(y1, y2) - room || Math.min(fromY, toY) > Math.max(y1, y2) + room) return 0;
  const [across, down] = [toX - fromX, toY - fromY];
  let sum = 0;
  for (let part = 0; part <= 1; part += 1 / 8) {
    const [x, y] = [x1 + part * (x2 - x1) - fromX, y1 + part * (y2 - y1) - fromY];
    const share = Math.max(0, Math.min(1, (x * across + y * down) / (across * across + down * down)));
    sum += Math.max(0, room - Math.hypot(x - share * across, y - share * down));
  }
  return sum;
}

// Where a name may stand along a line: above or below it, from its beginning on. As in labels.cpp.
function labelsAlong([fromX, fromY, toX, toY], width) {
  const length = Math.hypot(toX - fromX, toY - fromY);
  const sense = toX < fromX ? -1 : 1;
  const [across, down] = [(sense * (toX - fromX)) / length, (sense * (toY - fromY)) / length];
  const first = Math.min(width / 2 + 12, length / 2);
  const labels = [];
  for (let step = 0; step < 16 && first + 14 * step <= length - first; step += 1) {
    const far = sense * (first + 14 * step);
    for (const above of [7.5, -7.5]) {
      const at = (shift) => [fromX + (far + shift) * across + above * down, fromY + (far + shift) * down - above * across];
      labels.push({ line: [...at(-width / 2), ...at(width / 2)], cost: step + (above < 0 ? 3 : 0) });
    }
  }
  return labels;
}

const degreesOf = ([x1, y1, x2, y2]) => (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;

class Sheets {
  static lineHeight = 20;
  static textMax = 700; // characters of a row

  constructor(film, detail, width, isSmall) {
    this.film = film;
    this.detail = detail;
    this.layout = film.layouts[detail];
    this.arrows = this.layout.arrows.map(arrowOf);
    this.told = new Set(detail === "story" ? [] : film.layouts.story.rows);
    const lanes = Math.max(this.layout.lanes.length, 1);
    this.left = isSmall ? 54 : 68;
    this.gap = Math.max(isSmall ? 22 : 30, Math.min(130, (width * (isSmall ? 0.3 : 0.46)) / lanes));
    this.storyLeft = this.x(lanes - 1) + Math.min(this.gap / 2 + 4, 48);
    const beside = isSmall ? 28 : 32 + 56; // the node's name, and the fold
    this.hasFolds = !isSmall && detail === "story";
    this.textWidth = Math.max(170, width - this.storyLeft - beside);
    this.width = this.storyLeft + beside + this.textWidth;
    this.measure(new Ruler(isSmall ? 13 : 15, this.textWidth));
  }

  static cut(text) {
    return text.length > Sheets.textMax ? `${text.slice(0, Sheets.textMax)}...` : text;
  }

  static isNamed(arrow) {
    return arrow.namedAt >= 0 || arrow.fate === "lost";
  }

  remarksAt(place) {
    return this.film.remarks.filter((one) => one.frame === place);
  }

  measure(ruler) {
    const known = new Map();
    this.tops = [0];
    for (const place of this.layout.rows) {
      const [text, isBold] = [this.film.frames[place][6], this.told.has(place)];
      const key = 2 * text + Number(isBold);
      if (!known.has(key)) known.set(key, ruler.lines(Sheets.cut(this.film.texts[text]), isBold));
      let lines = known.get(key);
      for (const one of this.remarksAt(place)) lines += ruler.lines(Sheets.cut(one.text), true);
      this.tops.push(this.tops.at(-1) + 14 + lines * Sheets.lineHeight);
    }
  }

  x(lane) {
    return this.left + Math.min(this.gap / 2 + 4, 36) + lane * this.gap;
  }

  y(height) {
    const last = this.layout.rows.length - 1;
    if (height < 0) return 17 + height * 34;
    const row = Math.min(Math.floor(height), last);
    const down = this.tops[row + 1] - this.tops[row];
    return this.tops[row] + 17 + (height - row) * (row === last ? 2 * (down - 17) : down);
  }

  // The rows from `first` up to, and without, `end`. `now` is a row; `chosen` an arrow, or null.
  sheet(first, end, now, chosen) {
    const [top, down] = [this.tops[first], this.tops[end] - this.tops[first]];
    const picture = html("svg:svg", {
      width: this.storyLeft,
      height: down,
      viewBox: `0 ${top} ${this.storyLeft} ${down}`,
      "aria-hidden": "true",
    });
    const isNear = (one) => one.bottom >= first - 1 && one.top <= end;
    this.layout.lanes.forEach((node, lane) => {
      const d = `M${this.x(lane)} ${top}v${down}`;
      picture.append(html("svg:path", { d, class: "lane", style: colourOf(this.film, node) }));
      picture.append(html("svg:path", { d, class: "grip", "data-node": node }));
    });
    for (const band of this.layout.bands.filter(isNear)) picture.append(this.band(band));
    const places = this.arrowsAmong(first, end);
    for (const place of places) picture.append(this.arrow(place, chosen));
    for (const place of places) {
      if (this.gap >= 56 && Sheets.isNamed(this.arrows[place])) picture.append(this.name(place, chosen));
    }
    const sheet = html("div", { class: "sheet", style: `width:${this.width}px` });
    for (let row = first; row < end; row += 1) sheet.append(this.row(row, now, picture));
    sheet.append(picture);
    return sheet;
  }

  // Of those that only pass by, a few: thousands may be held back at once.
  arrowsAmong(first, end) {
    const places = [];
    let passing = 0;
    this.arrows.forEach((one, place) => {
      if (one.bottom < first - 1 || one.top > end) return;
      if (one.namedAt < first - 1 || one.namedAt > end) passing += 1;
      if (passing <= 400 || (one.namedAt >= first - 1 && one.namedAt <= end)) places.push(place);
    });
    return places;
  }

  row(row, now, picture) {
    const place = this.layout.rows[row];
    const frame = frameOf(this.film, place);
    const remarks = this.remarksAt(place);
    const looks = ["row", ...remarks.map((one) => one.tone), frame.kind === "fault" ? "fault" : ""];
    looks.push(frame.matters ? "" : "dim", this.told.has(place) ? "told" : "", row > now ? "later" : "");
    const style = `height:${this.tops[row + 1] - this.tops[row]}px;${colourOf(this.film, frame.node)}`;
    const words = html("div", { class: "words", style: `width:${this.textWidth}px` });
    words.append(Sheets.cut(frame.sentence));
    for (const one of remarks) words.append(html("div", { class: `remark ${one.tone}` }, Sheets.cut(one.text)));
    const made = html(
      "div",
      { class: looks.join(" "), style, "data-row": row, ...(row === now ? { "aria-current": "step" } : {}) },
      html("div", { class: "when", style: `width:${this.left - 4}px` }, frame.when),
      html("div", { class: "who", style: `margin-left:${this.storyLeft - this.left + 4}px` }, frame.node),
      words,
    );
    const folded = (this.layout.rows[row + 1] ?? this.film.frames.length) - place - 1;
    if (this.hasFolds && folded >= 10) {
      const title = `${folded} events follow that the story leaves out: show the messages`;
      made.append(html("button", { class: "fold", title, tabindex: -1 }, `+${folded}`));
    }
    const lane = this.layout.lanes.indexOf(frame.node);
    const dot = { cx: this.x(lane), cy: this.y(row), r: row === now ? 7 : 5, class: "dot" };
    if (lane >= 0) picture.append(html("svg:circle", { ...dot, style: colourOf(this.film, frame.node) }));
    return made;
  }

  band({ kind, top, bottom, lane, sides }) {
    const [y, height] = [this.y(top), this.y(bottom) - this.y(top)];
    const made = html("svg:g", { class: "band" });
    if (kind !== "split") {
      made.append(html("svg:rect", { class: kind, x: this.x(lane) - 6, y, width: 12, height, rx: 3 }));
      if (this.gap >= 56) made.append(html("svg:text", { x: this.x(lane) + 9, y: y + 11 }, kind));
      return made;
    }
    made.append(html("svg:rect", { class: kind, x: this.left, y, width: this.storyLeft - this.left - 6, height }));
    sides.forEach((side, place) => {
      if (side < 0) return;
      made.append(html("svg:text", { x: this.x(place) - 12, y: y + 12 }, String.fromCharCode(65 + (side % 26))));
      if (place === 0 || sides[place - 1] < 0 || sides[place - 1] === side) return;
      made.append(html("svg:path", { class: "wall", d: `M${this.x(place) - this.gap / 2} ${y}v${height}` }));
    });
    return made;
  }

  lineOf(arrow) {
    const x = this.x(arrow.from);
    const across = arrow.from === arrow.to ? 26 : this.x(arrow.to) - x;
    const shortBy = arrow.fate === "arrives" ? 6 : Math.min(22, this.gap / 3);
    return [x, this.y(arrow.top), x + across - Math.sign(across) * shortBy, this.y(arrow.bottom)];
  }

  // An arrow and its name are two of these, so that all names lie above all lines.
  group(place, chosen) {
    const arrow = this.arrows[place];
    const [sent, ended] = [frameOf(this.film, arrow.sending), frameOf(this.film, arrow.end)];
    const looks = ["arrow", arrow.fate === "arrives" ? "" : "cut", arrow === chosen ? "chosen" : ""];
    looks.push(Sheets.isNamed(arrow) ? "named" : "", sent.matters || ended.matters || this.detail === "story" ? "" : "dim");
    return html(
      "svg:g",
      { class: looks.join(" "), style: colourOf(this.film, sent.node), "data-arrow": place },
      html("svg:title", {}, `${sent.type} from ${sent.node} to ${sent.peer}`),
    );
  }

  arrow(place, chosen) {
    const { fate } = this.arrows[place];
    const line = this.lineOf(this.arrows[place]);
    const [x, y, endX, endY] = line;
    const d = `M${x} ${y}L${endX} ${endY}`;
    const made = this.group(place, chosen);
    made.append(html("svg:path", { d, class: "line" }), html("svg:path", { d, class: "grip" }));
    const turned = `translate(${endX} ${endY}) rotate(${degreesOf(line)})`;
    if (fate === "arrives") made.append(html("svg:path", { class: "tip", d: "M1 0l-10-4v8z", transform: turned }));
    if (fate === "lost") made.append(html("svg:path", { class: "cross", d: `M${endX - 5} ${endY - 5}l10 10m0-10l-10 10` }));
    return made;
  }

  // Near the row that tells of it, where it is clearest of other arrows and of their names.
  labelFor(place, letters) {
    const arrow = this.arrows[place];
    const [x, y, endX, endY] = this.lineOf(arrow);
    const isAtEnd = arrow.namedAt < 0 || arrow.namedAt === arrow.bottom;
    const near = this.arrows.slice(Math.max(0, place - 40), place + 40).filter((one) => one !== arrow);
    const lines = near.map((one) => this.lineOf(one));
    const labels = labelsAlong(isAtEnd ? [endX, endY, x, y] : [x, y, endX, endY], 6.2 * letters);
    for (const label of labels) {
      const [left, y1, right, y2] = label.line;
      const beyond = [this.left - left, right - this.storyLeft, 6 - Math.min(y1, y2)];
      for (const far of beyond) label.cost += 5 * Math.max(0, far);
      for (const line of lines) label.cost += crowding(label.line, line, 9);
      for (const one of near) label.cost += one.label ? 4 * crowding(label.line, one.label, 13) : 0;
    }
    return labels.reduce((best, one) => (one.cost < best.cost ? one : best)).line;
  }

  name(place, chosen) {
    const arrow = this.arrows[place];
    const { type } = frameOf(this.film, arrow.sending);
    arrow.label ??= this.labelFor(place, type.length); // once, so that it stays while the page scrolls
    const [x1, y1, x2, y2] = arrow.label;
    const transform = `translate(${(x1 + x2) / 2} ${(y1 + y2) / 2}) rotate(${degreesOf(arrow.label)})`;
    const made = this.group(place, chosen);
    made.append(html("svg:text", { y: 4, transform }, type));
    return made;
  }
}
