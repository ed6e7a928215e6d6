// The rules of .ci/lint. The pages run in a browser, and their tests in Node.js.
import js from "@eslint/js";
import globals from "globals";

export default [js.configs.recommended, { languageOptions: { globals: { ...globals.browser, ...globals.node } } }];
