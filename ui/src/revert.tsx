// How to take the target back to an earlier revision. The server offers a command only if it restores all of that revision.
import type { Rollout } from "./api";
import { Copy } from "./copy";

/** After a rollback: how to make the target name the version that serves. */
export function Revert({ revert }: Pick<Rollout, "revert">) {
  if (!revert) return null;
  return (
    <section class="revert" aria-label="Revert">
      {revert.command ? (
        <>
          <p>
            <b>Revert to the version that serves now.</b> With GitOps, revert the commit. Otherwise run:
          </p>
          <code>{revert.command}</code>
          <Copy name="command" text={revert.command} />
        </>
      ) : (
        <p>
          <b>Revert with your deploy tool.</b> With GitOps, revert the commit. Setting the old images is not enough, because{" "}
          <bdi class="differs">{revert.differs}</bdi> differs from the version that serves.
        </p>
      )}
    </section>
  );
}

/** How to return to the version that was promoted before the one that serves. */
export function WayBack({ wayBack }: Pick<Rollout, "wayBack">) {
  if (!wayBack) return null;
  return (
    <p class="soft">
      To return to the version from before the last promotion, revert that commit. Without Git,{" "}
      {wayBack.command ? (
        <>
          run <code>{wayBack.command}</code>
        </>
      ) : (
        "revert with your deploy tool"
      )}
      . Either starts a release of that older version.
    </p>
  );
}
