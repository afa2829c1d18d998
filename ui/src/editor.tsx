// The editor: CodeMirror with YAML, and the findings of `coalmine check` at their lines.
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, lintKeymap, setDiagnostics, type Diagnostic } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { drawSelection, EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { useEffect, useRef, useState } from "preact/hooks";

export interface Finding {
  file: string;
  line: number;
  col: number;
  severity: "error" | "warning" | "info";
  id: string;
  path: string;
  message: string;
  hint: string | null;
}

// Colours are those of page.css, so that they follow light and dark.
const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--link)" },
  { tag: [tags.comment, tags.meta], color: "var(--soft)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--good)" },
]);

function toDiagnostic(state: EditorState, f: Finding): Diagnostic {
  const line = state.doc.line(Math.min(Math.max(f.line, 1), state.doc.lines));
  const from = Math.min(line.from + Math.max(f.col - 1, 0), line.to);
  return { from, to: line.to, severity: f.severity, message: f.hint ? `${f.message}\n${f.hint}` : f.message, source: f.id };
}

/** Where the document of the first Canary begins. A rendered chart has many others before it. */
function canaryStart(text: string) {
  const kind = text.search(/^kind:\s*["']?Canary\b/m);
  return kind < 0 ? 0 : text.lastIndexOf("\n---", kind) + 1;
}

interface Props {
  text: string;
  findings: Finding[];
  /** `anew`: all that stood there was pasted over. */
  change: (text: string, anew: boolean) => void;
}

/** Begins with `text` and then belongs to who types: another `key` makes it begin anew. */
export function Editor({ text, findings, change }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const changed = useRef(change);
  changed.current = change;
  // The editor counts a line's end as one character.
  const [start] = useState(() => canaryStart(text.replace(/\r\n?/g, "\n")));

  useEffect(() => {
    view.current = new EditorView({
      parent: frame.current!,
      state: EditorState.create({
        doc: text,
        selection: { anchor: start },
        extensions: [
          EditorView.cspNonce.of(document.querySelector<HTMLMetaElement>('meta[name="coalmine-nonce"]')!.content),
          lineNumbers(),
          lintGutter(),
          EditorView.lineWrapping,
          // The list of findings sticks to the bottom of the window, and must not cover the cursor.
          EditorView.scrollMargins.of(() => ({ bottom: document.querySelector<HTMLElement>(".findings")?.offsetHeight ?? 0 })),
          history(),
          drawSelection(),
          highlightActiveLine(),
          EditorState.tabSize.of(2),
          indentUnit.of("  "),
          yaml(),
          syntaxHighlighting(colours),
          // Escape, then Tab, leaves the editor.
          keymap.of([...defaultKeymap, ...historyKeymap, ...lintKeymap, indentWithTab]),
          EditorView.contentAttributes.of({
            tabindex: "0",
            "aria-label": "Canary as YAML. Escape, then Tab, leaves the editor.",
          }),
          EditorView.updateListener.of((update) => {
            if (!update.docChanged) return;
            const pasted = update.transactions.some((t) => t.isUserEvent("input.paste"));
            const anew = pasted && update.changes.touchesRange(0, update.startState.doc.length) === "cover";
            changed.current(update.state.doc.toString(), anew);
          }),
        ],
      }),
    });
    // Only the editor scrolls: scrollIntoView would move the page too.
    if (start > 0)
      view.current.requestMeasure({
        read: (editor) => editor.lineBlockAt(start).top,
        write: (top, editor) => void (editor.scrollDOM.scrollTop = top),
      });
    return () => view.current!.destroy();
  }, []);
  useEffect(() => {
    const { state } = view.current!;
    view.current!.dispatch(
      setDiagnostics(
        state,
        findings.map((f) => toDiagnostic(state, f)),
      ),
    );
  }, [findings]);
  return (
    <>
      <p class="editor-keys" aria-hidden="true">
        Tab indents. Escape, then Tab, leaves the editor.
      </p>
      <div ref={frame} class={start > 0 ? "editor scrolled" : "editor"} />
    </>
  );
}
