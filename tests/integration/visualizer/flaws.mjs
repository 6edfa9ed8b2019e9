// Every flaw's page opens with its mistake on the screen of a small laptop: all of them, in one browser.
import assert from "node:assert/strict";
import { Browser, cutRows, dsys, isOnScreen, test } from "./driver.mjs";

const browser = await Browser.start();
for (const { name, available } of JSON.parse(dsys("list", "--json")).problems) {
  for (const { id } of available ? JSON.parse(dsys(name, "break", "--json")).flaws : []) {
    await test(id, async () => {
      dsys(name, "break", id, "--html", `${id}.html`);
      await browser.open(`${id}.html`);
      assert.ok(await browser.see(isOnScreen, ".remark.mistake"), "the mistake is not on the screen");
      assert.match(await browser.text("#point.broken"), / is broken: /);
      assert.deepEqual(await browser.see(cutRows), []);
      await browser.press("t");
      assert.match(await browser.text("#point"), /^The reference /);
      assert.deepEqual(browser.complaints.splice(0), []);
    });
  }
}
await browser.close();
