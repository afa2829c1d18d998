// One pass of Flux's own apply library, with the options that kustomize-controller gives it: apply, then prune.
//
//	flux-apply NAME NAMESPACE WANTED [BEFORE]     the files hold manifests; $KUBECONFIG names the cluster
//
// $SPEC is the Kustomization's spec as JSON, of which only `ignore` counts.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/jsondiff"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const group, manager = "kustomize.toolkit.fluxcd.io", "kustomize-controller"

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func read(path, namespace string) []*unstructured.Unstructured {
	objects := must(utils.ReadObjects(must(os.Open(path))))
	for _, object := range objects {
		object.SetNamespace(namespace)
	}
	return objects
}

func ignoreRules(specJSON string) (rules []jsondiff.IgnoreRule) {
	var spec struct {
		Ignore []struct {
			Paths  []string
			Target *jsondiff.Selector
		}
	}
	check(json.Unmarshal([]byte(specJSON), &spec))
	for _, rule := range spec.Ignore {
		rules = append(rules, jsondiff.IgnoreRule{Paths: rule.Paths, Selector: rule.Target})
	}
	return rules
}

func main() {
	name, namespace, ctx := os.Args[1], os.Args[2], context.Background()
	cluster := must(client.New(must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))), client.Options{}))
	flux := ssa.NewResourceManager(cluster, nil, ssa.Owner{Field: manager, Group: group})

	wanted := read(os.Args[3], namespace)
	flux.SetOwnerLabels(wanted, name, namespace)
	check(normalize.UnstructuredList(wanted))
	options := ssa.DefaultApplyOptions()
	options.ExclusionSelector = map[string]string{group + "/reconcile": "disabled", group + "/ssa": "Ignore"}
	options.DriftIgnoreRules = ignoreRules(os.Getenv("SPEC"))
	options.Cleanup.FieldManagers = []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
		{Name: "before-first-apply", OperationType: metav1.ManagedFieldsOperationUpdate},
		{Name: manager, OperationType: metav1.ManagedFieldsOperationUpdate},
	}
	fmt.Println(must(flux.ApplyAll(ctx, wanted, options)))
	if len(os.Args) < 5 {
		return
	}

	stale := slices.DeleteFunc(read(os.Args[4], namespace), func(old *unstructured.Unstructured) bool {
		return slices.ContainsFunc(wanted, func(o *unstructured.Unstructured) bool { return utils.FmtUnstructured(o) == utils.FmtUnstructured(old) })
	})
	pruning := ssa.DefaultDeleteOptions()
	pruning.Inclusions = flux.GetOwnerLabels(name, namespace)
	pruning.Exclusions = map[string]string{group + "/prune": "disabled", group + "/reconcile": "disabled", group + "/ssa": "Ignore"}
	fmt.Println(must(flux.DeleteAll(ctx, stale, pruning)))
}
