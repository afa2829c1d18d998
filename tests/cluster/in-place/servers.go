// Stand-ins for metrics-server and for a chat. Every pod uses 85 MiB, and is first measured ten seconds after its start.
// The chat prints its messages.
//
//	servers METRICS-PORT CHAT-PORT FOLDER-OF-THE-CONTROL-PLANE URL-OF-THE-API-SERVER
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"
)

const group = "metrics.k8s.io/v1beta1"

type object = map[string]any

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func answer(w http.ResponseWriter, body object) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(body)
}

func measure(pods *http.Response) (items []object) {
	var list struct {
		Items []struct {
			Metadata struct {
				Name              string
				CreationTimestamp time.Time
			}
		}
	}
	defer pods.Body.Close()
	json.NewDecoder(pods.Body).Decode(&list)
	for _, pod := range list.Items {
		if time.Since(pod.Metadata.CreationTimestamp) > 10*time.Second {
			items = append(items, object{"metadata": object{"name": pod.Metadata.Name}, "timestamp": time.Now(), "window": "1s",
				"containers": []object{{"name": "web", "usage": object{"memory": "85Mi"}}}})
		}
	}
	return items
}

func main() {
	port, chatPort, plane, server := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	token, _, _ := strings.Cut(string(must(os.ReadFile(plane+"/tokens.csv"))), ",")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(plane + "/ca.crt")))
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}

	http.HandleFunc("/apis/"+group, func(w http.ResponseWriter, _ *http.Request) {
		answer(w, object{"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": group,
			"resources": []object{{"name": "pods", "namespaced": true, "kind": "PodMetrics", "verbs": []string{"list"}}}})
	})
	http.HandleFunc("/apis/"+group+"/namespaces/", func(w http.ResponseWriter, r *http.Request) {
		request := must(http.NewRequest("GET", server+strings.Replace(r.URL.RequestURI(), "/apis/"+group, "/api/v1", 1), nil))
		request.Header.Set("Authorization", "Bearer "+token)
		answer(w, object{"apiVersion": group, "kind": "PodMetricsList", "items": measure(must(client.Do(request)))})
	})
	http.HandleFunc("/chat", func(_ http.ResponseWriter, r *http.Request) { fmt.Printf("%s\n", must(io.ReadAll(r.Body))) })
	go func() { panic(http.ListenAndServe("127.0.0.1:"+chatPort, nil)) }()
	panic(http.ListenAndServeTLS("127.0.0.1:"+port, plane+"/api.crt", plane+"/api.key", nil))
}
