// Command load sends a benchmark's requests through etcd's Go client until its input ends.
//
// Usage: load put|get|watch IN_FLIGHT ENDPOINTS. For each line of input, it prints the requests or
// events since the previous line, and the 99th percentile of the requests' latency in microseconds.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

const watchers, valueBytes = 1000, 256

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	kind, ctx, value := os.Args[1], context.Background(), strings.Repeat("v", valueBytes)
	client := must(etcd.New(etcd.Config{Endpoints: strings.Split(os.Args[3], ",")}))
	must(client.Put(ctx, "k", value))
	var done atomic.Int64
	var mutex sync.Mutex
	var latencies []time.Duration
	for n := 0; kind == "watch" && n < watchers; n++ {
		go func(responses etcd.WatchChan) {
			for response := range responses {
				done.Add(int64(len(response.Events)))
			}
		}(client.Watch(ctx, "k"))
	}
	for worker := range must(strconv.Atoi(os.Args[2])) {
		op := map[string]etcd.Op{
			"put":   etcd.OpPut(fmt.Sprint("k", worker), value),
			"get":   etcd.OpGet("k"),
			"watch": etcd.OpPut("k", value),
		}[kind]
		go func() {
			for {
				sent := time.Now()
				must(client.Do(ctx, op))
				mutex.Lock()
				latencies = append(latencies, time.Since(sent))
				mutex.Unlock()
				if kind != "watch" {
					done.Add(1)
				}
			}
		}()
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		mutex.Lock()
		count, taken := done.Swap(0), append(latencies, 0)
		latencies = nil
		mutex.Unlock()
		slices.Sort(taken)
		fmt.Println(count, taken[len(taken)*99/100].Microseconds())
	}
}
