import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useAddress } from "./address";
import { findKey, get, hasKey, setKey, type About } from "./api";
import { follow, useLive } from "./live";
import { Now } from "./now";
import { sentence } from "./parts";
import { Play } from "./play";
import { Rollout } from "./rollout";
import "./page.css";

const connection = {
  connecting: "connecting …",
  live: "live",
  lost: "no connection, trying again …",
  full: "too many pages are open, trying again …",
  key: "no key",
  out: "not logged in",
};

function Head({ about, at }: { about?: About | null; at: string }) {
  const { state, problem } = useLive();
  const old = state === "live" && problem !== null;
  const link = (name: string, to: string) => (
    <a href={to} aria-current={at === name ? "page" : undefined}>
      {name}
    </a>
  );
  return (
    <header class="head">
      <a class="skip" href="#main" onClick={focusMain}>
        Skip to the content
      </a>
      <strong class="brand">
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M1 13.5V10.5h4.5v-3.5H10V3.5h5v10z" />
        </svg>
        Coalmine
      </strong>
      <nav aria-label="Views">
        {about?.cluster !== null && link("Releases", "#/")}
        {link("Simulate", "#/play")}
      </nav>
      {about?.cluster !== null && (
        <span class={`connection ${old ? "lost" : state}`} role="status">
          {old ? "not live" : connection[state]}
        </span>
      )}
      {about?.cluster?.context && (
        <span class="context">
          context <bdi>{about.cluster.context}</bdi>
        </span>
      )}
      {about?.cluster && (
        <span class="server">
          {about.cluster.server.replace(/^https?:\/\//, "")}
          {about.user && `, as ${about.user}`}
        </span>
      )}
    </header>
  );
}
function focusMain(event: Event) {
  event.preventDefault();
  document.querySelector("main")?.focus();
}

/** A tab that was opened from a link does not know the key. */
function AskKey() {
  const enter = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = new FormData(event.target as HTMLFormElement).get("key") as string;
    setKey(typed.replace(/^.*#key=/, ""));
    location.reload();
  };
  return (
    <main class="ask" tabIndex={-1}>
      <h1>Which key?</h1>
      <p>
        <code>coalmine ui</code> has printed an address that ends in <code>#key=…</code>. Open it, or paste it here. Each start
        makes another key.
      </p>
      {hasKey() && (
        <p class="problem" role="alert">
          That key is wrong, or it is from an earlier start.
        </p>
      )}
      <form onSubmit={enter}>
        <label>
          Address or key <input name="key" required autocomplete="off" spellcheck={false} />
        </label>
        <button class="primary">Go on</button>
      </form>
    </main>
  );
}

/** The login before the page has ended, or names nobody. */
function LogIn() {
  return (
    <main class="ask" tabIndex={-1}>
      <h1>You are not logged in</h1>
      <p>{sentence(useLive().problem ?? "")}</p>
      <button class="primary" onClick={() => location.reload()}>
        Reload the page
      </button>
    </main>
  );
}

function Page({ about }: { about?: About | null }) {
  const { path, query } = useAddress();
  const { state } = useLive();
  const view = about?.cluster === null ? "play" : (path[0] ?? "");
  useEffect(() => {
    scrollTo(0, 0);
    // Who hears the page goes on at the new view.
    document.querySelector("main")?.focus({ preventScroll: true });
  }, [view, path.slice(1).join("/")]);
  return (
    <>
      <Head about={about} at={view === "play" ? "Simulate" : "Releases"} />
      {state === "key" ? (
        <AskKey />
      ) : state === "out" ? (
        <LogIn />
      ) : view === "play" ? (
        about !== undefined && <Play about={about} />
      ) : view === "rollout" && path.length === 3 ? (
        <Rollout key={path.join("/")} namespace={path[1]} name={path[2]} about={about} />
      ) : (
        <Now query={query} />
      )}
      {zone !== "UTC" && <footer class="soft">Times are in {zone}; Coalmine's logs use UTC.</footer>}
    </>
  );
}

const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;

const key = findKey();

function Start() {
  const [about, setAbout] = useState<About | null | undefined>();
  const { state } = useLive();
  useEffect(() => void key.then(follow), []);
  // Asked at once, and where that failed again when the server is there.
  useEffect(() => {
    if (!about) void key.then(() => get<About>("about").then(setAbout, () => setAbout(null))); // why, the stream tells
  }, [state]);
  return <Page about={about} />;
}

render(<Start />, document.getElementById("page")!);
