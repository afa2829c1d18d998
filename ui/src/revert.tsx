// How to take the target back to an earlier revision. The server offers a command only if it restores all of that revision.
import type { DeployTool, Rollout } from "./api";
import { Copy } from "./copy";

/** The steps for a target that Helm, Flux or Argo CD deploys. */
function WithTool({ tool, history, rollback }: DeployTool) {
  if (tool !== "Helm") return <>{tool} deploys it, so revert the commit and sync.</>;
  if (!history) return <>Helm deploys it, so roll its Helm release back.</>;
  return (
    <>
      Helm deploys it. Find the newest REVISION of that version with <code>{history}</code>, and then run <code>{rollback}</code>.
    </>
  );
}

/** After a rollback: how to make the target name the version that serves. */
export function Revert({ revert }: Pick<Rollout, "revert">) {
  if (!revert) return null;
  return (
    <section class="revert" aria-label="Revert">
      {revert.tool ? (
        <p>
          <b>Revert to the version that serves now.</b> <WithTool {...revert} />
          {revert.differs && (
            <>
              {" "}
              The revert must also restore <bdi class="differs">{revert.differs}</bdi>.
            </>
          )}
        </p>
      ) : revert.command ? (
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
  if (wayBack.tool)
    return (
      <p class="soft">
        You can release the version from before the last promotion again. <WithTool {...wayBack} />
      </p>
    );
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
