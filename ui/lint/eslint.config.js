// What `make lint` asks of the page beside tsc. Where a finding is none, the line above says so with its reason:
//   // eslint-disable-next-line RULE -- why
import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import { defineConfig } from "eslint/config";
import { dirname } from "node:path";
import typescript from "typescript-eslint";

export default defineConfig({
  files: ["src/**/*.{ts,tsx}"],
  extends: [js.configs.recommended, typescript.configs.recommendedTypeChecked],
  plugins: { "react-hooks": hooks },
  languageOptions: {
    parserOptions: { project: "tsconfig.json", tsconfigRootDir: dirname(import.meta.dirname) },
  },
  rules: {
    "react-hooks/rules-of-hooks": "error",
    // Nobody waits for what a handler of an event returns.
    "@typescript-eslint/no-misused-promises": ["error", { checksVoidReturn: { attributes: false } }],
  },
});
