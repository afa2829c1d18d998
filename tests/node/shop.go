// The application under release, its users, and the first process of each pod.
//
//	shop serve                        set by VERSION, ERRORS (percent), START (delay) and CRASH (after); stops at once at SIGTERM
//	                                  With SPARES, requests to a host with that text never fail. With QUEUE, it takes jobs from there.
//	                                  With BROKEN=yes every request fails. With COUNT_PROBES, probes count as requests that succeed.
//	                                  Version `cold` fails every second request for 20 seconds after its first one.
//	                                  After a request for /fall, it is not ready until a request for /rise.
//	shop tidy                         a job, which ends well after five seconds
//	shop users URL HOST RATE [fresh]  one line for each request: when it left (ms), status, and who answered or what went wrong
//	shop clients URL COUNT LIFETIME   the same from clients that keep their connection for so long, or with 0 until the pod closes it
//	shop queue ADDRESS RATE           the same for jobs, which workers fetch
//	shop pause
package main

import (
	"context"
	"fmt"
	"io"
	"math/rand"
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

var all, good, refused, bad, firstRequest atomic.Int64

// Answers one request or job.
func work(mayFail bool) (int, string) {
	percent, _ := strconv.ParseInt(os.Getenv("ERRORS"), 10, 64)
	if os.Getenv("BROKEN") == "yes" {
		percent = 100
	}
	firstRequest.CompareAndSwap(0, time.Now().Unix())
	if os.Getenv("VERSION") == "cold" && time.Now().Unix() < firstRequest.Load()+20 {
		percent = 50
	}
	time.Sleep(5 * time.Millisecond)
	if os.Getenv("VERSION") == "refusing" {
		refused.Add(1)
		return http.StatusNotFound, "shop refusing"
	}
	if all.Add(1)*percent%100 < percent && mayFail {
		bad.Add(1)
		return http.StatusInternalServerError, "shop " + os.Getenv("VERSION")
	}
	good.Add(1)
	return http.StatusOK, "shop " + os.Getenv("VERSION")
}

// A worker finishes the job that it has taken before it stops.
func consume(stopped context.Context, queue string) {
	time.Sleep(duration("START"))
	for stopped.Err() == nil {
		if status, job := ask(http.DefaultClient, queue+"job", ""); status == http.StatusOK {
			status, text := work(true)
			ask(http.DefaultClient, fmt.Sprintf("%sdone?job=%s&result=%d+%s", queue, job, status, strings.ReplaceAll(text, " ", "+")), "")
		} else if status == 0 {
			time.Sleep(time.Second)
		}
	}
}

func serve() {
	time.Sleep(duration("START"))
	if after := duration("CRASH"); after > 0 {
		time.AfterFunc(after, func() { os.Exit(1) })
	}
	spared := os.Getenv("SPARES")
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		status, text := work(spared == "" || !strings.Contains(r.Host, spared))
		w.WriteHeader(status)
		fmt.Fprintln(w, text)
	})
	var fallen atomic.Bool
	http.HandleFunc("/fall", func(http.ResponseWriter, *http.Request) { fallen.Store(true) })
	http.HandleFunc("/rise", func(http.ResponseWriter, *http.Request) { fallen.Store(false) })
	http.HandleFunc("/readyz", func(w http.ResponseWriter, _ *http.Request) {
		if fallen.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		if os.Getenv("COUNT_PROBES") != "" {
			good.Add(1)
		}
	})
	http.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) {
		const series = "http_request_duration_seconds_count{status=\"%d\"} %d\n"
		fmt.Fprintf(w, series+series+series, 200, good.Load(), 404, refused.Load(), 500, bad.Load())
	})
	port := os.Getenv("PORT")
	if port == "" {
		port = "9898"
	}
	panic(http.ListenAndServe(":"+port, nil))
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
func send(stopped context.Context, rate float64, request func() (int, string)) {
	tick := time.NewTicker(time.Duration(float64(time.Second) / rate))
	var open sync.WaitGroup
	for end := time.Now().Add(time.Hour); (<-tick.C).Before(end) && stopped.Err() == nil; {
		open.Go(func() {
			left := time.Now().UnixMilli()
			status, text := request()
			fmt.Println(left, status, text)
		})
	}
	open.Wait()
}

func users(stopped context.Context, url, host string, rate float64, fresh bool) {
	client := &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: fresh, MaxIdleConnsPerHost: int(rate)}}
	send(stopped, rate, func() (int, string) { return ask(client, url, host) })
}

// The clients take turns, so that each asks every five seconds. Their connections are of all ages.
func clients(stopped context.Context, url string, count int, lifetime time.Duration) {
	type client struct {
		sync.Mutex
		http.Client
		renewal time.Time
	}
	each := make([]client, count)
	for i := range each {
		each[i].Client = http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{}}
		each[i].renewal = time.Now().Add(time.Duration(rand.Float64() * float64(lifetime)))
	}
	var turn atomic.Int64
	send(stopped, float64(count/5), func() (int, string) {
		c := &each[int(turn.Add(1))%count]
		c.Lock()
		defer c.Unlock()
		if lifetime > 0 && time.Now().After(c.renewal) {
			c.CloseIdleConnections()
			c.renewal = c.renewal.Add(lifetime)
		}
		return ask(&c.Client, url, "")
	})
}

// The worker that has waited longest gets the next job. A job is lost unless it is done within ten seconds; none is given out twice.
func queue(stopped context.Context, address string, rate float64) {
	waiting := make(chan string)
	var results sync.Map
	var last atomic.Int64
	http.HandleFunc("/job", func(w http.ResponseWriter, r *http.Request) {
		select {
		case job := <-waiting:
			fmt.Fprint(w, job)
		case <-r.Context().Done():
		case <-time.After(2 * time.Second):
			w.WriteHeader(http.StatusNoContent)
		}
	})
	http.HandleFunc("/done", func(_ http.ResponseWriter, r *http.Request) {
		if result, open := results.LoadAndDelete(r.FormValue("job")); open {
			result.(chan string) <- r.FormValue("result")
		}
	})
	go func() { panic(http.ListenAndServe(address, nil)) }()
	send(stopped, rate, func() (status int, text string) {
		job, result, late := fmt.Sprint(last.Add(1)), make(chan string, 1), time.After(10*time.Second)
		results.Store(job, result)
		select {
		case waiting <- job:
		case <-late:
			return 0, "no worker took the job"
		}
		select {
		case text = <-result:
			status, _ = strconv.Atoi(text[:3])
			return status, text[4:]
		case <-late:
			return 0, "the worker did not finish the job"
		}
	})
}

func main() {
	stopped, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	switch os.Args[1] {
	case "serve":
		go serve()
		if queue := os.Getenv("QUEUE"); queue != "" {
			consume(stopped, queue)
		}
		<-stopped.Done()
	case "tidy":
		time.Sleep(5 * time.Second)
	case "pause":
		<-stopped.Done()
	case "users":
		rate, _ := strconv.ParseFloat(os.Args[4], 64)
		users(stopped, os.Args[2], os.Args[3], rate, len(os.Args) > 5)
	case "clients":
		count, _ := strconv.Atoi(os.Args[3])
		lifetime, _ := time.ParseDuration(os.Args[4])
		clients(stopped, os.Args[2], count, lifetime)
	case "queue":
		rate, _ := strconv.ParseFloat(os.Args[3], 64)
		queue(stopped, os.Args[2], rate)
	}
}
