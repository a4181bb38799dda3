package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A lab is a cluster of three members that runs until its test ends.
type lab struct {
	t         *testing.T
	Endpoints []string
	URL       string
}

// startLab runs `etcd-lab up` on free ports. The context limits the whole test.
func startLab(t *testing.T) (*lab, context.Context) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	up := exec.CommandContext(ctx, "etcd-lab", "up", "--json", "--exit-with-parent", "--client-port=0", "--port=0")
	_, err := up.StdinPipe() // On Windows, the end of this pipe tells the lab that the test is gone.
	must(t, err)
	output, err := up.StdoutPipe()
	must(t, err)
	must(t, up.Start())
	t.Cleanup(func() { cancel(); _ = up.Wait() })
	l := &lab{t: t}
	must(t, json.NewDecoder(output).Decode(l))
	return l, ctx
}

func (l *lab) ctl(command string) string {
	ctl := exec.Command("etcd-lab", "ctl", command)
	ctl.Env = append(os.Environ(), "ETCD_LAB_URL="+l.URL)
	output, err := ctl.CombinedOutput()
	if err != nil {
		l.t.Fatalf("%s: %v: %s", command, err, output)
	}
	return strings.TrimSpace(string(output))
}

// named connects through the ports of a named client.
func (l *lab) named(name string) *clientv3.Client {
	return l.client(clientv3.Config{Endpoints: strings.Split(l.ctl("client "+name), ",")})
}

func (l *lab) client(config clientv3.Config) *clientv3.Client {
	client, err := clientv3.New(config)
	must(l.t, err)
	l.t.Cleanup(func() { client.Close() })
	return client
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// watch returns once the server has created a watch on /key.
func watch(t *testing.T, ctx context.Context, client *clientv3.Client) clientv3.WatchChan {
	changes := client.Watch(ctx, "/key", clientv3.WithCreatedNotify())
	if first := <-changes; !first.Created {
		t.Fatalf("the watch was not created: %v", first.Err())
	}
	return changes
}

// put writes /key and returns the revision. It retries, which is safe because the put is idempotent.
func put(t *testing.T, ctx context.Context, client *clientv3.Client, value string) int64 {
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		response, err := client.Put(attempt, "/key", value)
		cancel()
		if err == nil {
			return response.Header.Revision
		}
		must(t, ctx.Err())
		time.Sleep(100 * time.Millisecond)
	}
}

func expect(t *testing.T, changes clientv3.WatchChan, value string) {
	t.Helper()
	if got := <-changes; len(got.Events) == 0 || string(got.Events[0].Kv.Value) != value {
		t.Fatalf("want an event with %q, got %v", value, got)
	}
}

func TestAWatchSurvivesALostLeader(t *testing.T) {
	lab, ctx := startLab(t)
	client := lab.client(clientv3.Config{Endpoints: lab.Endpoints})
	changes := watch(t, ctx, client)

	lab.ctl("kill leader")
	put(t, ctx, client, "after the election")
	expect(t, changes, "after the election")
}

func TestAWatchThatRequiresALeaderEndsInAPartition(t *testing.T) {
	lab, ctx := startLab(t)
	client := lab.client(clientv3.Config{Endpoints: lab.Endpoints[:1]})
	changes := watch(t, clientv3.WithRequireLeader(ctx), client)

	lab.ctl("cut m1|m2,m3")
	if got := <-changes; !errors.Is(got.Err(), rpctypes.ErrNoLeader) {
		t.Fatalf("want ErrNoLeader, got %v", got.Err())
	}
}

func TestAWatchFromACompactedRevisionFails(t *testing.T) {
	lab, ctx := startLab(t)
	client := lab.client(clientv3.Config{Endpoints: lab.Endpoints[:1]})
	old, current := put(t, ctx, client, "old"), put(t, ctx, client, "current")

	_, err := client.Compact(ctx, current)
	must(t, err)
	got := <-client.Watch(ctx, "/key", clientv3.WithRev(old))
	if !errors.Is(got.Err(), rpctypes.ErrCompacted) || got.CompactRevision != current {
		t.Fatalf("want ErrCompacted at revision %d, got %v", current, got)
	}
}

func TestOnlyKeepaliveDetectsDroppedTraffic(t *testing.T) {
	lab, ctx := startLab(t)
	watchOnM1 := func(config clientv3.Config) clientv3.WatchChan {
		config.Endpoints = lab.Endpoints[:1]
		client := lab.client(config)
		changes := watch(t, ctx, client)
		client.SetEndpoints(lab.Endpoints...)
		return changes
	}
	withoutKeepalive := watchOnM1(clientv3.Config{})
	withKeepalive := watchOnM1(clientv3.Config{
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 3 * time.Second,
	})

	lab.ctl("cut clients|m1")
	put(t, ctx, lab.client(clientv3.Config{Endpoints: lab.Endpoints[1:]}), "written to m2 or m3")
	expect(t, withKeepalive, "written to m2 or m3")
	if len(withoutKeepalive) > 0 {
		t.Fatal("the watch without keepalive should still be waiting for m1")
	}
}
