# Health checks for Argo CD. This file is a patch of its ConfigMap:
#   kubectl -n argocd patch configmap argocd-cm --patch-file argocd-cm.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.flagger.app_Canary: |
    local conditions = {}
    for _, c in ipairs((obj.status or {}).conditions or {}) do
      conditions[c.type] = c
    end
    local version = (obj.metadata.annotations or {})["coalmine.dev/version"] or ""
    local sync, seen = conditions.InSync, conditions.VersionSeen or {}

    if sync == nil then
      return {status = "Progressing", message = "Coalmine is installing the Canary."}
    end
    if version ~= "" and seen.message ~= version then
      return {status = "Progressing", message = "Coalmine has not seen version " .. version .. " yet."}
    end
    if sync.status == "True" then
      return {status = "Healthy", message = sync.message}
    end
    if sync.reason == "Rejected" or sync.reason == "Diverged" or sync.reason == "Invalid" or sync.reason == "Refused" then
      return {status = "Degraded", message = sync.message}
    end
    if obj.spec.suspend then
      return {status = "Suspended", message = sync.message}
    end
    return {status = "Progressing", message = obj.status.phase .. ": " .. sync.message}

  # Between releases, Coalmine pauses the target's ScaledObject at 0 replicas. That is healthy.
  resource.customizations.health.keda.sh_ScaledObject: |
    local conditions = {Ready = {}, Paused = {}, Fallback = {}}
    for _, c in ipairs((obj.status or {}).conditions or {}) do
      conditions[c.type] = c
    end
    local paused_at = (obj.metadata.annotations or {})["autoscaling.keda.sh/paused-replicas"]

    if conditions.Ready.status == "False" then
      return {status = "Degraded", message = conditions.Ready.message}
    end
    if conditions.Fallback.status == "True" then
      return {status = "Degraded", message = conditions.Fallback.message}
    end
    if paused_at == "0" then
      return {status = "Healthy", message = "Paused at 0 replicas."}
    end
    if conditions.Paused.status == "True" then
      return {status = "Suspended", message = conditions.Paused.message}
    end
    if conditions.Ready.status == "True" then
      return {status = "Healthy", message = conditions.Ready.message}
    end
    return {status = "Progressing", message = "KEDA has not reported yet."}
