// For scripts/dev/lint, which copies it to where eslint's packages can be found.
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { languageOptions: { ecmaVersion: 2022, globals: globals.nodeBuiltin } },
  // The scripts of a page share their names; its tests hand functions to the browser.
  { files: ["common/visualizer/*.js"], languageOptions: { sourceType: "script", globals: globals.browser } },
  { files: ["tests/integration/visualizer/*.mjs"], languageOptions: { globals: globals.browser } },
  // Handlers are empty until a learner fills them, and all that they may need is imported.
  { files: ["**/node.mjs"], rules: { "no-empty": "off", "no-unused-vars": "off" } },
  // One line of imports serves every problem, also one that has no timers or no disk.
  {
    files: ["**/messages.mjs"],
    rules: { "no-unused-vars": ["error", { varsIgnorePattern: "^(Output|Record|Timer|ms)$" }] },
  },
];
