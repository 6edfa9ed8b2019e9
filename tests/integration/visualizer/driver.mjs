// The program, and one tab of a Chromium that is driven through its debugging pipe.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";

export function dsys(...words) {
  const ran = spawnSync(process.env.DSYS, words, { encoding: "utf8", maxBuffer: 1 << 28 });
  assert.ok(ran.status === 0 || ran.status === 1, `dsys ${words.join(" ")}: ${ran.stderr}`);
  return ran.stdout;
}

// Starts `play --web`. `ended` gives its status, and all that it has printed.
export async function served(...words) {
  const child = spawn(process.env.DSYS, [...words, "--web"], { stdio: ["ignore", "pipe", "inherit"] });
  process.on("exit", () => child.kill());
  let printed = "";
  child.stdout.on("data", (part) => (printed += part));
  const ended = once(child, "close").then(([status]) => ({ status, printed }));
  await Promise.race([once(child.stdout, "data"), ended]);
  return { address: printed.match(/http:\S+/)[0], ended, child };
}

export async function test(name, body) {
  try {
    await body();
    console.log(`ok      ${name}`);
  } catch (error) {
    console.log(`FAILED  ${name}\n${error.stack}`);
    process.exitCode = 1;
  }
}

export class Browser {
  complaints = []; // errors and warnings of the console
  requests = [];
  #count = 0;
  #awaited = new Map();

  static async start() {
    const browser = new Browser();
    const flags = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync"];
    flags.push("--disable-background-networking", "--disable-component-update", "--remote-debugging-pipe");
    flags.push("--allow-pre-commit-input"); // or keys that come before the first paint are dropped
    flags.push(`--user-data-dir=${resolve("browser")}`, ...(process.getuid() === 0 ? ["--no-sandbox"] : []));
    browser.child = spawn(process.env.CHROMIUM, flags, { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
    process.on("exit", () => browser.child.kill());
    let rest = "";
    browser.child.stdio[4].setEncoding("utf8").on("data", (part) => {
      const texts = (rest + part).split("\0");
      rest = texts.pop();
      for (const text of texts) browser.#hear(JSON.parse(text));
    });
    const { targetId } = await browser.ask("Target.createTarget", { url: "about:blank" });
    browser.session = (await browser.ask("Target.attachToTarget", { targetId, flatten: true })).sessionId;
    for (const domain of ["Page", "Runtime", "Log", "Network"]) await browser.ask(`${domain}.enable`);
    await browser.resize(1280, 720);
    return browser;
  }

  #hear({ id, method, params, result, error }) {
    this.#awaited.get(id ?? method)?.({ result, error });
    if (method === "Network.requestWillBeSent") this.requests.push(params.request.url);
    if (["Runtime.exceptionThrown", "Runtime.consoleAPICalled", "Log.entryAdded"].includes(method)) {
      this.complaints.push(JSON.stringify(params));
    }
  }

  async ask(method, params = {}) {
    const id = (this.#count += 1);
    this.child.stdio[3].write(`${JSON.stringify({ id, method, params, sessionId: this.session })}\0`);
    const { result, error } = await new Promise((answer) => this.#awaited.set(id, answer));
    assert.equal(error, undefined, `${method}: ${error?.message}`);
    return result;
  }

  async close() {
    this.session = undefined;
    const ended = once(this.child, "exit");
    for (const pipe of this.child.stdio.slice(3)) pipe.on("error", () => {});
    await Promise.race([this.ask("Browser.close"), ended]); // it may end before it answers
    await ended;
  }

  // A file of this folder, or an address. Always anew, also if only the # differs.
  async open(place) {
    const url = place.startsWith("http:") ? place : `file://${resolve(".")}/${place}`;
    for (const one of place.includes("#") ? ["about:blank", url] : [url]) {
      const loaded = new Promise((answer) => this.#awaited.set("Page.loadEventFired", answer));
      await this.ask("Page.navigate", { url: one });
      await loaded;
    }
  }

  // Calls the function within the page.
  async see(look, ...given) {
    const expression = `(${look})(...${JSON.stringify(given)})`;
    const answer = await this.ask("Runtime.evaluate", { expression, returnByValue: true, awaitPromise: true });
    assert.equal(answer.exceptionDetails, undefined, answer.result.description);
    return answer.result.value;
  }

  text(selector) {
    return this.see((wanted) => document.querySelector(wanted)?.textContent, selector);
  }

  count(selector) {
    return this.see((wanted) => document.querySelectorAll(wanted).length, selector);
  }

  async until(look, ...given) {
    for (let tries = 0; !(await this.see(look, ...given)); tries += 1) {
      assert.ok(tries < 1200, `never: ${look}`);
      await new Promise((wake) => setTimeout(wake, 50));
    }
  }

  // With the mouse, at that share of its width: whatever lies on top there gets the click.
  async click(selector, share = 0.5) {
    const place = (wanted, across) => {
      const part = document.querySelector(wanted);
      part.scrollIntoView({ block: "nearest" });
      const box = part.getBoundingClientRect();
      return { x: box.x + box.width * across, y: box.y + box.height / 2 };
    };
    const at = await this.see(place, selector, share);
    for (const type of ["mousePressed", "mouseReleased"]) {
      await this.ask("Input.dispatchMouseEvent", { type, ...at, button: "left", clickCount: 1 });
    }
  }

  async press(...keys) {
    for (const key of keys) {
      const text = key === "Enter" ? "\r" : key.length === 1 ? key : undefined;
      await this.ask("Input.dispatchKeyEvent", { type: "keyDown", key, text });
      await this.ask("Input.dispatchKeyEvent", { type: "keyUp", key });
    }
  }

  resize(width, height) {
    return this.ask("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: false });
  }

  prefer(scheme, media = "") {
    return this.ask("Emulation.setEmulatedMedia", { media, features: [{ name: "prefers-color-scheme", value: scheme }] });
  }

  async keep(name) {
    if (!process.env.DSYS_SCREENSHOTS) return;
    const { data } = await this.ask("Page.captureScreenshot");
    writeFileSync(`${process.env.DSYS_SCREENSHOTS}/${name}.png`, Buffer.from(data, "base64"));
  }
}

// Within the page: whether all of it is seen without scrolling, and nothing lies on top of it.
export function isOnScreen(selector) {
  const part = document.querySelector(selector);
  if (!part) return false;
  const { left, top, right, bottom } = part.getBoundingClientRect();
  return [top + 2, bottom - 2].every((y) => [left + 2, right - 2].every((x) => part.contains(document.elementFromPoint(x, y))));
}

// Within the page: the rows whose words do not fit.
export function cutRows() {
  const rows = [...document.querySelectorAll(".row")];
  return rows.filter((row) => row.scrollHeight > row.clientHeight).map((row) => row.textContent);
}
