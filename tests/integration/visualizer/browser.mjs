// The page as a person uses it, with mouse and keys, in one real browser.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { Browser, cutRows, dsys, isOnScreen, served, test } from "./driver.mjs";

const browser = await Browser.start();
const step = async () => Number((await browser.text("#count")).match(/\d+/)[0]);
const steps = async () => Number((await browser.text("#count")).match(/\d+$/)[0]);
const current = () => browser.text(".row[aria-current]");

async function goToWords(words) {
  await browser.press("Home");
  while (!(await current()).includes(words)) {
    assert.ok((await step()) < (await steps()), `no step says "${words}"`);
    await browser.press("ArrowRight");
  }
}

dsys("raft", "demo", "--html", "demo.html");
dsys("raft", "break", "commit-old-term", "--html", "flaw.html");

await test("the page of the demo is small, and loads nothing else", async () => {
  assert.ok(statSync("demo.html").size < 400_000);
  await browser.open("demo.html");
  assert.deepEqual(browser.requests.filter((one) => !one.startsWith("data:") && !one.endsWith("demo.html")), []);
  const took = await browser.see(() => performance.getEntriesByType("navigation")[0].domComplete);
  console.log(`        ${statSync("demo.html").size} bytes, open after ${Math.round(took)}ms`);
  await browser.keep("demo");
});

await test("buttons, keys, rows and the slider move by steps", async () => {
  await browser.click("#forth");
  await browser.click("#forth");
  await browser.click("#back");
  assert.equal(await step(), 2);
  await browser.press("ArrowRight", "ArrowDown", "ArrowLeft");
  assert.equal(await step(), 3);
  await browser.click('.row[data-row="4"] .words');
  assert.equal(await step(), 5);
  await browser.click("#slider");
  assert.ok(Math.abs((await step()) - (await steps()) / 2) <= 1);
  await browser.press("End");
  assert.equal(await step(), await steps());
  assert.ok(await browser.see(isOnScreen, ".row[aria-current] .words"));
});

await test("it plays and pauses", async () => {
  await browser.press("Home", " ");
  await browser.until(() => document.getElementById("slider").value > 1);
  await browser.click("#play");
  assert.equal(await browser.text("#play"), "Play");
});

await test("a node shows its state at that moment, and what changed", async () => {
  await goToWords("becomes leader of term 1");
  await browser.click('#heads [data-node="n1"]');
  assert.match(await browser.text("#panel"), /^n1 after.*rolefollower/);
  await browser.click('#heads [data-node="n5"]');
  const changed = await browser.see(() => [...document.querySelectorAll(".changed")].map((one) => one.textContent));
  assert.ok(changed.includes("rolecandidate leader") && !changed.some((one) => one.startsWith("current_term")));
  await browser.keep("node");
  await goToWords("n5 crashes");
  assert.match(await browser.text("#panel"), /It is down.*Disk: /);
  assert.equal(await browser.count(".band .down"), 1);
  await browser.press("n");
  assert.match(await browser.text("#panel h2"), /^c1 /);
});

await test("a message shows its fields, by mouse and by key", async () => {
  await browser.open("demo.html");
  await goToWords("stands for election");
  await browser.click(".arrow.named text");
  assert.match(await browser.text("#panel"), /^PreVote\w* from n\d to n\dIt leaves at \d+ms and arrives at \d+ms.term\d/);
  await browser.press("Escape");
  assert.match(await browser.text("#panel h2"), /after step/);
  await browser.press("m");
  assert.match(await browser.text("#panel h2"), /^PreVoteReply/);
});

await test("a link leads to its moment, and a wrong one to the nearest", async () => {
  await browser.open("demo.html#step=12");
  assert.equal(await step(), 12);
  await browser.press("d", "ArrowRight");
  const there = await current();
  await browser.until(() => location.hash.includes("detail=messages"));
  await browser.until((wanted) => location.hash.startsWith(`#step=${wanted}&`), await step());
  await browser.open(`demo.html${await browser.see(() => location.hash)}`);
  assert.equal(await current(), there);
  await browser.open("demo.html#event=172");
  assert.equal(await step(), 172);
  await browser.open("demo.html#step=1e9&case=x&detail=y&run=z");
  assert.equal(await step(), await steps());
});

