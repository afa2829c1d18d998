// Makes dist/index.html, the one file that `coalmine ui` serves: page.html with style and script put in.
// The program replaces COALMINE_NONCE and COALMINE_KEY in each answer (docs/reference/ui.md).
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { notices } from "./notices.js";

const SIZE_MAX = 500_000;

const folder = fileURLToPath(new URL(".", import.meta.url));
const { outputFiles, metafile } = await build({
  absWorkingDir: folder,
  entryPoints: { page: "src/main.tsx" },
  outdir: "dist",
  write: false,
  bundle: true,
  minify: true,
  format: "iife",
  target: "es2022",
  jsx: "automatic",
  jsxImportSource: "preact",
  legalComments: "none", // the notices come whole, below
  metafile: true,
  charset: "utf8",
  loader: { ".yaml": "text" },
});
const made = (ending) => outputFiles.find((file) => file.path.endsWith(ending)).text.trim();

const here = (name) => new URL(name, import.meta.url);
const licences = notices(folder, metafile.inputs);
const page = readFileSync(here("page.html"), "utf8")
  .replace("/* style */", () => made(".css"))
  .replace("/* script */", () => made(".js"))
  .replace("/* licences */", () => licences);
const bytes = Buffer.byteLength(page);
if (bytes > SIZE_MAX) throw new Error(`the page has ${bytes} bytes, more than ${SIZE_MAX}`);
mkdirSync(here("dist"), { recursive: true });
writeFileSync(here("dist/notices.txt"), licences);
writeFileSync(here("dist/index.tmp"), page);
renameSync(here("dist/index.tmp"), here("dist/index.html"));
