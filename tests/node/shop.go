// The application under release, its users, and the first process of each pod.
//
//	shop serve                        set by VERSION, ERRORS (percent), START (delay) and CRASH (after); stops at once at SIGTERM
//	shop users URL HOST RATE [fresh]  one line for each request: when it left (ms), status, and who answered or what went wrong
//	shop pause
package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func duration(name string) time.Duration {
	d, _ := time.ParseDuration(os.Getenv(name))
	return d
}

func serve() {
	time.Sleep(duration("START"))
	if after := duration("CRASH"); after > 0 {
		time.AfterFunc(after, func() { os.Exit(1) })
	}
	percent, _ := strconv.ParseInt(os.Getenv("ERRORS"), 10, 64)
	var all, good, bad atomic.Int64
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(5 * time.Millisecond)
		if all.Add(1)*percent%100 < percent {
			bad.Add(1)
			w.WriteHeader(http.StatusInternalServerError)
		} else {
			good.Add(1)
		}
		fmt.Fprintln(w, "shop", os.Getenv("VERSION"))
	})
	http.HandleFunc("/readyz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) {
		const series = "http_request_duration_seconds_count{status=\"%d\"} %d\n"
		fmt.Fprintf(w, series+series, 200, good.Load(), 500, bad.Load())
	})
	panic(http.ListenAndServe(":9898", nil))
}

func ask(client *http.Client, url, host string) (int, string) {
	request, _ := http.NewRequest("GET", url, nil)
	request.Host = host
	answer, err := client.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return 0, err.Error()
	}
	return answer.StatusCode, strings.Join(strings.Fields(string(body)), " ")
}

// Requests leave at a fixed rate, whether or not earlier ones were answered, for an hour at most.
func users(stopped context.Context, url, host string, rate int, fresh bool) {
	client := &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: fresh, MaxIdleConnsPerHost: rate}}
	tick := time.NewTicker(time.Second / time.Duration(rate))
	var open sync.WaitGroup
	for end := time.Now().Add(time.Hour); (<-tick.C).Before(end) && stopped.Err() == nil; {
		open.Add(1)
		go func() {
			defer open.Done()
			left := time.Now().UnixMilli()
			status, text := ask(client, url, host)
			fmt.Println(left, status, text)
		}()
	}
	open.Wait()
}

func main() {
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	switch os.Args[1] {
	case "serve":
		go serve()
		<-stopped.Done()
	case "pause":
		<-stopped.Done()
	case "users":
		rate, _ := strconv.Atoi(os.Args[4])
		users(stopped, os.Args[2], os.Args[3], rate, len(os.Args) > 5)
	}
}