await test("splits, pauses and lost messages are drawn", async () => {
  dsys("raft", "demo", "--script", "200ms split n1,n2|n3,n4,n5", "--script", "250ms pause n3", "--html", "faults.html");
  await browser.open("faults.html");
  await goToWords("pauses");
  await browser.keep("faults");
  await browser.press("d");
  for (const part of [".split", ".wall", ".paused", ".cross"]) assert.ok((await browser.count(part)) > 0, part);
});

await test("a flaw has its break marked, the rest dimmed, and the reference in a second tab", async () => {
  await browser.open("flaw.html");
  assert.match(await current(), /commits.*The mistake: /);
  await browser.press("b");
  assert.match(await current(), /RF-S\d .* is broken: /);
  await browser.press("d");
  assert.ok((await browser.count(".row.dim")) > 0 && (await browser.count(".row.told")) > 0);
  await browser.keep("flaw-messages");
  await browser.press("d", "d");
  await browser.click('[data-film="1"]');
  assert.match(await browser.text("#point:not(.broken)"), /^The reference /);
  assert.equal(await browser.count(".row.broken, .row.mistake"), 0);
  await browser.keep("flaw-reference");
  await browser.press("t");
  assert.equal(await browser.count(".row.mistake"), 1);
});

await test("each name lies along its own arrow, and a lost message has one", async () => {
  dsys("txn", "break", "3pc-partition", "--html", "names.html");
  await browser.open("names.html");
  const names = await browser.see(() =>
    [...document.querySelectorAll(".arrow text")].map((name) => {
      const own = `[data-arrow="${name.parentNode.dataset.arrow}"]`;
      const line = document.querySelector(`${own} .line`);
      const { e: x, f: y } = name.transform.baseVal[0].matrix;
      const spots = Array.from({ length: line.getTotalLength() }, (_, far) => line.getPointAtLength(far));
      const distance = Math.min(...spots.map((spot) => Math.hypot(spot.x - x, spot.y - y)));
      return { distance, isLost: document.querySelector(`${own} .cross`) !== null };
    }),
  );
  assert.deepEqual(names.filter((one) => one.distance > 8), []);
  assert.ok((await browser.count(".cross")) > 1);
  assert.equal(names.filter((one) => one.isLost).length, await browser.count(".cross"));
  await browser.keep("names");
});

await test("it fits three widths, dark and light", async () => {
  const grounds = new Set();
  for (const [width, height] of [[1600, 900], [820, 1000], [390, 800]]) {
    for (const scheme of ["dark", "light"]) {
      await browser.resize(width, height);
      await browser.prefer(scheme);
      await browser.open("flaw.html");
      assert.ok(await browser.see(isOnScreen, ".remark.mistake"), `${width}`);
      assert.ok(await browser.see(() => document.documentElement.scrollWidth <= innerWidth));
      assert.deepEqual(await browser.see(cutRows), []);
      grounds.add(await browser.see(() => getComputedStyle(document.body).backgroundColor));
      await browser.keep(`flaw-${width}-${scheme}`);
    }
  }
  assert.equal(grounds.size, 2);
  await browser.resize(1280, 720);
});

