// `play --web`: the choices as buttons. Each sends the word that would be typed in a terminal, and
// dsys answers with the whole album.
/* global html, element, view, openAlbum */
"use strict";

let isWaiting = false;
let typed = ""; // digits of a choice, until Enter

function drawGame({ head, said, choices, has_ended: hasEnded }) {
  const hadFocus = element("choices").contains(document.activeElement);
  const choice = (text, place) =>
    html("li", {}, html("button", { "data-word": place + 1 }, html("b", {}, String(place + 1)), text));
  element("game").hidden = false;
  element("game-head").textContent = head;
  element("game-said").replaceChildren(...said.map((text) => html("p", {}, text)));
  element("game-words").hidden = hasEnded;
  element("choices").replaceChildren(...(hasEnded ? [] : choices.map(choice)));
  if (hadFocus) element("choices").querySelector("button")?.focus();
}

async function say(word) {
  if (isWaiting || view.album.game.has_ended) return;
  isWaiting = true;
  typed = "";
  try {
    const answer = await fetch("/play", { method: "POST", body: word });
    openAlbum(await answer.json());
  } catch {
    const said = ["dsys does not answer any more. The command at the bottom plays up to here again."];
    Object.assign(view.album.game, { said, has_ended: true });
  }
  drawGame(view.album.game);
  isWaiting = false;
}

// Digits move the focus to their choice, so that Enter takes it.
function onGameKey({ key, ctrlKey, altKey, metaKey }) {
  if (ctrlKey || altKey || metaKey) return;
  if (["u", "?", "h"].includes(key)) say(key);
  if (!/^\d$/.test(key)) return;
  const button = (digits) => element("choices").querySelector(`[data-word="${digits}"]`);
  typed = button(typed + key) ? typed + key : key;
  button(typed)?.focus();
}

if (view.album.game) {
  drawGame(view.album.game);
  document.addEventListener("keydown", onGameKey);
  element("game").onclick = ({ target }) => {
    const word = target.closest("[data-word]")?.dataset.word;
    if (word) say(word);
  };
}
