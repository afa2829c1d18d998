// What a person may do with a rollout. Each button says its effect before it is pressed, and a reason is asked for and kept.
import { useEffect, useRef, useState } from "preact/hooks";
import { address, replaceAddress, useAddress } from "./address";
import { get, post, rolloutPath, type Action, type Rollout } from "./api";
import { idOf, useLive } from "./live";
import { sentence } from "./parts";

const verbs: Record<string, string> = {
  promote: "Promote now",
  abort: "Abort",
  retry: "Retry",
  pause: "Pause",
  resume: "Resume",
  approve: "Approve",
  open: "Open gate",
  close: "Close gate",
};
const REASON_BYTES_MAX = 900; // as the server has it
/** A confirmation stays long enough to be read. After that, the view itself says how the release stands. */
const CONFIRMATION_MS = 20_000;
const nameOf = (a: Action) => [verbs[a.action] ?? a.action, a.gate].filter(Boolean).join(" ");

/** Except on a phone, a command keeps its place while it does not apply. Promote is far from Approve, in case the page shifts. */
const places = [["approve"], ["pause", "resume"], ["abort"], ["retry"], ["promote"]];

/** What a person saw when they chose an action. The server refuses the action if that is no longer there. */
interface Seen {
  version?: string | null;
  gate?: string | null;
  once?: string | null;
  step?: number | string | null;
}
/** Ask the server why the action no longer applies to what was seen. The answer is "" if it still does. */
async function whyOutdated(rollout: Rollout, action: string, seen: Seen, signal?: AbortSignal): Promise<string> {
  const query = new URLSearchParams();
  for (const name of ["version", "gate", "once", "step"] as const) if (seen[name] != null) query.set(name, String(seen[name]));
  const path = `${rolloutPath(rollout)}/${encodeURIComponent(action)}?${query}`;
  return (await get<{ outdated: string | null }>(path, signal)).outdated ?? "";
}

/** The way to other thresholds: it changes nothing, so everybody has it. */
const WhatIf = ({ rollout }: { rollout: Rollout }) => (
  <a class="button" href={address(["play"], { rollout: idOf(rollout) })}>
    <b>What if …</b>
    <small>try other thresholds or steps in a simulation</small>
  </a>
);
export function ReadOnly({ rollout }: { rollout: Rollout }) {
  const wanted = useAddress().query.get("do");
  return (
    <section class="act" aria-label="What you can do">
      <p class="soft">This dashboard is read-only.</p>
      <WhatIf rollout={rollout} />
      {wanted && (
        <p role="status" class="said">
          {verbs[wanted] ?? wanted}: not possible here. Use the CLI, or <code>coalmine ui</code> on your own machine.
        </p>
      )}
    </section>
  );
}

