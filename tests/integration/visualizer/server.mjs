// What `play --web` answers, and whom. Every request goes to the port that this test's own dsys has named.
import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";
import { connect } from "node:net";
import { served, test } from "./driver.mjs";

const { address, ended, child } = await served("raft", "play");
const { port, hostname } = new URL(address);

async function ask(path, { body, ...headers } = {}) {
  const asked = request({ hostname, port, path, method: body === undefined ? "GET" : "POST", headers });
  const [answer] = await once(asked.end(body), "response");
  let text = "";
  for await (const part of answer) text += part;
  return { status: answer.statusCode, text };
}
const head = async () => JSON.parse((await ask("/play", { body: "?" })).text).game.head;

await test("it serves on loopback, also while somebody says nothing", async () => {
  assert.equal(hostname, "127.0.0.1");
  const silent = connect(port, hostname);
  await once(silent, "connect");
  assert.match((await ask("/")).text, /^<!doctype html>/);
  assert.equal((await ask("/", { host: `localhost:${port}` })).status, 200);
  assert.equal((await ask("/other")).status, 404);
  silent.destroy();
});

await test("another Host or Origin is refused, and makes no move", async () => {
  for (const headers of [{ host: `other.invalid:${port}` }, { host: hostname }, { origin: "http://other.invalid" }, { origin: "null" }]) {
    assert.equal((await ask("/", headers)).status, 403);
    assert.equal((await ask("/play", { ...headers, body: "1" })).status, 403);
  }
  assert.match(await head(), /^Move 1:/);
  assert.equal((await ask("/play", { origin: address.slice(0, -1), body: "1" })).status, 200);
  assert.match(await head(), /^Move 2:/);
});

await test("what is no choice is answered, and what is too large is refused", async () => {
  assert.match(JSON.parse((await ask("/play", { body: "99" })).text).game.said[0], /'99' is no choice/);
  assert.equal((await ask("/play", { body: "", "content-length": 1e9 })).status, 413);
});

await test("Ctrl-C ends it with the command that replays the game", async () => {
  child.kill("SIGINT");
  const { status, printed } = await ended;
  assert.equal(status, 0);
  assert.match(printed, /Replay: dsys raft play elections --choices 1\n/);
});
