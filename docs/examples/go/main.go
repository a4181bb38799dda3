// Writes a key, reads it, and receives the write from a watch.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{"127.0.0.1:2379"}})
	check(err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	put, err := client.Put(ctx, "/greeting", "hello from Go")
	check(err)
	got, err := client.Get(ctx, "/greeting")
	check(err)
	fmt.Printf("get: %s\n", got.Kvs[0].Value)

	changes := <-client.Watch(ctx, "/greeting", clientv3.WithRev(put.Header.Revision))
	check(changes.Err())
	fmt.Printf("watch: %s\n", changes.Events[0].Kv.Value)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