export function Act({ rollout, done }: { rollout: Rollout; done: () => void }) {
  const live = useLive();
  const dialog = useRef<HTMLDialogElement>(null);
  const status = useRef<HTMLParagraphElement>(null);
  const [chosen, choose] = useState<(Action & Pick<Rollout, "version" | "change">) | null>(null);
  const [forAll, setForAll] = useState(false);
  const [outdated, setOutdated] = useState("");
  const [message, setMessage] = useState<{ text: string; version: string; confirms: boolean } | null>(null);
  const say = (text: string, confirms = false) => setMessage({ text, version: rollout.version, confirms });
  // What was said about one release is not true of the next.
  const said = message?.version === rollout.version ? message.text : "";
  const [refused, refuse] = useState("");
  const [busy, setBusy] = useState(false);
  // A second Enter can come before `busy` is drawn.
  const isSending = useRef(false);
  // The button that lets a waiting release go on, or ends a failing one, is highlighted.
  const helps = (a: Action) =>
    a.action === "resume" ||
    a.action === "approve" ||
    (a.action === "open" && a.gate === (rollout.holder?.name ?? "")) ||
    (a.action === "abort" && rollout.trouble > 0);
  const possible = rollout.actions.filter((a) => a.allowed);

  const ask = (action: Action) => {
    choose({ ...action, version: rollout.version, change: rollout.change });
    setForAll(false);
    setOutdated("");
    refuse("");
    setMessage(null);
  };
  // Each dialog gets a new form, so that it has no reason or choice of an earlier one.
  const close = () => {
    dialog.current?.close();
    choose(null);
  };
  // Opened with its form in it, which then has the focus.
  useEffect(() => {
    if (chosen) dialog.current!.showModal();
  }, [chosen]);
  // The button that was pressed goes with what it has done: who uses the keyboard goes on here.
  useEffect(() => {
    if (said) status.current!.focus();
    if (!message?.confirms) return;
    const timer = setTimeout(() => setMessage(null), CONFIRMATION_MS);
    return () => clearTimeout(timer);
  }, [message]);
  // The rollout moves on while the reason is written, and so does what would be done.
  const present = chosen && rollout.actions.find((a) => a.action === chosen.action && a.gate === chosen.gate);
  const isReplaced = chosen?.version !== rollout.version;
  const seen = chosen && { version: chosen.version, gate: chosen.gate, step: chosen.step, once: forAll ? null : chosen.once };
  useEffect(() => {
    if (!chosen || !seen || busy) return;
    const end = new AbortController();
    // If this fails, the answer to the action itself says the same.
    whyOutdated(rollout, chosen.action, seen, end.signal).then(setOutdated, () => {});
    return () => end.abort();
  }, [chosen, forAll, rollout, busy]);
  const problem = outdated || refused;
  // A link in a chat names what to do: it is asked for at once, and done only when somebody has given a reason.
  const { path, query } = useAddress();
  const wanted = query.get("do");
  useEffect(() => {
    if (!wanted) return;
    const action = possible.find((a) => a.action === wanted);
    const name = verbs[wanted] ?? wanted;
    replaceAddress(address(path));
    whyOutdated(rollout, wanted, { version: query.get("revision") || null, step: query.get("step") }).then(
      (why) => {
        if (action && !why) ask(action);
        else say(`${name}: ${why || "not possible now, or not permitted"}.`);
      },
      (error: Error) => say(sentence(`${name}: ${error.message}`)),
    );
  }, [wanted]);

  const check = ({ currentTarget: field }: Event & { currentTarget: HTMLTextAreaElement }) => {
    const reason = field.value.trim();
    const over = new TextEncoder().encode(reason).length - REASON_BYTES_MAX;
    field.setCustomValidity(!reason ? "Give a reason" : over > 0 ? `Too long by ${over} bytes` : "");
  };
  const send = async (event: SubmitEvent) => {
    event.preventDefault();
    if (isSending.current) return;
    isSending.current = true;
    const fields = new FormData(event.target as HTMLFormElement);
    const reason = (fields.get("reason") as string).trim();
    setBusy(true);
    try {
      const answer = await post<{ said: string }>(`${rolloutPath(rollout)}/${chosen!.action}`, { reason, ...seen });
      close();
      say(sentence(answer.said), true);
    } catch (error) {
      refuse((error as Error).message);
    }
    isSending.current = false;
    setBusy(false);
    done();
  };

  const button = (action: Action) => (
    <button key={nameOf(action)} class={`${action.action}${helps(action) ? " helps" : ""}`} onClick={() => ask(action)}>
      <b>{nameOf(action)}</b>
      <small>
        {action.state && `it is ${action.state}; this `}
        {action.effect}
      </small>
    </button>
  );
  const place = (names: string[]) => {
    const action = possible.find((a) => names.includes(a.action));
    if (action) return button(action);
    return (
      <button key={`no ${names[0]}`} disabled>
        <b>{verbs[names[0]]}</b>
        <small>not available now</small>
      </button>
    );
  };

  return (
    <section class="act" aria-label="What you can do">
      {possible.length === 0 && rollout.actions.length > 0 && (
        <p class="soft">
          {live.problem ? "Your permissions cannot be checked right now." : "You do not have permission to change it."}
        </p>
      )}
      {(rollout.rollingBack || possible.some(({ gate }) => gate === null)) && places.map(place)}
      <WhatIf rollout={rollout} />
      {possible.filter(({ gate }) => gate !== null).map(button)}
      {rollout.gateNotes?.map((note) => (
        <p class="soft" key={note}>
          {sentence(note)}
        </p>
      ))}
      <p role="status" class="said" ref={status} tabIndex={-1}>
        {said}
      </p>
      <dialog
        ref={dialog}
        aria-labelledby="act-name"
        onCancel={(event) => {
          event.preventDefault();
          if (!isSending.current) close(); // a request that was sent cannot be cancelled
        }}
      >
        {chosen && (
          <form key={chosen} onSubmit={send}>
            <h2 id="act-name">
              {nameOf(chosen)}
              {chosen.gate ? " of " : chosen.action === "promote" ? ": " : " "}
              <bdi>{idOf(rollout)}</bdi>
            </h2>
            {chosen.change && (
              <p class="change">
                <bdi>{chosen.change}</bdi>
              </p>
            )}
            {!outdated && !isReplaced && (
              <p>
                {present
                  ? sentence(present.effect)
                  : chosen.action === "open"
                    ? sentence(chosen.effect)
                    : `${nameOf(chosen)} no longer applies: the release is now ${rollout.phase}.`}
              </p>
            )}
            {chosen.action === "open" && (
              <fieldset>
                <legend class="unseen">For how long</legend>
                {chosen.once && (
                  <label>
                    <input type="radio" name="for" checked={!forAll} onChange={() => setForAll(false)} /> For{" "}
                    {chosen.once === "next" ? "the next" : "this"} release
                  </label>
                )}
                <label>
                  <input type="radio" name="for" required checked={forAll} onChange={() => setForAll(true)} /> From now on, for
                  every release
                </label>
                {!chosen.once && <small>To approve only one release, wait until it has started.</small>}
              </fieldset>
            )}
            {present?.action === "open" && present.warning && present.warning !== problem && (
              <p class="problem">{sentence(present.warning)}</p>
            )}
            <label>
              Reason (required), kept with the release
              <textarea
                name="reason"
                required
                rows={2}
                onInput={check}
                onKeyDown={(event) => {
                  if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
                  event.preventDefault();
                  event.currentTarget.form!.requestSubmit();
                }}
              />
            </label>
            {problem && (
              <p class="problem" role="alert">
                {sentence(problem)}
                {isReplaced && " If you mean the new release, cancel this dialog, and open it again."}
              </p>
            )}
            <p class="buttons">
              <button type="button" disabled={busy} onClick={close}>
                Cancel
              </button>
              <button class={`primary ${chosen.action}`} disabled={busy}>
                {nameOf(chosen)}
              </button>
            </p>
          </form>
        )}
      </dialog>
    </section>
  );
}
