# Reads the watch events of workloads, Services, VirtualServices and Ingresses (jq -s), and prints each workload that had users
# but no ready pod after some write. One etcd numbers all writes, so their versions give the order.
def deployment: sub("-canary$"; "");
def leads_to:
  if .kind == "VirtualService" then .spec.http[].route[] | select(.weight > 0) | .destination.host | deployment
  elif .kind == "Ingress" then
    select(.metadata.annotations["nginx.ingress.kubernetes.io/canary-weight"] // "0" | tonumber > 0) | .metadata.name | deployment
  elif .metadata.name | test("-(canary|primary)$") then empty
  else .spec.selector.app end;

[foreach (sort_by(.object.metadata.resourceVersion | tonumber)[] | .object + {exists: (.type != "DELETED")}) as $o ({pods: {}, routes: {}};
  if $o.kind == "Deployment" then .pods[$o.metadata.name] = ($o.exists and $o.spec.replicas > 0 and $o.status.readyReplicas > 0)
  elif $o.kind == "DaemonSet" then .pods[$o.metadata.name] = ($o.exists and $o.status.numberReady > 0)
  else .routes[$o.kind + "/" + $o.metadata.name] = [$o | select(.exists) | leads_to] end;
  .pods as $pods | .routes[][] | select($pods[.] | not))]
| unique[]
