// Runs the manual's health checks on a Canary, with the interpreters that Argo CD and Flux use.
//
//	health FOLDER <CANARY.json     FOLDER holds argocd-cm.yaml and flux-health.yaml
//
// It prints Flux's verdict, Argo CD's status and Argo CD's message, separated by "|".
package main

import (
	"encoding/json"
	"fmt"
	"os"

	"cel.dev/cel-go/cel"
	lua "github.com/yuin/gopher-lua"
	"go.yaml.in/yaml/v3"
)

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

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch v := value.(type) {
	case bool:
		return lua.LBool(v)
	case float64:
		return lua.LNumber(v)
	case string:
		return lua.LString(v)
	case []any:
		for _, item := range v {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range v {
			table.RawSetString(key, toLua(state, item))
		}
	default:
		return lua.LNil
	}
	return table
}

// A health check in Argo CD's ConfigMap gets no string library.
func argoCD(path string, canary map[string]any) string {
	var config struct{ Data map[string]string }
	check(yaml.Unmarshal(must(os.ReadFile(path)), &config))
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	lua.OpenBase(state)
	state.SetGlobal("obj", toLua(state, canary))
	check(state.DoString(config.Data["resource.customizations.health.flagger.app_Canary"]))
	health := state.Get(-1)
	return fmt.Sprint(state.GetField(health, "status"), "|", state.GetField(health, "message"))
}

// Flux takes the first expression that is true.
func flux(path string, canary map[string]any) string {
	var config struct {
		Spec struct {
			Checks []map[string]string `yaml:"healthCheckExprs"`
		}
	}
	check(yaml.Unmarshal(must(os.ReadFile(path)), &config))
	env := must(cel.NewEnv())
	for _, verdict := range []string{"inProgress", "failed", "current"} {
		tree, issues := env.Parse(config.Spec.Checks[0][verdict])
		check(issues.Err())
		value, _, err := must(env.Program(tree)).Eval(canary)
		check(err)
		if value.Value() == true {
			return verdict
		}
	}
	return "inProgress"
}

func main() {
	var canary map[string]any
	check(json.NewDecoder(os.Stdin).Decode(&canary))
	fmt.Println(flux(os.Args[1]+"/flux-health.yaml", canary) + "|" + argoCD(os.Args[1]+"/argocd-cm.yaml", canary))
}
