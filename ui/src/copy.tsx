// Texts into the clipboard. Browsers give navigator.clipboard to HTTPS and to this machine alone; the old way works everywhere.
import { useState } from "preact/hooks";

async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const field = document.createElement("textarea");
    field.value = text;
    field.className = "unseen";
    document.body.append(field);
    field.select();
    const done = document.execCommand("copy");
    field.remove();
    return done;
  }
}

type Text = string | null | undefined;
/** `text` is a function if it must be computed at the click, to include the newest edit. */
export function Copy({ name, text }: { name: string; text: Text | (() => Promise<Text>) }) {
  const [done, setDone] = useState("");
  if (!text) return null;
  const copy = async () => {
    const current = typeof text === "string" ? text : await text().catch(() => null);
    setDone(!current ? "Nothing to copy" : (await copyText(current)) ? "Copied" : "Your browser blocks copying");
    setTimeout(() => setDone(""), 2500);
  };
  return (
    <button onClick={copy}>
      {done || `Copy ${name}`}
      <span class="unseen" role="status">
        {done && `${name}: ${done}`}
      </span>
    </button>
  );
}
