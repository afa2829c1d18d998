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

export function Copy({ name, text }: { name: string; text: string | null | undefined }) {
  const [done, setDone] = useState("");
  if (!text) return null;
  const copy = async () => {
    setDone((await copyText(text)) ? "Copied" : "Your browser blocks copying");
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
