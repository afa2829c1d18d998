// The pods of both versions, and between releases which version serves.
import type { Pod, Pods as Both, Version } from "./api";
import { Gist, Icon, sentence } from "./parts";
import { ago, shortChange } from "./words";

export function Serving({ sentences }: { sentences: string[] }) {
  if (sentences.length === 0) return null;
  return (
    <ul class="serving" aria-label="What serves now">
      {sentences.map((text) => (
        <li key={text}>
          <bdi>{sentence(text)}</bdi>
        </li>
      ))}
    </ul>
  );
}

const isTroubled = (pod: Pod) => !pod.ready || pod.restarts > 0;

function PodLine({ pod, now }: { pod: Pod; now: number }) {
  const mood = pod.ready ? "good" : "wait";
  return (
    <li>
      <bdi>{pod.name}</bdi>{" "}
      <span class={`phase ${mood}`}>
        <Icon shape={mood} />
        {pod.ready ? "ready" : "not ready"}
      </span>
      {pod.hasUsers ? ", gets traffic" : ", no traffic"}
      {pod.restarts > 0 && (
        <span class="bad">
          , {pod.restarts} {pod.restarts === 1 ? "restart" : "restarts"}
          {pod.restartCause && <bdi>: {pod.restartCause}</bdi>}
          {pod.restartedAt && `, ${ago(pod.restartedAt, now)}`}
        </span>
      )}
      {pod.trouble && (
        <div class="soft error">
          <Gist text={pod.trouble} />
        </div>
      )}
    </li>
  );
}

/** Pods in trouble are always shown, and the others on a click. */
function PodList({ version, now }: { version: Version; now: number }) {
  const lines = (pods: Pod[]) => pods.map((pod) => <PodLine key={pod.name} pod={pod} now={now} />);
  const troubled = version.pods.filter(isTroubled);
  const well = version.pods.filter((pod) => !isTroubled(pod));
  const unlisted = version.count - version.pods.length;
  if (version.pods.length === 0) return <>–</>;
  return (
    <>
      {troubled.length > 0 && <ul class="pods">{lines(troubled)}</ul>}
      {well.length > 0 && (
        <details>
          <summary>{troubled.length > 0 ? "the others" : "names"}</summary>
          <ul class="pods">{lines(well)}</ul>
        </details>
      )}
      {unlisted > 0 && <small>{unlisted} more are not listed</small>}
    </>
  );
}

function VersionRow({ role, version, now }: { role: string; version: Version | null; now: number }) {
  if (!version) return null;
  const images = Object.values(version.images).join(", ");
  const counted = (count: number | null) => (version.count > 0 ? (count ?? "not known") : "–");
  return (
    <tr>
      <th scope="row">
        {version.role ?? role}
        <small>
          <bdi>{version.workload}</bdi>
        </small>
      </th>
      <td data-label="images" class="change">
        <bdi title={images}>{shortChange(images)}</bdi>
        {!!version.outdated && <div class="soft">pods with the previous version: {version.outdated}</div>}
      </td>
      <td data-label="ready" class="short">
        {version.count > 0 ? `${version.ready} of ${version.count}` : "no pods"}
      </td>
      <td data-label="with traffic" class="short">
        {counted(version.withUsers)}
      </td>
      <td data-label="restarts" class={version.restarts ? "short bad" : "short"}>
        {counted(version.restarts)}
      </td>
      <td data-label="pods">
        <PodList version={version} now={now} />
      </td>
    </tr>
  );
}

export function Pods({ pods, now }: { pods: Both | null; now: number }) {
  if (!pods) return null;
  const known = pods.primary ?? pods.canary;
  if (!known && !pods.problem) return null;
  return (
    <section>
      <h2>Pods</h2>
      {known && (
        <table class="plain cards">
          <thead>
            <tr>
              {["version", "images", "ready", "with traffic", "restarts", "pods"].map((name) => (
                <th scope="col" key={name}>
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            <VersionRow role="primary" version={pods.primary} now={now} />
            <VersionRow role="canary" version={pods.canary} now={now} />
          </tbody>
        </table>
      )}
      {pods.problem && <p class="soft">{sentence(pods.problem)}</p>}
    </section>
  );
}