await test("on paper it has all rows, in black and white", async () => {
  await browser.open("demo.html");
  await browser.prefer("dark", "print");
  const colours = await browser.see(() => {
    dispatchEvent(new Event("beforeprint"));
    const styles = [...document.querySelectorAll("#run *, header *")].map((part) => getComputedStyle(part));
    return styles.flatMap((style) => [style.color, style.backgroundColor, style.stroke, style.fill]);
  });
  assert.equal(await browser.count(".row"), await steps());
  assert.deepEqual(colours.filter((one) => !/^(none|rgba?\((\d+), \2, \2\b.*)$/.test(one)), []);
  await browser.keep("paper");
  await browser.prefer("light");
});

await test("of 50,000 events only a screenful is drawn", async () => {
  dsys("raft", "demo", "--length", "120s", "--html", "long.html");
  await browser.open("long.html#step=1&detail=all");
  assert.ok((await steps()) > 50_000);
  const before = await browser.see(() => performance.now());
  await browser.press("End", "ArrowLeft", "PageUp", "PageUp");
  const took = (await browser.see(() => performance.now())) - before;
  assert.equal(await step(), (await steps()) - 21);
  assert.ok(await browser.see(isOnScreen, ".row[aria-current] .words"));
  assert.ok((await browser.count("*")) < 3000);
  console.log(`        ${await steps()} events, open after ${Math.round(before)}ms, a step in ${Math.round(took / 4)}ms`);
});

await test("what a program says stays text, in the page and in the picture", async () => {
  const talker = `'${process.execPath}' '${fileURLToPath(new URL("talker.mjs", import.meta.url))}' '<i>'`;
  dsys("raft", "demo", "--nodes", "3", "--exec", talker, "--html", "talker.html", "--svg", "talker.svg");
  await browser.open("talker.html");
  assert.match(await browser.text("#run"), /<\/script><b id="x">bold<\/b> & <!-- .*\{\{album\}\}/);
  assert.match(await browser.text(".row.broken"), /Its last words: <\/script>/);
  assert.match(await browser.text("#panel"), /from outside.*Last words<\/script>/);
  assert.match(await browser.text("#about"), /<i>/);
  assert.equal(await browser.count("b, i"), 0);
  await browser.open("talker.svg");
  assert.equal(await browser.count("parsererror, b, i, script"), 0);
  assert.match(await browser.text("svg"), /<\/script><b id="x">bold<\/b> &/);
});

await test("check has a case for each finding, and says so if it has none", async () => {
  dsys("raft", "check", "--impl", "flaw:commit-old-term", "--scenario", "figure-8", "--seeds", "1", "--explore", "figure-8", "--html", "check.html");
  await browser.open("check.html#case=2");
  assert.equal(await browser.count("#sights option"), 2);
  assert.match(await browser.text("#title"), /search figure-8/);
  assert.ok(await browser.see(isOnScreen, ".remark.broken"));
  await browser.keep("check");
  dsys("raft", "check", "--scenario", "figure-8", "--seeds", "1", "--html", "fine.html");
  await browser.open("fine.html");
  assert.match(await browser.text("#point"), /^Nothing was found/);
});

await test("figure 8 is played in the browser, by its hints", async () => {
  const { address, ended } = await served("raft", "play", "--break", "commit-old-term");
  const headIs = (start) => browser.until((wanted) => document.getElementById("game-head").textContent.startsWith(wanted), start);
  await browser.open(address);
  await browser.press("2", "Enter");
  await headIs("Move 2");
  await browser.press("u");
  for (let move = 1; move <= 11; move += 1) {
    await headIs(`Move ${move}:`);
    await browser.press("h");
    await browser.until(() => document.getElementById("game-said").textContent !== "");
    if (move === 7) await browser.keep("play");
    await browser.click(`#choices [data-word="${(await browser.text("#game-said")).match(/\d+/)[0]}"]`);
  }
  await headIs("You broke it in 11 moves");
  assert.match(await browser.text("#game-said"), /^The mistake shows at move \d+: n1 commits/);
  await browser.keep("play-won");
  assert.ok(await browser.see(isOnScreen, ".remark.broken"));
  await browser.press("b");
  assert.match(await current(), /commits.*The mistake shows/);
  await browser.click('[data-word="q"]');
  const { status, printed } = await ended;
  assert.equal(status, 1);
  assert.match(printed, /Replay: dsys raft play figure-8/);
});

await test("its console has said nothing", () => assert.deepEqual(browser.complaints, []));
await browser.close();
